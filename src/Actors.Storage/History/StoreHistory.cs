namespace Actors.Storage;

/// <summary>Reads the events of all databases backwards. See "History" in src/Actors.Runtime/Feed/README.md.</summary>
internal sealed class StoreHistory
{
    /// <summary>On a busy machine, a short page is better than a call that times out and searches again.</summary>
    private static readonly TimeSpan PageTimeMax = TimeSpan.FromSeconds(2);

    private readonly IReadOnlyList<IStoreDriver> _drivers;
    private readonly IReadOnlyList<QueryRoom> _queries;
    private readonly IReadOnlyList<EventFinder> _finders;
    private readonly StoreFeed _feed;
    private readonly SecretCipher _cipher;

    internal StoreHistory(
        IReadOnlyList<IStoreDriver> drivers, IReadOnlyList<QueryRoom> queries, StoreFeed feed, SecretCipher cipher, TimeProvider time)
    {
        _drivers = drivers;
        _queries = queries;
        _finders = [.. drivers.Select((driver, i) => new EventFinder(driver, queries[i], time))];
        _feed = feed;
        _cipher = cipher;
    }

    /// <summary>Reads the newest matches, or those at and before a cursor. Returns null if the cursor is that of another store.</summary>
    internal async Task<HistoryPage?> ReadAsync(EventQuery query, FeedCursor? from, int limit, CancellationToken cancellationToken)
    {
        if (from is not null && await _feed.FindMapAsync(from, cancellationToken).ConfigureAwait(false) is null) return null;
        if (query.ToStorable() is not { } storable) return new HistoryPage([], Next: null);

        var (page, isWhole) = await ReadPageAsync(storable, from, limit, cancellationToken).ConfigureAwait(false);
        if (isWhole) return page;

        // Events were deleted or purged since they were found, so older ones may belong to the page now.
        foreach (var finder in _finders) finder.Forget(storable);
        (page, _) = await ReadPageAsync(storable, from, limit, cancellationToken).ConfigureAwait(false);
        return page;
    }

    /// <summary>Returns the cursor after which the feed has the last <paramref name="count"/> matches.</summary>
    internal async Task<FeedCursor> StartOfLastAsync(EventQuery query, int count, CancellationToken cancellationToken)
    {
        var end = await _feed.EndsAsync(cancellationToken).ConfigureAwait(false);
        if (query.ToStorable() is not { } storable) return end;

        var limits = new SearchLimits(count);
        var merge = await MergeAsync(end, (finder, through) => finder.FindAsync(storable, through, limits, cancellationToken))
            .ConfigureAwait(false);
        Dictionary<string, FeedPosition> oldest = [];
        for (var i = 0; i < count && merge.TakeNext() is { } next; i++) oldest[next.Database] = next.Place.Position;

        var start = end;
        foreach (var (database, position) in oldest)
        {
            start = start.With(database, await BeforeAsync(IndexOf(database), position, cancellationToken).ConfigureAwait(false));
        }

        return start;
    }

    private async Task<(HistoryPage Page, bool IsWhole)> ReadPageAsync(
        EventQuery query, FeedCursor? from, int limit, CancellationToken cancellationToken)
    {
        var start = from ?? await _feed.EndsAsync(cancellationToken).ConfigureAwait(false);

        // One more match shows whether there is a next page.
        var limits = new SearchLimits(limit + 1) { Time = PageTimeMax };
        var merge = await MergeAsync(start, FindAsync).ConfigureAwait(false);
        List<(string Database, FeedPosition Position)> places = [];
        var length = 0L;
        while (places.Count < limit && length < FeedPage.DataLengthMax && merge.TakeNext() is { } next)
        {
            places.Add((next.Database, next.Place.Position));
            length += next.Place.Length;
        }

        var stored = await ReadEventsAsync(places, cancellationToken).ConfigureAwait(false);
        var events = places.Select(stored.GetValueOrDefault).OfType<StoredEvent>().Where(query.Matches).Select(_cipher.Decrypt).ToList();
        return (new HistoryPage(events, merge.Rest), events.Count == places.Count);

        Task<EventMatches> FindAsync(EventFinder finder, FeedPosition through) => from is null
            ? finder.FindNewestAsync(query, through, limits, cancellationToken)
            : finder.FindAsync(query, through, limits, cancellationToken);
    }

    private async Task<HistoryMerge> MergeAsync(FeedCursor start, Func<EventFinder, FeedPosition, Task<EventMatches>> find)
    {
        var databases = _feed.Feeds.Where(i => start.Positions.ContainsKey(_drivers[i].Id)).ToList();
        var found = await Task.WhenAll(databases.Select(i => find(_finders[i], start.Positions[_drivers[i].Id]))).ConfigureAwait(false);
        var matches = databases.Select(i => _drivers[i].Id).Zip(found).ToDictionary();

        // Only now, because the reads have brought the layouts up to date.
        var handovers = databases.ToDictionary(i => _drivers[i].Id, i => _drivers[i].Member.Server?.Host.Layout?.Handovers ?? []);
        return new HistoryMerge(matches, database => handovers[database]);
    }

    private async Task<Dictionary<(string Database, FeedPosition Position), StoredEvent>> ReadEventsAsync(
        List<(string Database, FeedPosition Position)> places, CancellationToken cancellationToken)
    {
        Dictionary<(string Database, FeedPosition Position), StoredEvent> events = [];
        foreach (var positions in places.GroupBy(place => place.Database, place => place.Position))
        {
            var i = IndexOf(positions.Key);
            var read = await _queries[i].AskAsync(() => _drivers[i].Events.ReadAsync([.. positions], cancellationToken))
                .ConfigureAwait(false);
            foreach (var stored in read) events.Add((positions.Key, stored.Position), stored);
        }

        return events;
    }

    /// <summary>A reader of the feed must start at an event, or before the oldest one.</summary>
    private async Task<FeedPosition> BeforeAsync(int database, FeedPosition position, CancellationToken cancellationToken)
    {
        var earlier = await _finders[database].FindAsync(EventQuery.Everything, position.Previous, new SearchLimits(1), cancellationToken)
            .ConfigureAwait(false);
        if (earlier.Places is [var previous]) return previous.Position;
        return await _feed.OldestAsync(database, cancellationToken).ConfigureAwait(false);
    }

    private int IndexOf(string database) => _drivers.Index().First(driver => driver.Item.Id == database).Index;
}

/// <summary>Events, newest first, and the cursor of the older ones; null if there are none.</summary>
internal sealed record HistoryPage(IReadOnlyList<StoredEvent> Events, FeedCursor? Next);
