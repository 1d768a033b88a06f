using Actors.Upgrades;

namespace Actors.Storage;

/// <summary>The feeds of all databases as one. See "Readers" in Growth/README.md.</summary>
internal sealed class StoreFeed(
    IReadOnlyList<IRecordDatabase> databases,
    IReadOnlyList<IStoreDriver> drivers,
    IReadOnlyList<QueryRoom> queries,
    SlotRouter router,
    SecretCipher cipher,
    TimeProvider time)
{
    // For a reader whose events wait for those of another database. They are committed, so it need not wait long.
    private static readonly TimeSpan HandoverPause = TimeSpan.FromMilliseconds(20);

    private static readonly FeedStart Oldest = new(DateTimeOffset.UnixEpoch);

    internal IReadOnlyList<FeedTail> Tails
        => field ??= [.. databases.Select(database => new FeedTail(database, time) { OnPurge = ForgetRecentEvents })];

    /// <summary>The indexes of the databases that can have events.</summary>
    internal IEnumerable<int> Feeds => router.Map.Feeds;

    internal async Task<FeedRead> ReadAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        after = LegacyCursors.Resolve(after, router.Map.Founders);
        if (await FindMapAsync(after, cancellationToken).ConfigureAwait(false) is not { } map) return new FeedRead([], after, Gone: true);

        var cursor = after;
        if (map.Roster is { } roster)
        {
            cursor = await CompleteAsync(map, roster, after, cancellationToken).ConfigureAwait(false);
            if (filter.PassesLostEvents) cursor = roster.PassLost(cursor);
            if (roster.IsBeforeRemoved(cursor)) return new FeedRead([], after, Gone: true);
        }

        var until = filter.Until is null ? null : LegacyCursors.Resolve(filter.Until, map.Founders);
        var events = new List<(StoredEvent, FeedCursor)>();
        var more = false;
        List<int>? held = null;
        foreach (var i in map.Feeds)
        {
            var id = drivers[i].Id;
            var position = cursor.Positions.GetValueOrDefault(id);
            var page = await Tails[i].TryReadAsync(position, filter, limit, cancellationToken).ConfigureAwait(false)
                ?? await ReadStoredAsync(i, position, filter, limit, cancellationToken).ConfigureAwait(false);
            if (page.Gone) return new FeedRead([], after, Gone: true);

            if (until?.Positions.GetValueOrDefault(id) is { } end && page.Next > end) page = page.EndAt(end, position);

            // Only now, because the read has brought the layout up to date.
            if (BarrierOf(i, cursor) is { } barrier && page.Next > barrier)
            {
                page = page.EndAt(barrier, position);
                (held ??= []).Add(i);
            }

            foreach (var read in page.Events)
            {
                cursor = cursor.With(id, read.Position);
                events.Add((cipher.Decrypt(read), cursor));
            }

            cursor = cursor.With(id, page.Next);
            more |= page.More;
        }

        more |= held?.Exists(i => !(BarrierOf(i, cursor) <= cursor.Positions.GetValueOrDefault(drivers[i].Id))) is true;
        more |= !router.Map.Feeds.SequenceEqual(map.Feeds);
        return new FeedRead(events, cursor, Gone: false, more) { IsLast = until is not null && HasReached(map, cursor, until) };
    }

    internal async Task<bool> WaitAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        var changed = router.Changed;
        var map = router.Map;
        after = LegacyCursors.Resolve(after, map.Founders);
        if (map.Feeds.Any(i => BarrierOf(i, after) is not null))
        {
            await Task.Delay(limit < HandoverPause ? limit : HandoverPause, TimeProvider.System, cancellationToken).ConfigureAwait(false);
            return true;
        }

        var tails = map.Feeds.Select(
            i => Tails[i].WaitAsync(after.Positions.GetValueOrDefault(drivers[i].Id), filter, limit, cancellationToken));

        // A database can be added meanwhile.
        var first = await Task.WhenAny(databases.Count > 1 ? tails.Append(changed) : tails).ConfigureAwait(false);
        return first == changed || await ((Task<bool>)first).ConfigureAwait(false);
    }

    /// <summary>Returns a map with all databases of a cursor, or null if the cursor is that of another store.</summary>
    internal async ValueTask<SlotMap?> FindMapAsync(FeedCursor cursor, CancellationToken cancellationToken)
    {
        var map = router.Map;

        // Another silo can have issued the cursor after a database was added.
        if (NamesStranger(map, cursor)) map = await RequireLayoutsAsync(map, cancellationToken).ConfigureAwait(false);
        if (NamesStranger(map, cursor)) return null;
        SlotRouter.RequireMembers(map);
        return map;
    }

    /// <summary>Returns a cursor with the position that each database answers, raised to keep the events of moved keys in order.</summary>
    internal async Task<FeedCursor> CursorAsync(Func<IRecordDatabase, Task<FeedPosition>> query)
    {
        var (cursor, map) = await AskAllAsync(query).ConfigureAwait(false);
        return Handovers.Raise(cursor, map.Layouts);
    }

    /// <summary>Returns the end of each database's feed. No event can still be added before it.</summary>
    internal async Task<FeedCursor> EndsAsync(CancellationToken cancellationToken)
    {
        var (cursor, _) = await AskAllAsync(database => database.FeedEndAsync(cancellationToken)).ConfigureAwait(false);
        return cursor;
    }

    /// <summary>Returns the position before the oldest event of a database.</summary>
    internal async Task<FeedPosition> OldestAsync(int i, CancellationToken cancellationToken)
        => OrOrigin(await queries[i].AskAsync(() => databases[i].FeedStartAsync(Oldest, cancellationToken)).ConfigureAwait(false));

    internal void ForgetRecentEvents()
    {
        foreach (var tail in Tails) tail.Forget();
    }

    private async Task<(FeedCursor Cursor, SlotMap Map)> AskAllAsync(Func<IRecordDatabase, Task<FeedPosition>> query)
    {
        while (true)
        {
            var map = router.Map;
            SlotRouter.RequireMembers(map);
            var asked = map.Feeds.Select(i => queries[i].AskAsync(() => query(databases[i])));
            var positions = await Task.WhenAll(asked).ConfigureAwait(false);
            var now = router.Map;
            if (!now.MemberIds.SequenceEqual(map.MemberIds) || !now.Feeds.SequenceEqual(map.Feeds)) continue;

            var named = map.Feeds.Select(i => drivers[i].Id).Zip(positions, KeyValuePair.Create).Concat(now.Roster?.Removed ?? []);
            var cursor = named.Aggregate(FeedCursor.Start, (all, one) => all.With(one.Key, OrOrigin(one.Value)));
            return (cursor, now);
        }
    }

    private Task<FeedPage> ReadStoredAsync(int i, FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        if (!BacklogPages.Serves(filter) || Tails[i].Backlog is not { } backlog) return AskAsync(filter, limit, cancellationToken);
        return backlog.ReadAsync(after, filter, limit, (all, size) => AskAsync(all, size, CancellationToken.None))
            .WaitAsync(cancellationToken);

        Task<FeedPage> AskAsync(FeedFilter selected, int size, CancellationToken cancel)
            => queries[i].AskAsync(() => databases[i].ReadFeedAsync(after, selected, size, cancel));
    }

    // The end can name a database that this silo has not read, because it does not know of its first move yet.
    private static bool HasReached(SlotMap map, FeedCursor cursor, FeedCursor end) => end.Positions
        .Where(one => map.Roster?.Removed.ContainsKey(one.Key) is not true)
        .All(one => cursor.Positions.GetValueOrDefault(one.Key) >= one.Value);

    private static FeedPosition OrOrigin(FeedPosition position) => position == default ? FeedPosition.Origin : position;

    private FeedPosition? BarrierOf(int database, FeedCursor cursor)
        => Handovers.BarrierOf(drivers[database].Member.Server?.Host.Layout, cursor);

    private bool NamesStranger(SlotMap map, FeedCursor cursor)
    {
        var members = map.Roster?.Members.Concat(map.Roster.Removed.Keys) ?? map.Members.Select(i => drivers[i].Id);
        return cursor.Positions.Keys.Except(members).Any();
    }

    // A failure must not look like a foreign cursor, which would stop a subscription.
    private async Task<SlotMap> RequireLayoutsAsync(SlotMap map, CancellationToken cancellationToken)
    {
        var members = map.Feeds.Select(i => drivers[i].Member).Where(member => member.Server is not null);
        await Task.WhenAll(members.Select(member => member.RefreshAsync(cancellationToken))).ConfigureAwait(false);
        return router.Map;
    }

    /// <summary>Names every database, so that no later read takes a missing one for one that was added.</summary>
    private async ValueTask<FeedCursor> CompleteAsync(SlotMap map, Roster roster, FeedCursor cursor, CancellationToken cancellationToken)
    {
        var isStart = cursor.Positions.IsEmpty;
        foreach (var id in roster.Members.Concat(roster.Removed.Keys).Except(cursor.Positions.Keys))
        {
            var wasAddedSince = map.Unused.Contains(id) || (!isStart && !roster.Founders.Contains(id));
            var oldest = wasAddedSince ? FeedPosition.Origin : await OldestOfAsync(id).ConfigureAwait(false);
            cursor = cursor.With(id, OrOrigin(oldest));
        }

        return cursor;

        Task<FeedPosition> OldestOfAsync(string id)
        {
            if (roster.Removed.TryGetValue(id, out var last)) return Task.FromResult(last);
            return OldestAsync(map.Members.First(member => drivers[member].Id == id), cancellationToken);
        }
    }
}
