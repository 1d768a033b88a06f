using System.Text.Json.Serialization;
using Actors.Records;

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

    public required SendChain Chain { get; init; }

    /// <summary>The send was not made after this time. Null if that is <see cref="StoredTimer.DueAt"/>, or is not known.</summary>
    public DateTimeOffset? MadeAt { get; init; }

    /// <summary>No attempt was made before this time, or an operator has accepted that the target may have forgotten it.</summary>
    public required DateTimeOffset TriedSince { get; init; }

    /// <summary>Whether an operator has asked for another attempt of a start or a signal that its saga has refused for good.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRetried { get; init; }

    internal string Target => $"{Kind}/{Key}";

    /// <summary>The name of the signal; null for a command or a start.</summary>
    internal string? Signal => IsSignal ? Command[SignalPrefix.Length..] : null;

    internal bool IsSignal => Command.StartsWith(SignalPrefix, StringComparison.Ordinal);

    internal override TimerDescription Describe() => base.Describe() with { Target = Target };
}

/// <summary>How a command was caused by others. The default value is that of a caller's or a timer's command.</summary>
/// <param name="Hops">The number of sends and subscriptions that have led to it.</param>
/// <param name="Width">The product of the numbers of sends of the handlers that have led to it; 0 if there were none.</param>
/// <param name="Path">A mark for the kind of target and the command of each send that has led to it; null if none has.</param>
internal readonly record struct SendChain(int Hops, int Width, string? Path = null)
{
    internal const int HopsMax = 16;
    internal const int WidthMax = 1000;

    private const int MarkLength = 8;

    /// <summary>The chain of one of a handler's sends.</summary>
    internal SendChain Next(int sends, string kind, string command)
        => new(Hops + 1, (int)Math.Min(Math.Max(1L, Width) * sends, int.MaxValue), $"{Path} {MarkOf(kind, command)}");

    /// <summary>Returns why a send cannot have this chain, or null.</summary>
    internal Refusal? Validate()
    {
        if (Hops > HopsMax) return Refuse($"would be number {Hops} in a chain of sends, which can have {HopsMax}");

        // A chain that never returns to a kind of send ends by itself, however wide it is.
        var hasReturned = Path is { } path && path.IndexOf(path[^MarkLength..], StringComparison.Ordinal) < path.Length - MarkLength;
        if (!hasReturned || Width <= WidthMax) return null;
        return Refuse($"would repeat a command, and multiply the first into {Width} sends, of at most {WidthMax}");
    }

    private static string MarkOf(string kind, string command)
        => $"{RequestIdentity.HashOf($"{kind}/{command}", body: null):N}"[..MarkLength];

    private static Refusal Refuse(string fault) => new(
        ActorsErrorCode.SendLoop,
        $"The handler's send {fault}. This is probably a loop. Nothing was changed. Retrying the failed send or saga begins a new chain.");
}
