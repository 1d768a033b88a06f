using Actors.Feed;

namespace Actors.Storage;

/// <summary>
/// The newest events of a feed, and a slice of them for each filter that readers wait with. An event is compared once with each
/// selection, however many lanes and readers have it. Not thread-safe.
/// </summary>
internal sealed class RecentEvents(FeedPosition start)
{
    internal const int CharactersMax = 4 * 1024 * 1024;

    /// <summary>Dropping visits every slice, so it makes room for many events at once.</summary>
    private const int CharactersAfterDrop = CharactersMax / 8 * 7;

    /// <summary>How much an event counts besides its data.</summary>
    private const int EventCharacters = 256;

    private readonly FeedSlice _all = new(start);
    private readonly Dictionary<EventMatch, Dictionary<SlotRange, FeedSlice>> _slices = [];

    // The positions of dropped events, in two generations. They prove that the cursor of a quiet reader is one of this feed.
    private List<FeedPosition> _dropped = [];
    private List<FeedPosition> _droppedEarlier = [];
    private long _characters;

    internal FeedPosition End => _all.Last;

    /// <summary>It is replaced and never emptied, so that a read in progress cannot bring back what must be forgotten.</summary>
    internal BacklogPages Backlog { get; private set; } = new();

    internal IEnumerable<FeedSlice> Slices => _slices.Values.SelectMany(lanes => lanes.Values);

    internal FeedSlice? FindSlice(FeedFilter filter) => _slices.GetValueOrDefault(filter.Match)?.GetValueOrDefault(filter.Slots);

    internal FeedSlice AddSlice(FeedFilter filter)
    {
        if (!_slices.TryGetValue(filter.Match, out var lanes)) _slices.Add(filter.Match, lanes = []);
        return lanes[filter.Slots] = new FeedSlice(End);
    }

    /// <summary>Whether a reader selects an event of these writes.</summary>
    internal bool IsWanted(RecordWrite[] writes)
    {
        foreach (var match in _slices.Keys)
        {
            foreach (var write in writes)
            {
                foreach (var item in write.Events)
                {
                    if (match.Includes(write.Key.Kind, write.Key.Key, item.Type)) return true;
                }
            }
        }

        return false;
    }

    /// <summary>Appends the next events, and wakes the readers that select one. Returns the number of slices that it woke.</summary>
    internal int Add(StoredEvent[] events)
    {
        var slots = Array.ConvertAll(events, item => item.Key.Slot);
        var woken = 0;
        foreach (var (match, lanes) in _slices)
        {
            for (var i = 0; i < events.Length; i++)
            {
                var item = events[i];
                if (!match.Includes(item.Key.Kind, item.Key.Key, item.Type)) continue;
                foreach (var (range, slice) in lanes)
                {
                    if (!range.Contains(slots[i])) continue;
                    slice.Events.Add(item);
                    if (slice.Signal()) woken++;
                }
            }
        }

        _all.Events.AddRange(events);
        _characters += events.Sum(CharactersOf);
        if (_characters > CharactersMax) DropOldest(CharactersAfterDrop);
        return woken;
    }

    /// <summary>Drops all events, so that readers who still need some ask the database.</summary>
    internal void Clear()
    {
        DropOldest(charactersLeft: 0);
        Backlog = new BacklogPages();
    }

    /// <summary>Returns the page after a position, or null if only the database has it.</summary>
    internal FeedPage? TryRead(FeedPosition after, FeedFilter filter, int limit)
    {
        if (SourceOf(after, filter) is not { } source) return null;

        // The database can be a poll period ahead of the last event in memory.
        if (after >= End) return filter.MayLag ? new FeedPage([], after, Gone: false) : null;
        var first = source.CountThrough(after);
        var events = FeedPage.Take(source.Events, first, limit);
        var isCut = first + events.Count < source.Events.Count;
        var next = isCut ? events[^1].Position : End;
        if (source == _all) events.RemoveAll(item => !filter.Matches(item.Key, item.Type));
        return new FeedPage(events, next, Gone: false, More: isCut || !filter.MayLag);
    }

    /// <summary>Returns the smallest slice with all events of a filter after a position, or null if there is none.</summary>
    internal FeedSlice? SourceOf(FeedPosition after, FeedFilter filter)
    {
        if (!HasSeen(after)) return null;
        if (FindSlice(filter) is { } slice && slice.Start <= after) return slice;
        return _all.Start <= after ? _all : null;
    }

    /// <summary>Forgets the slices that no reader has used since a timestamp, the older generation of positions, and the backlog.</summary>
    internal void Expire(long usedBefore)
    {
        (_droppedEarlier, _dropped) = (_dropped, []);
        Backlog = new BacklogPages();
        foreach (var (match, lanes) in _slices)
        {
            foreach (var (range, slice) in lanes.Where(lane => lane.Value.UsedAt < usedBefore))
            {
                slice.Signal();
                lanes.Remove(range);
            }

            if (lanes.Count == 0) _slices.Remove(match);
        }
    }

    internal static long CharactersOf(StoredEvent item) => item.Length + EventCharacters;

    private static bool Contains(List<FeedPosition> sorted, FeedPosition position)
    {
        var index = sorted.BinarySearch(position);
        return index >= 0 && sorted[index] == position;
    }

    /// <summary>Compares the mark too, so the database judges a cursor from before a restore.</summary>
    private bool HasSeen(FeedPosition position)
    {
        // The end of a database that never had an event is the default position.
        if (position == FeedPosition.Origin) position = default;
        var count = _all.CountThrough(position);
        if (count > 0) return _all.Events[count - 1].Position == position;
        return position == _all.Start || Contains(_dropped, position) || Contains(_droppedEarlier, position);
    }

    private void DropOldest(int charactersLeft)
    {
        var through = _all.Start;
        for (var i = 0; _characters > charactersLeft; i++)
        {
            _dropped.Add(through);
            through = _all.Events[i].Position;
            _characters -= CharactersOf(_all.Events[i]);
        }

        foreach (var slice in Slices.Append(_all)) slice.DropThrough(through);
    }
}
