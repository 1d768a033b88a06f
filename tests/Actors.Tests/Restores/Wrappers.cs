using Actors.Storage;

namespace Actors.Tests.Restores;

/// <summary>A user's wrapper. It uses only what 0.2.0 has made public.</summary>
internal class DatabaseWrapper(IRecordDatabase inner) : IRecordDatabase
{
    public virtual int Lanes => inner.Lanes;

    public virtual string Id => inner.Id;

    public virtual Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken) => inner.MigrateAsync(slots, cancellationToken);

    public virtual Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes) => inner.CommitAsync(writes);

    public virtual Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => inner.ReadAsync(keys, cancellationToken);

    public virtual Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => inner.ReadReceiptAsync(key, requestId, cancellationToken);

    public virtual Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => inner.ScanDueAsync(slots, limit, cancellationToken);

    public virtual Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.ListAsync(query, cancellationToken);

    public virtual Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
        => inner.ListKindsAsync(prefix, cancellationToken);

    public virtual Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.CountAsync(query, cancellationToken);

    public virtual Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.CountByStatusAsync(query, cancellationToken);

    public virtual Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => inner.ReadFeedAsync(after, filter, limit, cancellationToken);

    public virtual Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken) => inner.FeedEndAsync(cancellationToken);

    public virtual Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => inner.FeedStartAsync(start, cancellationToken);

    public virtual Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => inner.PurgeAsync(eventRetention, cancellationToken);

    public virtual Task PingAsync(CancellationToken cancellationToken) => inner.PingAsync(cancellationToken);

    public ValueTask DisposeAsync() => inner.DisposeAsync();
}

/// <inheritdoc cref="DatabaseWrapper"/>
internal class StoreWrapper(IRecordStore inner) : IRecordStore
{
    public virtual TimeSpan BusyRetryMax => inner.BusyRetryMax;

    public virtual int WaitingCommandsMax => inner.WaitingCommandsMax;

    public virtual Task<WriteResult> CommitAsync(RecordWrite write) => inner.CommitAsync(write);

    public virtual Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
        => inner.ReadAsync(key, cancellationToken);

    public virtual Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => inner.ReadReceiptAsync(key, requestId, cancellationToken);

    public virtual IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
        => inner.ScanDue(slots, limit, cancellationToken);

    public virtual Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.ListAsync(query, cancellationToken);

    public virtual Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.CountAsync(query, cancellationToken);

    public virtual Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => inner.CountByStatusAsync(query, cancellationToken);

    public virtual Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => inner.ReadFeedAsync(after, filter, limit, cancellationToken);

    public virtual Task<bool> WaitForEventsAsync(FeedCursor after, TimeSpan limit, CancellationToken cancellationToken)
        => inner.WaitForEventsAsync(after, limit, cancellationToken);

    public virtual Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken) => inner.FeedEndAsync(cancellationToken);

    public virtual Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => inner.FeedStartAsync(start, cancellationToken);

    public virtual Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => inner.PurgeAsync(eventRetention, cancellationToken);

    public virtual Task PingAsync(CancellationToken cancellationToken) => inner.PingAsync(cancellationToken);
}
