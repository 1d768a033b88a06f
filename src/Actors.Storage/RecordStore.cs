using Actors.Storage.Queries;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Storage;

/// <summary>The record store over one or more databases. A new store divides the slots evenly among them, in the given order.</summary>
internal sealed class RecordStore : IAsyncDisposable
{
    private readonly IReadOnlyList<IRecordDatabase> _databases;
    private readonly IReadOnlyList<IStoreDriver> _drivers;
    private readonly SlotRouter _router;
    private readonly IReadOnlyList<CommitQueue> _commits;
    private readonly IReadOnlyList<ReadLane> _readers;
    private readonly IReadOnlyList<QueryRoom> _queries;
    private readonly IReadOnlyList<QueryRoom> _receipts;
    private readonly StoreFeed _feed;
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
        _drivers = [.. databases.Select(IStoreDriver.Of)];
        BusyRetryMax = options.BusyRetryMax;
        WaitingCommandsMax = options.WaitingCommandsMax;
        Logger = logger ??= NullLogger<RecordStore>.Instance;
        _router = new SlotRouter(_drivers, logger);
        _readers = [.. databases.Select(database => new ReadLane(database, options.WaitingReadsMax))];
        _queries = [.. databases.Select(_ => new QueryRoom(options.QueriesMax))];

        // Apart from the others, so that a flood of repeats does not stop the feed.
        _receipts = [.. databases.Select(_ => new QueryRoom(options.QueriesMax))];
        _cipher = new SecretCipher(options.SecretKeys, logger);
        _feed = new StoreFeed(databases, _drivers, _queries, _router, _cipher, time);
        History = new StoreHistory(_drivers, _queries, _feed, _cipher, time);
        _members = new StoreMembers(_drivers, _router, new ClearTextGuard(_cipher, options.IsProduction, logger), options, time, logger);
        _commits = [.. databases.Select(NewQueue)];
        Growth = new StoreGrowth(_drivers, _router, logger);
        BadRecords = new BadRecords(ReadEncryptedAsync, SendAsync, EpochOf, _cipher, logger);

        CommitQueue NewQueue(IRecordDatabase database, int index)
            => new(database, options, time, logger) { OnAnswered = writes => OnAnswered(index, writes), OnMoved = CommitLaterAsync };
    }

    /// <summary>How long to retry a write that is <see cref="WriteResult.Busy"/>.</summary>
    public TimeSpan BusyRetryMax { get; }

    public int WaitingCommandsMax { get; }

    public int Databases => _databases.Count;

    internal ILogger Logger { get; }

    /// <summary>Whether another single node does the background work of this store. Requests are served all the same.</summary>
    internal bool StandsBy
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    internal SlotMap Map => _router.Map;

    internal StoreGrowth Growth { get; }

    internal BadRecords BadRecords { get; }

    internal HighWaterMarks Marks => _members.Marks;

    /// <summary>Identifies the store, if several silos can use it; otherwise null. Known after <see cref="MigrateAsync"/>.</summary>
    internal string? SharedIds => FirstMember.Server is not null ? string.Join(',', Map.Founders) : null;

    internal IStoreMember FirstMember => _drivers[0].Member;

    internal StoreEntries Entries
        => field ??= new([.. _queries.Select((room, i) => new IndexedDatabase(_databases[i], _drivers[i], room, _cipher))], _router);

    internal IStartIndex? Starts
        => Members.All(database => database.Starts is not null) ? new StoreStartIndex(_drivers, _queries, _router, _cipher) : null;

    internal StoreQueue Queue => field ??= new StoreQueue(_drivers, _router);

    private IEnumerable<IStoreDriver> Members => Map.Members.Select(database => _drivers[database]);

    /// <summary>
    /// Checks that the databases are one store, and creates or updates their schemas. Call this once, before anything else. If one of
    /// several is down, its records are unavailable until it answers.
    /// </summary>
    public Task MigrateAsync(CancellationToken cancellationToken) => _members.OpenAsync(cancellationToken);

    internal StoreHistory History { get; }

    internal StoreEraser Eraser => new([.. Members], _cipher, _feed.ForgetRecentEvents);

    internal long EpochOf(RecordKey key) => _members.EpochOf(key);

    internal TimeSpan HoldLeft(long epoch) => _members.Recovery.HoldLeft(epoch);

    internal Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken) => _members.DescribeAsync(cancellationToken);

    /// <summary>
    /// Recovers all databases after a restore, and returns the new epoch. Without <see cref="MigrateAsync"/> before it, it also works if
    /// the clock is behind the data.
    /// </summary>
    /// <param name="hold">How long grants are held; null for <see cref="RecordStoreOptions.RestoreHold"/> of the silos.</param>
    /// <param name="above">A number above all that were ever issued; null to use the clock.</param>
    /// <param name="cancellationToken">Cancels the recovery. Silos complete one that has begun.</param>
    internal Task<long> RecoverAsync(TimeSpan? hold, long? above, CancellationToken cancellationToken)
        => _members.RecoverAsync(hold, above, cancellationToken);

    /// <summary>
    /// Commits the write in the next batch. Continuations without a scheduler run before the batch's other callers, so they must not block.
    /// </summary>
    /// <exception cref="ArgumentException">The write exceeds a limit, or has a secret that needs a key. Nothing was sent.</exception>
    /// <exception cref="WriteFailedException">The database refused this write with an error. Nothing of it was written.</exception>
    /// <exception cref="CommitUnknownException">The outcome of the write is unknown.</exception>
    public Task<WriteResult> CommitAsync(RecordWrite write)
    {
        ArgumentNullException.ThrowIfNull(write);
        WriteRules.Check(write);
        var hasSecret = SecretCipher.HasSecret(write);
        write = _cipher.Encrypt(ReceiptMarks.Add(write));
        return hasSecret ? CommitSecretAsync(write) : SendAsync(write);
    }

    public async Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
    {
        var read = await ReadEncryptedAsync(key, cancellationToken).ConfigureAwait(false);
        return read.Record is { } record ? read with { Record = _cipher.Decrypt(record) } : read;
    }

    /// <summary>Like <see cref="ReadAsync"/>, for a caller that has read the record before and needs only its version.</summary>
    internal Task<VersionSnapshot> ReadVersionAsync(RecordKey key, CancellationToken cancellationToken)
        => _router.AskOwnerAsync(key, database => _readers[database].ReadVersionAsync(key, cancellationToken), cancellationToken);

    /// <summary>Reads a receipt, and the version of the record at the same moment.</summary>
    public Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => ReadReceiptsAsync(key, [requestId], cancellationToken);

    /// <summary>Reads the receipts of several requests in one round trip.</summary>
    internal async Task<ReceiptSnapshot> ReadReceiptsAsync(
        RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
    {
        var read = await _router.AskOwnerAsync(key, AskAsync, cancellationToken).ConfigureAwait(false);
        return read with { Receipts = [.. read.Receipts.Select(receipt => ReceiptMarks.Remove(key, _cipher.Decrypt(key, receipt)))] };

        Task<ReceiptSnapshot> AskAsync(int i)
            => _receipts[i].AskAsync(() => _databases[i].ReadReceiptsAsync(key, requestIds, cancellationToken));
    }

    /// <summary>Returns one task for each database, so that one that is down does not delay the due records of the others.</summary>
    public IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
        => ScanAhead(slots, TimeSpan.Zero, limit, cancellationToken);

    /// <inheritdoc cref="IStoreDriver.ScanAheadAsync"/>
    internal IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanAhead(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
    {
        var scans = new List<Task<IReadOnlyList<DueRecord>>>();
        var map = _router.Map;

        // A slot that is on its way would otherwise have no database here until a request asks for it.
        if (!map.IsWhole) _router.RefreshSoon();
        foreach (var (database, held) in map.Shares)
        {
            if (held.Narrow(slots) is not { IsEmpty: false } own) continue;
            scans.Add(_drivers[database].ScanAheadAsync(own, ahead, limit, cancellationToken));
        }

        return scans;
    }

    /// <summary>Returns one page of committed records over all databases, in byte order of kind and key.</summary>
    public async Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => (await PageAsync(query, cancellationToken).ConfigureAwait(false)).Records;

    internal async Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        QueryRules.Check(query);
        if (!QueryRules.CanMatch(query)) return new RecordPage([], HasMore: false);
        var reading = query.NeedsKinds ? PageByKindAsync(query, cancellationToken) : PageOfAllAsync(query, cancellationToken);
        var page = await reading.ConfigureAwait(false);
        return page with { Records = [.. page.Records.Select(Decrypt)] };

        StoredRecord Decrypt(StoredRecord record) => query.EmptiesUndecryptable ? _cipher.DecryptOrEmpty(record) : _cipher.Decrypt(record);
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

        var counts = await AskAllAsync(query, (database, part) => database.CountAsync(part, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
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

        var counts = await AskAllAsync(query, (database, part) => database.CountByStatusAsync(part, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return [.. counts.SelectMany(some => some).GroupBy(one => (one.Kind, one.Status)).Select(same => new StatusCount(same.Key.Kind, same.Key.Status, same.Sum(one => one.Count)))];
    }

    /// <summary>Reads the events after a cursor over all databases. The events of each database are in its commit order.</summary>
    public async Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(after);
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        QueryRules.Check(filter);
        return await _feed.ReadAsync(after, filter, limit, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until there may be events after this cursor. Returns false if there were none in time.</summary>
    public Task<bool> WaitForEventsAsync(FeedCursor after, TimeSpan limit, CancellationToken cancellationToken)
        => WaitForMatchAsync(after, new FeedFilter(), limit, cancellationToken);

    internal Task<bool> WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
        => _feed.WaitAsync(after, filter, limit, cancellationToken);

    /// <summary>All events that are committed later come after this cursor. Recent ones may come after it too.</summary>
    public Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken)
        => _feed.CursorAsync(database => database.FeedEndAsync(cancellationToken));

    public Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => _feed.CursorAsync(database => database.FeedStartAsync(start, cancellationToken));

    public Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
    {
        return Task.WhenAll(Map.Members.Select(PurgeOneAsync));

        async Task PurgeOneAsync(int database)
        {
            await _databases[database].PurgeAsync(eventRetention, cancellationToken).ConfigureAwait(false);
            await _members.Leases.PurgeAsync(_drivers[database].Member, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Succeeds if one database responds. No process can serve the others, so refusing all work would not help.</summary>
    public async Task PingAsync(CancellationToken cancellationToken)
    {
        var pings = Map.Members.Select(i => _databases[i].PingAsync(cancellationToken)).ToArray();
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
        await Marks.StopAsync().ConfigureAwait(false);
        foreach (var reader in _readers) await reader.DisposeAsync().ConfigureAwait(false);
        foreach (var database in _databases) await database.DisposeAsync().ConfigureAwait(false);
    }

    private Task<RecordSnapshot> ReadEncryptedAsync(RecordKey key, CancellationToken cancellationToken)
        => _router.AskOwnerAsync(key, database => _readers[database].ReadAsync(key, cancellationToken), cancellationToken);

    private async Task<RecordPage> PageOfAllAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var part = query.SharedBy(Map.Shares.Length);
        var lists = await AskAllAsync(part, (database, share) => database.ListAsync(share, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        return RecordPage.Merge([.. lists.Select(list => RecordPage.Take(list, part))], RecordOrder.ByKey, query);
    }

    private async Task<RecordPage> PageByKindAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var records = new List<StoredRecord>();
        var rest = query;
        foreach (var kind in await ListKindsAsync(query, cancellationToken).ConfigureAwait(false))
        {
            var page = await PageOfAllAsync(rest.In(kind), cancellationToken).ConfigureAwait(false);
            records.AddRange(page.Records);
            if (page.HasMore) return new RecordPage(records, HasMore: true);
            rest = rest with { Limit = rest.Limit - page.Records.Count, BytesMax = rest.BytesMax - page.Records.Sum(RecordPage.BytesOf) };
        }

        return new RecordPage(records, HasMore: false);
    }

    private async Task<IEnumerable<string>> ListKindsAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        var kinds = await _router.AskSharesAsync(AskAsync, cancellationToken).ConfigureAwait(false);
        return kinds.SelectMany(some => some).Distinct().Order(StringComparer.Ordinal).Where(query.Reaches);

        // Kinds of other databases do no harm, but the last record of a kind can have left.
        async Task<IReadOnlyList<string>> AskAsync(SlotMap map, int i, UnitSet held)
        {
            var some = await _queries[i].AskAsync(() => _databases[i].ListKindsAsync(query.Kind, cancellationToken)).ConfigureAwait(false);
            return Map.HasOwnersOf(map) ? some : throw new LayoutChangedException();
        }
    }

    private Task<T[]> AskAllAsync<T>(
        RecordQuery query, Func<IRecordDatabase, RecordQuery, Task<T>> ask, CancellationToken cancellationToken)
    {
        if (query.Beside is not { } lost) return _router.AskSharesAsync((_, i, held) => AskAsync(i, held), cancellationToken);
        var shares = Map.Shares.Where(share => !lost.Contains(_drivers[share.Database].Id));
        return Task.WhenAll(shares.Select(share => AskAsync(share.Database, HasGiven(share.Database) ? null : share.Held)));

        // It no longer holds the slots that would return to it.
        bool HasGiven(int i) => _drivers[i].Member.Server?.Host.Layout?.Move?.Stage == MoveStage.Given;

        Task<T> AskAsync(int i, UnitSet? held) => _queries[i].AskAsync(() => ask(_databases[i], query with { Share = held }));
    }

    private void OnAnswered(int database, RecordWrite[] writes)
    {
        _feed.Tails[database].OnCommitted(writes);
        Marks.NoteCommit(database);
    }

    private Task<WriteResult> SendAsync(RecordWrite write)
    {
        if (_members.Leases.IsLong(write.LongestLease)) return CommitLongLeaseAsync(write);
        var database = _router.Map.WriterOf(write.Key);
        return database == SlotMap.None ? CommitLaterAsync(write) : _commits[database].CommitAsync(write);
    }

    private async Task<WriteResult> CommitSecretAsync(RecordWrite write)
    {
        var database = await _router.FindWriterAsync(write.Key).ConfigureAwait(false);
        await _members.Secrets.AdmitAsync(_drivers[database].Member, write.Key).ConfigureAwait(false);
        return await SendAsync(write).ConfigureAwait(false);
    }

    private async Task<WriteResult> CommitLongLeaseAsync(RecordWrite write)
    {
        var database = await _router.FindWriterAsync(write.Key).ConfigureAwait(false);
        try
        {
            await _members.Leases.NoteAsync(_drivers[database].Member, write.LongestLease).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // This type says that nothing of the write was sent.
            throw new StoreOverloadedException($"The length of a lease could not be recorded. {exception.Message}");
        }

        return await _commits[database].CommitAsync(write).ConfigureAwait(false);
    }

    /// <summary>Commits a write of which nothing was written, when its slot has a database that accepts it.</summary>
    private async Task<WriteResult> CommitLaterAsync(RecordWrite write)
    {
        var database = await _router.FindWriterAsync(write.Key).ConfigureAwait(false);
        return await _commits[database].CommitAsync(write).ConfigureAwait(false);
    }
}
