using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>
/// Serves the runtime from the host's <see cref="IRecordStore"/>. If that is a user's, epochs and layouts come from ours, which it wraps.
/// Unlike a store it is not disposable: the container would close it with whichever of its services was created last.
/// </summary>
internal sealed class RegisteredStore(IRecordStore store, RecordStore wrapped) : IStoreServices
{
    private readonly IStoreServices _ours = store as RecordStore ?? wrapped;

    public IStartIndex? Starts => store is RecordStore ? _ours.Starts : null;

    public StoreEntries? Entries => store is RecordStore ? _ours.Entries : null;

    public StoreEraser? Eraser => store is RecordStore ? _ours.Eraser : null;

    public StoreGrowth Growth => _ours.Growth;

    public TimeSpan BusyRetryMax => store.BusyRetryMax;

    public int WaitingCommandsMax => store.WaitingCommandsMax;

    public Task<WriteResult> CommitAsync(RecordWrite write) => store.CommitAsync(write);

    public Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken) => store.ReadAsync(key, cancellationToken);

    public Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => store.ReadReceiptAsync(key, requestId, cancellationToken);

    public IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
        => store.ScanDue(slots, limit, cancellationToken);

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken) => store.CountAsync(query, cancellationToken);

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => store.CountByStatusAsync(query, cancellationToken);

    public Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => store.ReadFeedAsync(after, filter, limit, cancellationToken);

    public Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken) => store.FeedEndAsync(cancellationToken);

    public Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => store.FeedStartAsync(start, cancellationToken);

    public Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => store.PurgeAsync(eventRetention, cancellationToken);

    public Task PingAsync(CancellationToken cancellationToken) => store.PingAsync(cancellationToken);

    public async Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken) => store is RecordStore
        ? await _ours.PageAsync(query, cancellationToken).ConfigureAwait(false)
        : RecordPage.Take(await store.ListAsync(query with { BytesMax = null }, cancellationToken).ConfigureAwait(false), query);

    public Task<bool> WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken)
        => store is RecordStore
            ? _ours.WaitForMatchAsync(after, filter, limit, cancellationToken)
            : store.WaitForEventsAsync(after, limit, cancellationToken);

    public long EpochOf(RecordKey key) => _ours.EpochOf(key);

    public TimeSpan HoldLeft(long epoch) => _ours.HoldLeft(epoch);

    public Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken) => _ours.DescribeAsync(cancellationToken);
}
