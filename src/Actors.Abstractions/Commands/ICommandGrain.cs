using System.Collections.Immutable;

namespace Actors.Commands;

/// <summary>A grain that executes commands. Sagas and front ends call it: they know only its kind and key.</summary>
[Alias("Actors.Commands.ICommandGrain")]
public interface ICommandGrain : IGrainWithStringKey
{
    /// <summary>Executes a command, at most once per request id.</summary>
    [Alias("Execute")]
    Task<CommandReply> ExecuteAsync(CommandCall call, CancellationToken cancellationToken);

    /// <summary>
    /// Does the same as <see cref="ExecuteAsync"/>, but callers can wait up to an hour, as steps of sagas do. A silo that was frozen may
    /// still execute the command within that hour, so the call needs a request id. Grains do not implement this method.
    /// </summary>
    [Alias("ExecuteLong"), ResponseTimeout("01:00:00")]
    Task<CommandReply> ExecuteLongAsync(CommandCall call, CancellationToken cancellationToken) => ExecuteAsync(call, cancellationToken);
}

/// <summary>A command and how to execute it.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Commands.CommandCall")]
public sealed record CommandCall
{
    /// <summary>Stands for all codes in <see cref="RetriedCodes"/>.</summary>
    public const string AnyCode = "*";

    /// <summary>The characters of the bodies in <see cref="Following"/>, and about those of their states, replies and events.</summary>
    internal const int FollowingLengthMax = 128 * 1024;

    /// <summary>The command's name in kebab case.</summary>
    [Id(0)]
    public required string Command { get; init; }

    /// <summary>The command as JSON text.</summary>
    [Id(1)]
    public required string Body { get; init; }

    /// <summary>
    /// Identifies the request over all its attempts, 1 to 512 characters. The command is executed at most once, and a repeat gets the
    /// stored reply. Null: a repeat is executed again.
    /// </summary>
    [Id(2)]
    public string? RequestId { get; init; }

    /// <summary>
    /// The id of the request that this command undoes. Set it if the caller does not know whether that request has changed anything. If
    /// that request has no receipt, nothing is undone, and the request is refused if it arrives later; see
    /// <see cref="ActorsErrorCode.AlreadyUndone"/>. So the undo must arrive while the receipt would still be kept. Needs a
    /// <see cref="RequestId"/>.
    /// </summary>
    [Id(3)]
    public string? Undoes { get; init; }

    /// <summary>The version that the record must have. 0: the record must not exist. Null: any version.</summary>
    [Id(4)]
    public long? IfVersion { get; init; }

    /// <summary>Whether the record must already exist, in any version.</summary>
    [Id(5)]
    public bool IfExists { get; init; }

    /// <summary>
    /// A fencing token. The record keeps the highest token that it has received for each name, and refuses a lower one as
    /// <see cref="ActorsErrorCode.StaleFencingToken"/> in the same compare-and-set as the command. Null: no check.
    /// </summary>
    [Id(6)]
    public Fence? Fence { get; init; }

    /// <summary>
    /// How long the receipt of this request is kept, 1 min to 365 days. A repeat after that is executed again. Null: the target's own
    /// setting, 24 h by default, and a command that succeeds without a change leaves no receipt.
    /// </summary>
    [Id(7)]
    public TimeSpan? ReceiptRetention { get; init; }

    /// <summary>
    /// Codes of refusals after which the caller retries the request under the same id, or <see cref="AnyCode"/>. Such a refusal is not
    /// stored, and the retry is decided again. Every other refusal is final: the request is never executed later. Default: none.
    /// </summary>
    [Id(8)]
    public ImmutableArray<string> RetriedCodes { get; init; } = [];

    /// <summary>
    /// Whether a repeat may have a different body. For callers that derive the request id from what they do, as sagas: their next build may
    /// write the same command with a new member. Default: false, a different body is refused.
    /// </summary>
    [Id(9)]
    public bool IgnoresBody { get; init; }

    /// <summary>Whether a success without a change leaves a receipt too, so that a repeat is not decided again.</summary>
    [Id(10)]
    internal bool KeepsReply { get; init; }

    /// <summary>
    /// The ids that the request had before its command was renamed. A grain that has executed one of them must take the call for a repeat.
    /// Default: none.
    /// </summary>
    [Id(11)]
    public ImmutableArray<string> FormerRequestIds { get => field.IsDefault ? [] : field; init; } = [];

    /// <summary>
    /// Whether the caller knows <see cref="ActorsErrorCode.HandlerFailed"/>. One that calls the grain directly would take it for a
    /// final refusal, so it gets the handler's exception.
    /// </summary>
    [Id(14)]
    internal bool KnowsHandlerFailures { get; init; }

    /// <summary>
    /// Whether any build may have stored the body. It was checked then, and is now refused only if reading it would lose something.
    /// </summary>
    [Id(15)]
    internal bool IsStored { get; init; }

    /// <summary>
    /// The next commands of a batch for the same entity. It may execute the first few after this one, and reports that in
    /// <see cref="CommandReply.Done.Following"/>.
    /// </summary>
    [Id(17)]
    internal CommandCall[]? Following { get; init; }

    /// <summary>When a handler has made this send, by its database's clock; null if the call is no send.</summary>
    [Id(18)]
    internal DateTimeOffset? SentAt { get; init; }

    /// <summary>
    /// The refusal of an earlier attempt, on which the caller has acted. The entity stores it as the request's receipt, unless there is
    /// one, and executes nothing.
    /// </summary>
    [Id(19)]
    internal Refusal? HandledRefusal { get; init; }

    /// <summary>Whether Actors has made the request id, so that no other tenant can have the same.</summary>
    [Id(20)]
    internal bool HasUniqueId { get; init; }

    /// <summary>The <see cref="RepeatedWork.Span"/> of the work that has chosen the request id, or null.</summary>
    [Id(21)]
    internal TimeSpan? RepeatedFor { get; init; }

    /// <summary>Whether the caller retries the request under the same id after this refusal.</summary>
    public bool Retries(Refusal refusal)
    {
        ArgumentNullException.ThrowIfNull(refusal);
        return RetriedCodes.Contains(AnyCode) || RetriedCodes.Contains(refusal.Reason ?? WireNames.Of(refusal.Code));
    }

    /// <summary>Returns how long a target keeps the receipt, if its own setting is <paramref name="usual"/>.</summary>
    internal TimeSpan RetentionAt(TimeSpan usual)
    {
        if (ReceiptRetention is { } asked) return asked;
        return RepeatedFor is { } span && span > usual ? span : usual;
    }
}

/// <summary>The reply to a <see cref="CommandCall"/>: <see cref="Done"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Commands.CommandReply")]
public abstract record CommandReply
{
    private CommandReply()
    {
    }

    /// <summary>The command was executed, and its change is durable.</summary>
    /// <param name="Body">The handler's reply as JSON text.</param>
    /// <param name="Version">The record's version after the command.</param>
    /// <param name="Replayed">Whether this is the stored reply of an earlier attempt.</param>
    /// <param name="Unchanged">
    /// Whether the command had nothing to change. A caller that undoes it then sets <see cref="CommandCall.Undoes"/>, so a target may
    /// return true only if it supports that. Default: false.
    /// </param>
    [GenerateSerializer, Immutable, Alias("Actors.Commands.CommandReply.Done")]
    public sealed record Done(
        [property: Id(0)] string Body,
        [property: Id(1)] long Version,
        [property: Id(2)] bool Replayed,
        [property: Id(3)] bool Unchanged = false) : CommandReply
    {
        /// <summary>The replies to those of <see cref="CommandCall.Following"/> that were executed. They are durable too.</summary>
        [Id(4)]
        internal CommandReply[]? Following { get; init; }
    }

    /// <summary>The command was refused. Nothing was changed.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Commands.CommandReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : CommandReply;
}

/// <summary>A fencing token that a command carries. The target refuses it once it has received a higher token of the same name.</summary>
/// <param name="Name">
/// What the token belongs to, such as the name of a lock or a role. Only tokens of the same name are compared. 0 to 512 bytes of UTF-8
/// without control characters and '/'.
/// </param>
/// <param name="Token">The token, 1 or more.</param>
[GenerateSerializer, Immutable, Alias("Actors.Commands.Fence")]
public sealed record Fence([property: Id(0)] string Name, [property: Id(1)] long Token);
