using Actors.Security;

namespace Actors.Feed;

/// <summary>How an event was caused by others. Actors.Runtime/Feed/README.md says why this bounds a loop.</summary>
/// <param name="Hops">The number of deliveries and sends that have led to it.</param>
/// <param name="Width">Into how many the first change may have been multiplied on the way; at least 1.</param>
internal readonly record struct EventChain(int Hops, int Width)
{
    private const int HopsMax = 16;

    /// <summary>A short chain can be as wide as its work. One that is also long multiplies in every round.</summary>
    private const int WideHopsMax = 6;

    private const int WideFrom = 1000;

    /// <summary>The chain of what a caller does.</summary>
    internal static EventChain None { get; } = new(Hops: 0, Width: 1);

    internal bool IsProbableLoop => Hops >= (Width >= WideFrom ? WideHopsMax : HopsMax);

    internal static EventChain Of(Guid eventId) => new(EventIds.HopsOf(eventId), EventIds.WidthOf(eventId));

    /// <summary>Sends end their own loops by their path, so their width counts only after a subscription, which has none.</summary>
    internal static EventChain Of(CalledBy cause) => new(cause.Hops, cause.HasPassedSubscription ? Math.Max(cause.Width, 1) : 1);

    /// <summary>The chain of one of several events or commands that have the same cause.</summary>
    internal EventChain Widen(int siblings) => this with { Width = int.CreateSaturating((long)Width * siblings) };

    /// <summary>The chain of an event that stands for the changes of both. It is no loop if either is none.</summary>
    internal EventChain Least(EventChain other) => new(Math.Min(Hops, other.Hops), Math.Min(Width, other.Width));

    /// <summary>Returns a new id for an event of this chain, or null if any id will do.</summary>
    internal Guid? CreateId() => Hops > 0 ? EventIds.Create(Hops, width: Width) : null;

    internal string Explain() => Hops >= HopsMax
        ? $"Subscriptions have caused {Hops} events in a row, which looks like a loop."
        : $"Subscriptions have multiplied one change by {Width} in {Hops} steps, which looks like a loop.";
}
