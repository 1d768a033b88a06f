using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Storage;

/// <summary>Searches the events of one database backwards, along the only index that they have: their order.</summary>
internal interface IEventSearch
{
    /// <summary>The rows that one call examines. Other queries get their turn between two calls.</summary>
    const int ChunkRows = 20_000;

    /// <summary>Finds at most <paramref name="limit"/> events among the newest <see cref="ChunkRows"/> of a range, newest first.</summary>
    Task<EventChunk> FindAsync(EventQuery query, FeedRange range, int limit, CancellationToken cancellationToken);

    /// <summary>Reads the events at these positions, in any order. Those that were deleted are left out.</summary>
    Task<IReadOnlyList<StoredEvent>> ReadAsync(IReadOnlyList<FeedPosition> positions, CancellationToken cancellationToken);
}

/// <summary>The events after one position, up to and including another.</summary>
internal readonly record struct FeedRange(FeedPosition After, FeedPosition Through)
{
    internal bool Contains(FeedPosition position) => After < position && position <= Through;
}

/// <summary>An event without its content. <see cref="Length"/> is about the number of characters of its data.</summary>
internal readonly record struct EventPlace(FeedPosition Position, DateTimeOffset At, int Length);

/// <summary>What one call has found.</summary>
/// <param name="Found">The matches, newest first.</param>
/// <param name="Rest">Where the search continues if it has found fewer than its limit; null if the range has no further rows.</param>
internal sealed record EventChunk(IReadOnlyList<EventPlace> Found, FeedPosition? Rest);

/// <summary>Selects events as <see cref="FeedFilter"/> does, and optionally by an exact key.</summary>
internal sealed record EventQuery(string? Kind = null, string Prefix = "", string? Key = null)
{
    internal static EventQuery Everything { get; } = new();

    /// <summary>The types of events; empty for all.</summary>
    internal ImmutableArray<string> Types { get; init; } = [];

    internal EventMatch Match => new(Kind, Types, Prefix);

    internal bool Matches(StoredEvent stored)
        => Match.Includes(stored.Key.Kind, stored.Key.Key, stored.Type) && (Key is null || stored.Key.Key == Key);

    /// <summary>Leaves out text that no database can store, and that must not be sent to one. Returns null if nothing can match.</summary>
    internal EventQuery? ToStorable()
    {
        if (!StoredText.CanBeKept(Kind) || !StoredText.CanBeKept(Prefix) || !StoredText.CanBeKept(Key)) return null;
        if (Types.IsEmpty) return this;
        var types = Types.RemoveAll(type => !StoredText.CanBeKept(type));
        return types.IsEmpty ? null : this with { Types = types };
    }
}
