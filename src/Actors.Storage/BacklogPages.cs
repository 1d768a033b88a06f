namespace Actors.Storage;

/// <summary>
/// Pages of one database's feed that are older than its <see cref="RecentEvents"/>. A lane wants only some slots, but the database has to
/// send it every event. So the lanes that are behind share what one of them has read. See src/Actors.Runtime/Feed/README.md.
/// </summary>
internal sealed class BacklogPages
{
    private const int PageSize = 1000;

    private static readonly FeedFilter Everything = new() { PassesLostEvents = true };

    private readonly Lock _gate = new();
    private readonly Queue<FeedSlice> _pages = new();
    private readonly Dictionary<FeedPosition, Task<FeedPage>> _reading = [];
    private long _characters;

    /// <summary>Whether a reader is a lane that reads on, and so accepts what <see cref="Everything"/> has read a moment ago.</summary>
    internal static bool Serves(FeedFilter filter) => filter is { MayLag: true, PassesLostEvents: true } && filter.Slots != SlotRange.All;

    /// <summary>Returns the reader's events of the page after a position.</summary>
    /// <param name="after">The position.</param>
    /// <param name="filter">The reader's filter.</param>
    /// <param name="limit">The number of events to examine.</param>
    /// <param name="read">Asks the database for the page after the position. Other readers may wait for it too.</param>
    internal async Task<FeedPage> ReadAsync(FeedPosition after, FeedFilter filter, int limit, Func<FeedFilter, int, Task<FeedPage>> read)
    {
        Task<FeedPage>? reading;
        lock (_gate)
        {
            if (_pages.FirstOrDefault(page => Continues(page, after)) is { } known)
            {
                var rest = new FeedPage(known.Events[known.CountThrough(after)..], known.Last, Gone: false, More: true);
                return Select(rest, filter, limit);
            }

            if (!_reading.TryGetValue(after, out reading)) _reading[after] = reading = LoadAsync(after, read);
        }

        return Select(await reading.ConfigureAwait(false), filter, limit);
    }

    // The marks are compared too, so the database judges a cursor from before a restore.
    private static bool Continues(FeedSlice page, FeedPosition after)
    {
        if (after < page.Start || after >= page.Last) return false;
        var count = page.CountThrough(after);
        return after == (count == 0 ? page.Start : page.Events[count - 1].Position);
    }

    private static FeedPage Select(FeedPage page, FeedFilter filter, int limit)
    {
        if (page.Events.Count > limit) page = page with { Next = page.Events[limit - 1].Position, More = true };
        return page with { Events = [.. page.Events.Take(limit).Where(item => filter.Matches(item.Key, item.Type))] };
    }

    private async Task<FeedPage> LoadAsync(FeedPosition after, Func<FeedFilter, int, Task<FeedPage>> read)
    {
        // Leaves the lock, and the scheduler of the reader's grain.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            var page = await read(Everything, PageSize).ConfigureAwait(false);
            if (page is { Gone: false, More: true, Events.Count: > 0 }) Add(after, page.Events);
            return page;
        }
        finally
        {
            lock (_gate) _reading.Remove(after);
        }
    }

    private void Add(FeedPosition after, IReadOnlyList<StoredEvent> events)
    {
        var page = new FeedSlice(after);
        page.Events.AddRange(events);
        lock (_gate)
        {
            _pages.Enqueue(page);
            _characters += events.Sum(RecentEvents.CharactersOf);
            while (_characters > RecentEvents.CharactersMax) _characters -= _pages.Dequeue().Events.Sum(RecentEvents.CharactersOf);
        }
    }
}
