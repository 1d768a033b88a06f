using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>
/// A user's database as a driver. If it wraps one of ours, it has that one's epoch and layout. Indexes and erasure would read rows past
/// the wrapper, which may have encoded them, so it has neither.
/// </summary>
internal sealed class ForeignDriver(IRecordDatabase database) : IStoreDriver
{
    private const string Remedy = "Let it wrap one database of Actors from its constructor on, and return its Id on each call.";

    public string Limits { get; private set; } = $"{database.GetType()} is not open.";

    public IStoreMember Member { get; } = WrapperProbe.FindBehind(database) ?? new PlainMember();

    public IStartIndex? Starts => null;

    public IEntryIndex Entries => throw new NotSupportedException(Limits);

    public IDatabaseEraser Eraser => throw new NotSupportedException(Limits);

    public int Lanes => database.Lanes;

    public string Id => database.Id;

    internal static IStoreDriver Of(IRecordDatabase database) => database as IStoreDriver ?? new ForeignDriver(database);

    public async Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
    {
        var probe = WrapperProbe.Begin();
        await database.MigrateAsync(slots, cancellationToken).ConfigureAwait(false);
        Limits = await probe.CheckAsync(database.GetType(), Member, write => database.CommitAsync([write]), Remedy).ConfigureAwait(false);
    }

    public Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes) => database.CommitAsync(writes);

    public Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        => database.ReadAsync(keys, cancellationToken);

    public Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => database.ReadReceiptAsync(key, requestId, cancellationToken);

    public Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        => database.ScanDueAsync(slots, limit, cancellationToken);

    public Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken)
        => database.ListAsync(query, cancellationToken);

    public Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken)
        => database.ListKindsAsync(prefix, cancellationToken);

    public Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken) => database.CountAsync(query, cancellationToken);

    public Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => database.CountByStatusAsync(query, cancellationToken);

    public Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => database.ReadFeedAsync(after, filter, limit, cancellationToken);

    public Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken) => database.FeedEndAsync(cancellationToken);

    public Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => database.FeedStartAsync(start, cancellationToken);

    public Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => database.PurgeAsync(eventRetention, cancellationToken);

    public Task PingAsync(CancellationToken cancellationToken) => database.PingAsync(cancellationToken);

    public ValueTask DisposeAsync() => database.DisposeAsync();
}
