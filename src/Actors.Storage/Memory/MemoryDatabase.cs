using Actors.Storage.Queries;

namespace Actors.Storage.Memory;

/// <summary>
/// Keeps records in memory. It behaves like the durable databases, except that everything is lost when the process ends. For tests, and
/// for nodes whose state may be lost.
/// </summary>
internal sealed class MemoryDatabase : IRecordDatabase, IStoreDriver
{
    private readonly SlewingTimeProvider _clock;
    private readonly string _id = Guid.NewGuid().ToString("N")[..8];
    private readonly Lock _gate = new();
    private readonly MemoryTables _tables = new();
    private readonly MemoryMember _member;
    private readonly MemoryEntryIndex _entries;

    /// <param name="time">The clock of the database.</param>
    public MemoryDatabase(TimeProvider time)
    {
        _clock = new SlewingTimeProvider(time);
        _member = new MemoryMember(_tables, _gate, _clock);
        _entries = new MemoryEntryIndex(_tables, _gate, _clock);
    }

    public int Lanes => 1;

    /// <inheritdoc/>
    public bool KeepsEventMetadata => true;

    public string Id => _id;

    IStartIndex IStoreDriver.Starts => new MemoryStartIndex(_tables, _gate);

    IEntryIndex IStoreDriver.Entries => _entries;

    IQueueScanner IStoreDriver.Queue => new MemoryQueueScanner(_tables.Queue, _gate, _clock);

    IDatabaseEraser IStoreDriver.Eraser => new MemoryEraser(_tables, _gate);

    IEventSearch IStoreDriver.Events => new MemoryEventSearch(_tables, _gate);

    IStoreMember IStoreDriver.Member => _member;

    public Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
    {
        ArgumentNullException.ThrowIfNull(writes);
        var results = new WriteResult[writes.Count];
        lock (_gate)
        {
            var now = _clock.GetUtcNow();
            for (var i = 0; i < results.Length; i++) results[i] = _tables.Commit(writes[i], _member.Epoch.Number, now);
        }

        return Task.FromResult<IReadOnlyList<WriteResult>>(results);
    }

    public Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(keys);
        lock (_gate)
        {
            var now = _clock.GetUtcNow();
            return Task.FromResult<IReadOnlyList<RecordSnapshot>>([.. keys.Select(key => _tables.Read(key, now))]);
        }
    }

    public Task<ReceiptSnapshot> ReadReceiptsAsync(RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_tables.ReadReceipts(key, requestIds, _clock.GetUtcNow()));
    }

    public Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => ((IStoreDriver)this).ScanAheadAsync(slots, TimeSpan.Zero, limit, cancellationToken);

    Task<IReadOnlyList<DueRecord>> IStoreDriver.ScanAheadAsync(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult<IReadOnlyList<DueRecord>>([.. _tables.Due(slots, _clock.GetUtcNow(), ahead).Take(limit)]);
    }

    public Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var order = Utf8KeyOrder.Instance;
        lock (_gate)
        {
            var records = _tables.Matching(query)
                .Where(record => query.After is not { } after || order.Compare(record.Key, after) > 0)
                .Where(record => query.Before is not { } before || order.Compare(record.Key, before) < 0)
                .OrderBy(record => record.Key, order);
            return Task.FromResult(RecordPage.Take(records, query).Records);
        }
    }

    public Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            return Task.FromResult<IReadOnlyList<string>>(
                [.. _tables.Matching(new RecordQuery { Kind = prefix, KindIsPrefix = true }).Select(record => record.Key.Kind).Distinct()]);
        }
    }

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        lock (_gate) return Task.FromResult(_tables.Matching(query).Take(query.CountMax ?? int.MaxValue).LongCount());
    }

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        lock (_gate)
        {
            return Task.FromResult<IReadOnlyList<StatusCount>>([.. _tables.Matching(query)
                .Where(record => record.Status.Length > 0)
                .Take(query.CountMax ?? int.MaxValue)
                .CountBy(record => (record.Key.Kind, record.Status))
                .Select(count => new StatusCount(count.Key.Kind, count.Key.Status, count.Value))]);
        }
    }

    public Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(filter);
        lock (_gate) return Task.FromResult(_tables.ReadFeed(after, filter, limit));
    }

    public Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_tables.FeedStart(start));
    }

    public Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_tables.FeedEnd);
    }

    public Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
    {
        lock (_gate) _tables.Purge(eventRetention, _clock.GetUtcNow());
        return Task.CompletedTask;
    }

    public Task PingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
