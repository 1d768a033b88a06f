using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Feed;
using Actors.Jobs;

namespace Actors.Entities;

/// <summary>A send in the record of its sender: a timer that is due at once, and whose command goes to another record.</summary>
internal sealed record StoredSend : StoredTimer
{
    /// <summary>The code of a start whose saga another start has created.</summary>
    internal const string IdTaken = "saga-id-taken";

    /// <summary>The code of a signal that its saga will never take.</summary>
    internal const string SignalRefused = "signal-refused";

    /// <summary>Begins the command of a signal. No other command has a colon.</summary>
    internal const string SignalPrefix = "signal:";

    /// <summary>The kind of the target, such as "entity/wallet" or "saga/charge".</summary>
    public required string Kind { get; init; }

    public required string Key { get; init; }

    public required CausalChain Chain { get; init; }

    /// <summary>The send was not made after this time. Null if that is <see cref="StoredTimer.DueAt"/>, or is not known.</summary>
    public DateTimeOffset? MadeAt { get; init; }

    /// <summary>No attempt was made before this time, or an operator has accepted that the target may have forgotten it.</summary>
    public required DateTimeOffset TriedSince { get; init; }

    /// <summary>Whether an operator has asked for another attempt of a start or a signal that its saga has refused for good.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRetried { get; init; }

    /// <summary>How the job is enqueued; null for other sends.</summary>
    public SentJob? Job { get; init; }

    internal string Target => $"{Kind}/{Key}";

    /// <summary>The name of the signal; null for a command or a start.</summary>
    internal string? Signal => IsSignal ? Command[SignalPrefix.Length..] : null;

    internal bool IsSignal => Command.StartsWith(SignalPrefix, StringComparison.Ordinal);

    internal override TimerDescription Describe() => base.Describe() with { Target = Target };
}

/// <summary>The options of a job that a handler has enqueued.</summary>
/// <param name="DueAt">When the job is due; null for at once. A delay counts from the handler's change, and not from the delivery.</param>
/// <param name="Tags">The handler's tags for the job.</param>
internal sealed record SentJob(DateTimeOffset? DueAt, ImmutableArray<string> Tags)
{
    /// <summary>The name of the input's type, or null.</summary>
    public string? InputType { get; init; }

    /// <inheritdoc cref="JobRequest.KeyRule"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public KeyRule? KeyRule { get; init; }
}
