using Actors.Storage;
using Actors.Storage.Queries;

namespace Actors.Testing.Storage;

/// <summary>Forwards all calls to another database. Derive from it to change some of them.</summary>
internal abstract class DatabaseDecorator(IRecordDatabase inner) : IRecordDatabase, IStoreDriver
{
    private readonly IStoreDriver _driver = IStoreDriver.Of(inner);

    /// <summary>The wrapped database.</summary>
    protected IRecordDatabase Inner { get; } = inner;

    /// <summary>Whether it may override <see cref="ScanDueAsync"/>, which every sweep must then pass.</summary>
    private protected virtual bool MayChangeScans => true;

    public int Lanes => Inner.Lanes;

    /// <inheritdoc/>
    public bool KeepsEventMetadata => Inner.KeepsEventMetadata;

    public string Id => _driver.Id;

    IStartIndex? IStoreDriver.Starts => _driver.Starts;

    IEntryIndex IStoreDriver.Entries => _driver.Entries;

    IQueueScanner IStoreDriver.Queue => _driver.Queue;

    IDatabaseEraser IStoreDriver.Eraser => _driver.Eraser;

    IEventSearch IStoreDriver.Events => _driver.Events;

    IStoreMember IStoreDriver.Member => _driver.Member;

    public virtual Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
        => _driver.MigrateAsync(slots, cancellationToken);

    public virtual Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes) => Inner.CommitAsync(writes);

    public virtual Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => Inner.ReadAsync(keys, cancellationToken);

    public virtual Task<ReceiptSnapshot> ReadReceiptsAsync(
        RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
        => Inner.ReadReceiptsAsync(key, requestIds, cancellationToken);

    public virtual Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => Inner.ScanDueAsync(slots, limit, cancellationToken);

    Task<IReadOnlyList<DueRecord>> IStoreDriver.ScanAheadAsync(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => MayChangeScans ? ScanDueAsync(slots, limit, cancellationToken) : _driver.ScanAheadAsync(slots, ahead, limit, cancellationToken);

    public virtual Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => Inner.ListAsync(query, cancellationToken);

    public virtual Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken) => Inner.ListKindsAsync(prefix, cancellationToken);

    public virtual Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken) => Inner.CountAsync(query, cancellationToken);

    public virtual Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => Inner.CountByStatusAsync(query, cancellationToken);

    public virtual Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => Inner.ReadFeedAsync(after, filter, limit, cancellationToken);

    public virtual Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken) => Inner.FeedEndAsync(cancellationToken);

    public virtual Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken) => Inner.FeedStartAsync(start, cancellationToken);

    public virtual Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken) => Inner.PurgeAsync(eventRetention, cancellationToken);

    public virtual Task PingAsync(CancellationToken cancellationToken) => Inner.PingAsync(cancellationToken);

    public async ValueTask DisposeAsync()
    {
        await DisposeInnerAsync().ConfigureAwait(false);
        GC.SuppressFinalize(this);
    }

    /// <summary>Called when this database is disposed. Default: disposes the wrapped one too.</summary>
    protected virtual ValueTask DisposeInnerAsync() => Inner.DisposeAsync();
}

/// <summary>Access to a database that stays open when a host that uses it is disposed. That host can then no longer write to it.</summary>
internal sealed class KeptDatabase(IRecordDatabase inner) : DatabaseDecorator(inner)
{
    private volatile bool _closed;

    private protected override bool MayChangeScans => false;

    public override Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        => _closed ? throw new ObjectDisposedException(nameof(KeptDatabase)) : Inner.CommitAsync(writes);

    protected override ValueTask DisposeInnerAsync()
    {
        _closed = true;
        return ValueTask.CompletedTask;
    }
}
