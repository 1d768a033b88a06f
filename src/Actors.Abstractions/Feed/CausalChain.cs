using System.Security.Cryptography;
using System.Text;

namespace Actors.Feed;

/// <summary>
/// How sends and subscriptions have led to a command, a saga or an event. It is used to stop loops. The default value is the chain of
/// what a caller or a timer does. Actors.Runtime/Feed/README.md says why its limits bound a loop.
/// </summary>
/// <remarks>Sends and sagas store it, so its public members must keep their names and their order.</remarks>
/// <param name="Hops">The number of sends and deliveries in the chain.</param>
/// <param name="Width">Into how many the first change may have been multiplied on the way; 0 if nothing has counted that.</param>
/// <param name="Path">A mark for the kind of target and the command of each send since the last subscription; null for none.</param>
internal readonly record struct CausalChain(int Hops, int Width, string? Path = null)
{
    private const int HopsMax = 16;

    /// <summary>The width from which a chain that also repeats itself, or is long, counts as a loop.</summary>
    private const int WidthMax = 1000;

    /// <summary>A short chain of events can be as wide as its work. One that has this many hops multiplies in every round.</summary>
    private const int WideHopsMax = 6;

    private const int MarkLength = 8;

    internal static CausalChain None => default;

    /// <summary>Whether an event with this chain is probably part of a loop.</summary>
    internal bool IsProbableLoop => Hops >= (Width >= WidthMax ? WideHopsMax : HopsMax);

    /// <summary>A send adds a hop and a mark, which begins with a space. A subscription adds a hop, and drops the marks.</summary>
    private bool HasPassedSubscription => Hops > Path.AsSpan().Count(' ');

    /// <summary>Returns the chain that the id of an event carries. An id has no room for a path.</summary>
    internal static CausalChain Of(Guid eventId) => new(EventIds.HopsOf(eventId), EventIds.WidthOf(eventId));

    /// <summary>Returns the chain of the events that a command or a saga with this chain emits.</summary>
    /// <remarks>Sends end their own loops by their path, so their width counts only after a subscription.</remarks>
    internal CausalChain OfEvents() => new(Hops, HasPassedSubscription ? Math.Max(Width, 1) : 1);

    /// <summary>Returns the chain of what a subscription does for an event with this chain.</summary>
    /// <remarks>A saga that is started with a width stays in its chain, so a chain that has not widened passes none on.</remarks>
    internal CausalChain OfDelivery() => new(Hops + 1, Width > 1 ? Width : 0);

    /// <summary>Returns the chain of one of the sends of a handler whose command has this chain.</summary>
    internal CausalChain OfSend(int sends, string kind, string command)
        => new(Hops + 1, Widen(sends).Width, $"{Path} {MarkOf(kind, command)}");

    /// <summary>Returns the chain of one of several events or commands that have the same cause.</summary>
    internal CausalChain Widen(int siblings) => this with { Width = int.CreateSaturating(Math.Max(Width, 1L) * siblings) };

    /// <summary>Returns the chain of an event that stands for two events. It is no loop if either of them is none.</summary>
    internal CausalChain Least(CausalChain other) => new(Math.Min(Hops, other.Hops), Math.Min(Width, other.Width));

    /// <summary>Returns a new id for an event with this chain, or null if any id will do.</summary>
    internal Guid? CreateId() => Hops > 0 ? EventIds.Create(Hops, width: Width) : null;

    /// <summary>Says why an event with this chain is a probable loop.</summary>
    internal string Explain() => Hops >= HopsMax
        ? $"Subscriptions have caused {Hops} events in a row, which looks like a loop."
        : $"Subscriptions have multiplied one change by {Width} in {Hops} steps, which looks like a loop.";

    /// <summary>Returns why a send cannot have this chain, or null.</summary>
    internal Refusal? ValidateSend()
    {
        if (Hops > HopsMax) return Refuse($"would be number {Hops} in a chain of sends, which can have {HopsMax}");

        // A chain that never returns to a kind of send ends by itself, however wide it is.
        var hasReturned = Path is { } path && path.IndexOf(path[^MarkLength..], StringComparison.Ordinal) < path.Length - MarkLength;
        if (!hasReturned || Width <= WidthMax) return null;
        return Refuse($"would repeat a command, and multiply the first into {Width} sends, of at most {WidthMax}");
    }

    // Stored paths have these marks, so the hashed text must not change.
    private static string MarkOf(string kind, string command)
        => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{kind}/{command}\0")))[..MarkLength];

    private static Refusal Refuse(string fault) => new(
        ActorsErrorCode.SendLoop,
        $"The handler's send {fault}. This is probably a loop. Nothing was changed. Retrying the failed send or saga begins a new chain.");
}
