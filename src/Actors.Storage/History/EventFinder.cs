using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Storage;

/// <summary>
/// Finds the newest matches in one database. It remembers where they are, so a query that is repeated examines only the events that were
/// added since. See "History" in src/Actors.Runtime/Feed/README.md.
/// </summary>
internal sealed class EventFinder(IStoreDriver driver, QueryRoom room, TimeProvider time)
{
    private const int QueriesMax = 256;
    private const int PlacesMax = RecordQuery.LimitMax + 1;

    private readonly Lock _gate = new();
    private readonly Dictionary<SearchKey, (EventMatches Matches, long Turn)> _remembered = [];
    private long _turn;

    /// <summary>Searches from a position backwards, until it has reached one of its limits.</summary>
    internal Task<EventMatches> FindAsync(EventQuery query, FeedPosition through, SearchLimits limits, CancellationToken cancellationToken)
        => SearchAsync(query, through, limits, known: null, cancellationToken);

    /// <summary>As <see cref="FindAsync"/> from the end of the feed. The matches can include events that are gone by now.</summary>
    internal async Task<EventMatches> FindNewestAsync(
        EventQuery query, FeedPosition end, SearchLimits limits, CancellationToken cancellationToken)
    {
        var key = KeyOf(query);
        var matches = await SearchAsync(query, end, limits, Recall(key), cancellationToken).ConfigureAwait(false);

        // A purge gives this type to old events.
        if (!query.Types.Contains(StoreEraser.PurgedType)) Remember(key, matches.Take(PlacesMax));
        return matches;
    }

    internal void Forget(EventQuery query)
    {
        lock (_gate) _remembered.Remove(KeyOf(query));
    }

    private async Task<EventMatches> SearchAsync(
        EventQuery query, FeedPosition through, SearchLimits limits, EventMatches? known, CancellationToken cancellationToken)
    {
        var found = ImmutableArray.CreateBuilder<EventPlace>();
        var rest = through;
        var chunks = 0;
        var started = time.GetTimestamp();
        while (found.Count < limits.Count && rest > default(FeedPosition))
        {
            if (known is not null && known.Range.Contains(rest))
            {
                found.AddRange(known.Places.Where(place => place.Position <= rest));
                rest = known.Range.After;
                continue;
            }

            // Every search makes progress, however slow the machine is.
            var isLate = chunks > 0 && time.GetElapsedTime(started) >= limits.Time;
            if (isLate || chunks == limits.Chunks) break;

            var after = known is not null && known.Range.Through < rest ? known.Range.Through : default;
            var range = new FeedRange(after, rest);
            var limit = limits.Count - found.Count;
            var chunk = await room.AskAsync(() => driver.Events.FindAsync(query, range, limit, cancellationToken)).ConfigureAwait(false);
            chunks++;
            found.AddRange(chunk.Found);
            var isFull = chunk.Found.Count == limit;
            rest = isFull ? chunk.Found[^1].Position.Previous : chunk.Rest ?? after;
        }

        return new EventMatches(new FeedRange(rest, through), found.ToImmutable());
    }

    // A restore can bring back events that were deleted or purged.
    private SearchKey KeyOf(EventQuery query) => new(query.Match, query.Key, driver.Member.Epoch?.Number);

    private EventMatches? Recall(SearchKey key)
    {
        lock (_gate) return _remembered.TryGetValue(key, out var entry) ? entry.Matches : null;
    }

    private void Remember(SearchKey key, EventMatches matches)
    {
        lock (_gate)
        {
            _remembered[key] = (matches, ++_turn);
            if (_remembered.Count > QueriesMax) _remembered.Remove(_remembered.MinBy(entry => entry.Value.Turn).Key);
        }
    }

    private readonly record struct SearchKey(EventMatch Match, string? Key, long? Epoch);
}

/// <summary>Where a search of one database ends.</summary>
/// <param name="Count">The number of matches that are wanted.</param>
internal readonly record struct SearchLimits(int Count)
{
    /// <summary>The chunks that it may examine. Default: those of two million events.</summary>
    internal int Chunks { get; init; } = 2_000_000 / IEventSearch.ChunkRows;

    /// <summary>The time after which it begins no further chunk. Default: no limit.</summary>
    internal TimeSpan Time { get; init; } = TimeSpan.MaxValue;
}

/// <summary>All matches of a query in a range of one database's feed, newest first.</summary>
internal sealed record EventMatches(FeedRange Range, ImmutableArray<EventPlace> Places)
{
    /// <summary>Whether the database has no events before the range.</summary>
    internal bool IsComplete => Range.After <= default(FeedPosition);

    /// <summary>Narrows the range to the newest matches.</summary>
    internal EventMatches Take(int count)
        => Places.Length <= count ? this : new(Range with { After = Places[count].Position }, Places[..count]);
}
