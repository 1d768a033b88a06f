namespace Actors.Entities;

/// <summary>A send in the record of its sender: a timer that is due at once, and whose command goes to another record.</summary>
internal sealed record StoredSend : StoredTimer
{
    /// <summary>The kind of the target, such as "entity/wallet" or "saga/charge".</summary>
    public required string Kind { get; init; }

    public required string Key { get; init; }

    public required SendChain Chain { get; init; }

    /// <summary>No attempt was made before this time, or an operator has accepted that the target may have forgotten it.</summary>
    public required DateTimeOffset TriedSince { get; init; }

    internal string Target => $"{Kind}/{Key}";

    internal override TimerDescription Describe() => base.Describe() with { Target = Target };
}

/// <summary>How a command was caused by others. The default value is that of a caller's or a timer's command.</summary>
/// <param name="Hops">The number of sends and subscriptions that have led to it.</param>
/// <param name="Width">The product of the numbers of sends of the handlers that have led to it; 0 if there were none.</param>
internal readonly record struct SendChain(int Hops, int Width)
{
    internal const int HopsMax = 16;
    internal const int WidthMax = 1000;

    /// <summary>The chain of each of a handler's sends.</summary>
    internal SendChain Next(int sends) => new(Hops + 1, Math.Max(1, Width) * sends);

    /// <summary>Returns why a send cannot have this chain, or null.</summary>
    internal Refusal? Validate()
    {
        if (Hops > HopsMax) return Refuse($"would be number {Hops} in a chain of sends, which can have {HopsMax}");
        return Width > WidthMax ? Refuse($"would multiply one command into {Width} sends, of at most {WidthMax}") : null;
    }

    private static Refusal Refuse(string fault) => new(
        ActorsErrorCode.SendLoop,
        $"The handler's send {fault}. This is probably a loop. Nothing was changed. Cancel the send, or retry it to begin a new chain.");
}
