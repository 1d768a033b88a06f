using Actors.Storage.Queries;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Storage;

/// <summary>The record store over one or more databases. The slots are divided evenly among them, in the given order.</summary>
public sealed class RecordStore : IRecordStore, IAsyncDisposable
{
    private readonly IReadOnlyList<IRecordDatabase> _databases;
    private readonly IReadOnlyList<SlotRange> _ranges;
    private readonly IReadOnlyList<CommitQueue> _commits;
    private readonly IReadOnlyList<ReadLane> _readers;
    private readonly IReadOnlyList<QueryRoom> _queries;
    private readonly IReadOnlyList<FeedTail> _tails;
    private readonly SecretCipher _cipher;
    private readonly StoreMembers _members;

    /// <param name="databases">The databases.</param>
    /// <param name="options">The limits of the store.</param>
    /// <param name="time">The clock that measures commits.</param>
    /// <param name="logger">Logs failed commits. Default: none.</param>
    public RecordStore(IReadOnlyList<IRecordDatabase> databases, RecordStoreOptions options, TimeProvider time, ILogger<RecordStore>? logger = null)
    {
        ArgumentNullException.ThrowIfNull(databases);
        ArgumentNullException.ThrowIfNull(options);
        _databases = databases;
        BusyRetryMax = options.BusyRetryMax;
        WaitingCommandsMax = options.WaitingCommandsMax;
        _ranges = SlotRange.Split(databases.Count);
        _tails = [.. databases.Select(database => new FeedTail(database, time) { OnPurge = ForgetRecentEvents })];
        logger ??= NullLogger<RecordStore>.Instance;
        _commits = [.. databases.Zip(_tails, (database, tail) => new CommitQueue(database, options, time, logger) { OnAnswered = tail.OnCommitted })];
        _readers = [.. databases.Select(database => new ReadLane(database, options.WaitingReadsMax))];
        _queries = [.. databases.Select(_ => new QueryRoom(options.QueriesMax))];
        _cipher = new SecretCipher(options.SecretKeys, logger);
        _members = new StoreMembers(databases, options, time, logger);
    }

    public TimeSpan BusyRetryMax { get; }

    public int WaitingCommandsMax { get; }

    public int Databases => _databases.Count;

    /// <summary>The ids of the databases, if several silos can use them; otherwise null. Known after <see cref="MigrateAsync"/>.</summary>
    internal string? SharedIds
        => _databases[0].Member is { IsShared: true } ? string.Join(',', _databases.Select(database => database.Id)) : null;

    /// <inheritdoc cref="IStoreMember.CreatedAt"/>
    internal DateTimeOffset? CreatedAt => _databases.Max(database => database.Member?.CreatedAt);

    /// <summary>Names the first database as the subject of a sentence.</summary>
    internal string? Place => _databases[0].Member?.Place;

    IReadOnlyList<IndexedDatabase> IRecordStore.Indexed
        => field ??= [.. _databases.Zip(_queries, (database, room) => new IndexedDatabase(database, room, _cipher))];

    IStartIndex? IRecordStore.Starts
    {
        get
        {
            IStartIndex[] indexes = [.. _databases.Select(database => database.Starts).OfType<IStartIndex>()];
            return indexes.Length == _databases.Count ? new StoreStartIndex(indexes, _queries, IndexOf, _cipher) : null;
        }
    }

    /// <summary>
    /// Checks that the databases are one store, and creates or updates their schemas. Call this once, before anything else. If one of
    /// several is down, its records are unavailable until it answers.
    /// </summary>
    public Task MigrateAsync(CancellationToken cancellationToken) => _members.OpenAsync(cancellationToken);

    StoreEraser? IRecordStore.Eraser
        => _databases.All(database => database.Eraser is not null) ? new StoreEraser(_databases, _cipher, ForgetRecentEvents) : null;

    long IRecordStore.EpochOf(RecordKey key) => _members.EpochOf(IndexOf(key));

    TimeSpan IRecordStore.HoldLeft(long epoch) => _members.Recovery.HoldLeft(epoch);

    Task<StoreStatus> IRecordStore.DescribeAsync(CancellationToken cancellationToken) => _members.DescribeAsync(cancellationToken);

    /// <summary>
    /// Recovers all databases after a restore, and returns the new epoch. Without <see cref="MigrateAsync"/> before it, it also works if
    /// the clock is behind the data.
    /// </summary>
    /// <param name="hold">How long grants are held; null for <see cref="RecordStoreOptions.RestoreHold"/> of the silos.</param>
    /// <param name="above">A number above all that were ever issued; null to use the clock.</param>
    /// <param name="cancellationToken">Cancels the recovery. Silos complete one that has begun.</param>
    internal Task<long> RecoverAsync(TimeSpan? hold, long? above, CancellationToken cancellationToken)
        => _members.RecoverAsync(hold, above, cancellationToken);

    public Task<WriteResult> CommitAsync(RecordWrite write)
    {
        ArgumentNullException.ThrowIfNull(write);
        WriteRules.Check(write);
        return _commits[IndexOf(write.Key)].CommitAsync(_cipher.Encrypt(ReceiptMarks.Add(write)));
    }

    public async Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var read = await _readers[IndexOf(key)].ReadAsync(key, cancellationToken).ConfigureAwait(false);
        return read.Record is { } record ? read with { Record = _cipher.Decrypt(record) } : read;
    }

    public async Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
    {
        var database = IndexOf(key);
        var read = await _queries[database].AskAsync(() => _databases[database].ReadReceiptAsync(key, requestId, cancellationToken)).ConfigureAwait(false);
        return read.Receipt is { } receipt ? read with { Receipt = ReceiptMarks.Remove(key, _cipher.Decrypt(key, receipt)) } : read;
    }

    public IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
    {
        var scans = new List<Task<IReadOnlyList<DueRecord>>>();
        for (var i = 0; i < _databases.Count; i++)
        {
            if (_ranges[i].Intersect(slots) is { } range) scans.Add(_databases[i].ScanDueAsync(range, limit, cancellationToken));
        }

        return scans;
    }

    public async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => (await ((IRecordStore)this).PageAsync(query, cancellationToken).ConfigureAwait(false)).Records;

    async Task<RecordPage> IRecordStore.PageAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        QueryRules.Check(query);
        if (!QueryRules.CanMatch(query)) return new RecordPage([], HasMore: false);
        var reading = query.NeedsKinds ? PageByKindAsync(query, cancellationToken) : PageAsync(query, cancellationToken);
        var page = await reading.ConfigureAwait(false);
        return page with { Records = [.. page.Records.Select(_cipher.Decrypt)] };
    }

    public async Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        QueryRules.Check(query);
        if (!QueryRules.CanMatch(query)) return 0;
        query = query with { After = null, Before = null };
        if (query.NeedsKinds)
        {
            long count = 0;
            foreach (var kind in await ListKindsAsync(query, cancellationToken).ConfigureAwait(false))
            {
                count += await CountAsync(query.In(kind), cancellationToken).ConfigureAwait(false);
                if (count >= query.CountMax) break;
            }

            return count;
        }

        var counts = await AskAllAsync(database => database.CountAsync(query, cancellationToken)).ConfigureAwait(false);
        return counts.Sum();
    }

    public async Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        QueryRules.Check(query);
        if (!QueryRules.CanMatch(query)) return [];
        if (query.NeedsKinds)
        {
            var all = new List<StatusCount>();
            foreach (var kind in await ListKindsAsync(query with { After = null, Before = null }, cancellationToken).ConfigureAwait(false))
            {
                all.AddRange(await CountByStatusAsync(query.In(kind), cancellationToken).ConfigureAwait(false));
            }

            return all;
        }

        var counts = await AskAllAsync(database => database.CountByStatusAsync(query, cancellationToken)).ConfigureAwait(false);
        return [.. counts.SelectMany(some => some).GroupBy(one => (one.Kind, one.Status)).Select(same => new StatusCount(same.Key.Kind, same.Key.Status, same.Sum(one => one.Count)))];
    }

    public async Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        QueryRules.Check(filter);
        after = LegacyCursors.Resolve(after, _databases);
        if (after.Positions.Keys.Except(_databases.Select(database => database.Id)).Any()) return new FeedRead([], after, Gone: true);
        var events = new List<(StoredEvent, FeedCursor)>();
        var cursor = after;
        var more = false;
        for (var i = 0; i < _databases.Count; i++)
        {
            var (id, database) = (_databases[i].Id, _databases[i]);
            var position = after.Positions.GetValueOrDefault(id);
            var page = await _tails[i].TryReadAsync(position, filter, limit, cancellationToken).ConfigureAwait(false)
                ?? await _queries[i].AskAsync(() => database.ReadFeedAsync(position, filter, limit, cancellationToken)).ConfigureAwait(false);
            if (page.Gone) return new FeedRead([], after, Gone: true);
            foreach (var read in page.Events)
            {
                cursor = cursor.With(id, read.Position);
                events.Add((_cipher.Decrypt(read), cursor));
            }

            cursor = cursor.With(id, page.Next);
            more |= page.More;
        }

        return new FeedRead(events, cursor, Gone: false, more);
    }

    public Task<bool> WaitForEventsAsync(FeedCursor after, TimeSpan limit, CancellationToken cancellationToken)
        => ((IRecordStore)this).WaitForMatchAsync(after, new FeedFilter(), limit, cancellationToken);

    async Task<bool> IRecordStore.WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        after = LegacyCursors.Resolve(after, _databases);
        var tails = _tails.Select(
            (tail, i) => tail.WaitAsync(after.Positions.GetValueOrDefault(_databases[i].Id), filter, limit, cancellationToken));
        return await (await Task.WhenAny(tails).ConfigureAwait(false)).ConfigureAwait(false);
    }

    public Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken) => CursorAsync(database => database.FeedEndAsync(cancellationToken));

    public Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => CursorAsync(database => database.FeedStartAsync(start, cancellationToken));

    public Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => Task.WhenAll(_databases.Select(database => database.PurgeAsync(eventRetention, cancellationToken)));

    public async Task PingAsync(CancellationToken cancellationToken)
    {
        var pings = _databases.Select(database => database.PingAsync(cancellationToken)).ToArray();
        await foreach (var ping in Task.WhenEach(pings).ConfigureAwait(false))
        {
            if (ping.IsCompletedSuccessfully) return;
        }

        await Task.WhenAll(pings).ConfigureAwait(false);
    }

    /// <summary>Completes what is queued, then closes the databases.</summary>
    public async ValueTask DisposeAsync()
    {
        await _members.DisposeAsync().ConfigureAwait(false);
        foreach (var commits in _commits) await commits.DisposeAsync().ConfigureAwait(false);
        foreach (var reader in _readers) await reader.DisposeAsync().ConfigureAwait(false);
        foreach (var database in _databases) await database.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var part = query.SharedBy(_databases.Count);
        var lists = await AskAllAsync(database => database.ListAsync(part, cancellationToken)).ConfigureAwait(false);
        return RecordPage.Merge([.. lists.Select(list => RecordPage.Take(list, part))], RecordOrder.ByKey, query);
    }

    private async Task<RecordPage> PageByKindAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var records = new List<StoredRecord>();
        var rest = query;
        foreach (var kind in await ListKindsAsync(query, cancellationToken).ConfigureAwait(false))
        {
            var page = await PageAsync(rest.In(kind), cancellationToken).ConfigureAwait(false);
            records.AddRange(page.Records);
            if (page.HasMore) return new RecordPage(records, HasMore: true);
            rest = rest with { Limit = rest.Limit - page.Records.Count, BytesMax = rest.BytesMax - page.Records.Sum(RecordPage.BytesOf) };
        }

        return new RecordPage(records, HasMore: false);
    }

    private async Task<IEnumerable<string>> ListKindsAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var kinds = await AskAllAsync(database => database.ListKindsAsync(query.Kind, cancellationToken)).ConfigureAwait(false);
        return kinds.SelectMany(some => some).Distinct().Order(StringComparer.Ordinal).Where(query.Reaches);
    }

    private async Task<FeedCursor> CursorAsync(Func<IRecordDatabase, Task<FeedPosition>> query)
    {
        var positions = await AskAllAsync(query).ConfigureAwait(false);
        return positions.Zip(_databases).Aggregate(
            FeedCursor.Start, (cursor, found) => cursor.With(found.Second.Id, found.First == default ? FeedPosition.Origin : found.First));
    }

    private Task<T[]> AskAllAsync<T>(Func<IRecordDatabase, Task<T>> query)
        => Task.WhenAll(_databases.Select((database, i) => _queries[i].AskAsync(() => query(database))));

    private void ForgetRecentEvents()
    {
        foreach (var tail in _tails) tail.Forget();
    }

    private int IndexOf(RecordKey key)
    {
        if (_ranges.Count == 1) return 0;
        var slot = key.Slot;
        for (var i = 0; i < _ranges.Count; i++)
        {
            if (slot <= _ranges[i].Last) return i;
        }

        throw new ArgumentOutOfRangeException(nameof(key), slot, $"Slots are 0 to {Slots.Count - 1}.");
    }
}
