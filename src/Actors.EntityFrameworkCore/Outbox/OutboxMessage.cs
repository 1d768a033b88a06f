using System.ComponentModel.DataAnnotations.Schema;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// A job, a start, a signal, a cancellation or a command that was saved with the application's rows, and is not delivered yet.
/// </summary>
/// <remarks>The class is not sealed, so that contexts with lazy-loading proxies accept it.</remarks>
public class OutboxMessage
{
    /// <summary>The due time of a message that is set aside for an operator. Later messages pass it.</summary>
    internal const long Never = long.MaxValue;

    /// <summary>The time of an attempt that is due by every clock.</summary>
    internal const long AtOnce = 0;

    /// <summary>
    /// Is added to the stored type of a message with a context. A process that cannot read the context then does not deliver the message.
    /// </summary>
    internal const int ContextFormat = 100;

    /// <summary>Identifies the message, and its request to the target.</summary>
    public Guid Id { get; internal set; }

    /// <summary>The saga or entity, such as <c>saga/place-order/o-1</c> or <c>entity/stock/apple</c>.</summary>
    public string Target { get; internal set; } = "";

    /// <summary>The name of the command or signal. Empty for a job or a start, and <c>cancel</c> for a cancellation.</summary>
    public string Name { get; internal set; } = "";

    /// <summary>How many attempts have failed.</summary>
    public int Attempts { get; internal set; }

    /// <summary>Why the last attempt failed, such as <c>unknown-saga-definition</c>. Null if none has.</summary>
    public string? ErrorCode { get; internal set; }

    /// <summary>The same as a sentence. It can quote the target's data.</summary>
    public string? ErrorDetail { get; internal set; }

    /// <summary>The context of the code that has added the message.</summary>
    [NotMapped]
    public ActorsContext Context { get; internal set; } = ActorsContext.Empty;

    /// <summary>The tenant in whose database a failed message is. Null if several tenants share that database, or none has it.</summary>
    [NotMapped]
    public string? Tenant { get; internal set; }

    /// <summary>The key. The database counts it up, so it orders messages of which one was saved after the other.</summary>
    internal long Sequence { get; set; }

    /// <summary>The message before it, to the same target and in the same save. EF Core inserts those in any order.</summary>
    internal Guid? Follows { get; set; }

    /// <summary>Not mapped. A query must use <see cref="TypeNumber"/>.</summary>
    internal MessageType Type
    {
        get => Decrypted?.Type ?? (MessageType)(TypeNumber % ContextFormat);
        set => TypeNumber = (int)value;
    }

    /// <summary>A compiled model names each mapped type in the application's source, where an internal enum is inaccessible.</summary>
    internal int TypeNumber { get; set; }

    /// <summary>The body of the <see cref="Content"/>, or all of that in encrypted form.</summary>
    internal string Body { get; set; } = "";

    /// <summary>The tags of a job or a start, as a JSON array.</summary>
    internal string? Tags { get; set; }

    /// <summary>The trace, if the model lacks <see cref="MetadataJson"/>.</summary>
    internal string? TraceParent { get; set; }

    /// <summary>The trace and the context. Only <c>AddActors</c> maps it.</summary>
    internal string? MetadataJson { get; set; }

    /// <summary>
    /// No attempt that the target must remember was earlier. All times are Unix milliseconds, which every database compares.
    /// </summary>
    internal long Since { get; set; }

    /// <summary>When a sweep looks at the message's target.</summary>
    internal long DueAt { get; set; }

    /// <summary>When the next attempt is made. It is set by a failure, and before the first attempt of a job with a key.</summary>
    internal long? RetryAt { get; set; }

    /// <summary>The commit of its save, while the sender holds the message. It is not stored.</summary>
    internal CommitOutcome? Commit { get; set; }

    /// <summary>The content of an encrypted message, while its sender or its courier holds it. It is not stored.</summary>
    internal MessageContent? Decrypted { get; set; }

    internal MessageContent Content => Decrypted ?? new MessageContent(Type, Body);

    /// <summary>The input of a job, while the sender holds the message. It is not stored.</summary>
    internal string? JobInput { get; set; }

    /// <summary>The name of the type of a job's input, while the sender holds the message. It is not stored.</summary>
    internal string? JobInputType { get; set; }

    /// <summary>Whether the sender has left the id of its job to us. It is not stored.</summary>
    internal bool HasGeneratedId { get; set; }

    internal bool IsJob => Type is MessageType.Job or MessageType.DroppableJob or MessageType.KeyedJob;

    /// <summary>Whether its target merges it with equal messages. It is never a repeat, because each may need a run after it.</summary>
    internal bool IsMerged => Type == MessageType.KeyedJob;

    /// <summary>For a job with a key, whether a call may have reached its target, or may still do so.</summary>
    internal bool IsTried => RetryAt is not null || Attempts > 0;

    internal bool IsStart => IsJob || Type is MessageType.Start or MessageType.DroppableStart;

    /// <summary>Whether an equal message would have a second effect. A saga takes its start and each signal only once.</summary>
    internal bool IsCumulative => Type == MessageType.Command || HasGeneratedId;

    /// <summary>The target as the sender has named it, which is the same if the sender's code runs again.</summary>
    internal string Address => HasGeneratedId ? Kind : Target;

    /// <summary>What the sender has asked for. A job's due time is left out, because a delay gives another one in each run.</summary>
    internal MessageData Data => new(Address, Type, Name, JobInput ?? Content.Body, IsJob ? Tags : null, Context);

    /// <summary>Names a cumulative message in a sentence.</summary>
    internal string Subject => IsJob ? $"the job '{Definition}'" : $"the command '{Name}' to {Target}";

    /// <summary>Names any message after "the message for".</summary>
    internal string Title => Type switch
    {
        MessageType.CancelJob => $"the cancellation of the job '{Definition}/{Key}'",
        _ when IsJob => Subject,
        _ => Target,
    };

    /// <summary>Names the target in the log, with the tenant and the context if there are any.</summary>
    internal string Description => (Tenant, Context.Count) switch
    {
        (null, 0) => Target,
        (null, _) => $"{Target} (context {Context})",
        (_, 0) => $"{Target} (tenant '{Tenant}')",
        _ => $"{Target} (tenant '{Tenant}', context {Context})",
    };

    /// <summary>Whether the sender has said that the message may be dropped if it is late or repeated.</summary>
    internal bool IsDroppable => Type is MessageType.DroppableStart or MessageType.DroppableSignal or MessageType.DroppableCancel
        or MessageType.DroppableJob or MessageType.CancelJob;

    internal string Kind => Target[..Target.LastIndexOf('/')];

    internal string Key => Target[(Target.LastIndexOf('/') + 1)..];

    internal string Definition => Kind[Sagas.SagaKeys.KindPrefix.Length..];

    internal static bool IsSagaOrJob(string target) => target.StartsWith(Sagas.SagaKeys.KindPrefix, StringComparison.Ordinal);

    internal bool WaitsForRetry(DateTimeOffset now) => RetryAt is { } retryAt && !DueRange.At(now).Contains(retryAt);

    internal OutboxMessage Copy() => (OutboxMessage)MemberwiseClone();

    internal bool IsLike(OutboxMessage other) => (Address, Type, Name) == (other.Address, other.Type, other.Name);

    internal bool HasSameData(OutboxMessage other) => Data == other.Data;

    /// <summary>Whether this message can act on what another one creates. One context can have the messages of several tenants.</summary>
    internal bool MayReach(OutboxMessage other) => !Tenants.IsForeign(other.Context.Tenant, Context.Caller);

    /// <summary>Makes this a copy of an earlier message with the same data, also in the id and the due time of a job.</summary>
    internal void Repeat(OutboxMessage earlier) => (Id, Target, Body) = (earlier.Id, earlier.Target, earlier.Content.Body);

    /// <summary>Replaces what is stored of the content. The message keeps the content itself in memory.</summary>
    internal void StoreEncrypted(string content)
    {
        var storedType = IsStart && !IsJob ? MessageType.EncryptedSagaStart : MessageType.Encrypted;
        var format = TypeNumber - (int)Type;
        Decrypted = Content;
        TypeNumber = format + (int)storedType;
        Body = content;
    }
}

/// <summary>What a message asks for. An encrypted message stores it as JSON.</summary>
/// <param name="Type">The kind of request.</param>
/// <param name="Body">The command, the input, the payload, the reason of a cancellation, or a <see cref="JobBody"/>, as JSON text.</param>
internal sealed record MessageContent(MessageType Type, string Body);

/// <summary>What two messages have in common if one may repeat the other.</summary>
internal sealed record MessageData(string Address, MessageType Type, string Name, string Body, string? Tags, ActorsContext Context);

/// <summary>The numbers are stored.</summary>
internal enum MessageType
{
    Unknown = 0,
    Start = 1,
    Signal = 2,
    Command = 3,
    Cancel = 4,
    DroppableStart = 5,
    DroppableSignal = 6,
    DroppableCancel = 7,
    Job = 8,
    DroppableJob = 9,
    CancelJob = 10,

    /// <summary>The body has the type. A process that cannot decrypt it delivers nothing.</summary>
    Encrypted = 11,

    /// <summary>The same for the start of a saga, which goes before the saga's other messages.</summary>
    EncryptedSagaStart = 12,

    KeyedJob = 13,

    /// <summary>No message, but the row that names the table's store.</summary>
    StoreBinding = 14,
}
