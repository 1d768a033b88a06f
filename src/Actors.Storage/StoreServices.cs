using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>The runtime's view of a part of the host's <see cref="IRecordStore"/>, which documents the members that it has too.</summary>
internal abstract class StoreService(IRecordStore store, RecordStore wrapped)
{
    /// <summary>Whether nothing may act by itself in this process.</summary>
    internal bool IsPaused => AwaitsResume || StandsBy;

    /// <inheritdoc cref="RecordStore.StandsBy"/>
    internal bool StandsBy => Ours.StandsBy;

    /// <summary>Whether the whole store is paused until an operator resumes it.</summary>
    internal bool AwaitsResume => Ours.HoldLeft(epoch: 0) == StoreRecovery.Endless;

    protected IRecordStore Store => store;

    protected bool IsOurs => store is RecordStore;

    /// <summary>Has the epochs and layouts, also for a user's store that wraps it.</summary>
    protected RecordStore Ours { get; } = store as RecordStore ?? wrapped;
}

/// <summary>Reads and writes single records.</summary>
internal class StoreRecords(IRecordStore store, RecordStore wrapped) : StoreService(store, wrapped)
{
    private readonly WrapperWatch? _watch = (store != wrapped || wrapped.HasLimits) && WrapperProbe.CanBeRestored(wrapped.FirstMember)
        ? new WrapperWatch(store, wrapped)
        : null;

    private readonly ContextGuard _contexts = new(store.GetType(), wrapped.Logger);

    internal TimeSpan BusyRetryMax => Store.BusyRetryMax;

    internal int WaitingCommandsMax => Store.WaitingCommandsMax;

    /// <summary>Returns the epoch of a record's database. Take it after the record was read, and set it in the record's writes.</summary>
    internal virtual long EpochOf(RecordKey key) => IsOurs || Ours.IsInUse ? Ours.EpochOf(key) : 0;

    /// <summary>Returns zero if leases may be granted in this epoch, and otherwise an estimate of how long they may not.</summary>
    internal TimeSpan HoldLeft(long epoch) => StoreRecovery.Estimate(Ours.HoldLeft(epoch));

    internal Task<WriteResult> CommitAsync(RecordWrite write)
    {
        if (!Store.KeepsEventMetadata) _contexts.RefuseContext(write);
        return _watch?.CommitAsync(write) ?? Store.CommitAsync(write);
    }

    internal Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken) => Store.ReadAsync(key, cancellationToken);

    internal Task<VersionSnapshot> ReadVersionAsync(RecordKey key, CancellationToken cancellationToken)
    {
        return IsOurs ? Ours.ReadVersionAsync(key, cancellationToken) : ReadRowAsync();

        async Task<VersionSnapshot> ReadRowAsync() => VersionSnapshot.Of(await ReadAsync(key, cancellationToken).ConfigureAwait(false));
    }

    internal Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => Store.ReadReceiptAsync(key, requestId, cancellationToken);
}

/// <summary>Finds records.</summary>
internal sealed class StoreListings(IRecordStore store, RecordStore wrapped) : StoreService(store, wrapped)
{
    internal bool HasSeveralDatabases => Ours.Map.Members.Length > 1;

    /// <summary>Null unless every database has this index.</summary>
    internal IStartIndex? Starts => IsOurs ? Ours.Starts : null;

    /// <summary>Null for a user's own driver or store.</summary>
    internal StoreEntries? Entries => IsOurs ? Ours.Entries : null;

    /// <summary>False for a user's own driver or store, and while a database has no table of tags.</summary>
    internal bool CanScanEntries => Entries is { CanScan: true };

    internal IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
        => Store.ScanDue(slots, limit, cancellationToken);

    /// <inheritdoc cref="IStoreDriver.ScanAheadAsync"/>
    internal IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanAhead(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => IsOurs ? Ours.ScanAhead(slots, ahead, limit, cancellationToken) : ScanDue(slots, limit, cancellationToken);

    /// <summary>Lists records, and says whether more may follow: <see cref="RecordQuery.BytesMax"/> can end a page early.</summary>
    internal async Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken) => IsOurs
        ? await Ours.PageAsync(query, cancellationToken).ConfigureAwait(false)
        : RecordPage.Take(await Store.ListAsync(query with { BytesMax = null }, cancellationToken).ConfigureAwait(false), query);

    internal Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken) => Store.CountAsync(query, cancellationToken);

    internal Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => Store.CountByStatusAsync(query, cancellationToken);
}

/// <summary>Reads events.</summary>
internal sealed class StoreEvents(IRecordStore store, RecordStore wrapped) : StoreService(store, wrapped)
{
    internal Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => Store.ReadFeedAsync(after, filter, limit, cancellationToken);

    /// <summary>As <see cref="IRecordStore.WaitForEventsAsync"/>, but events that the filter leaves out need not end the wait.</summary>
    internal Task<bool> WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellation)
        => IsOurs ? Ours.WaitForMatchAsync(after, filter, limit, cancellation) : Store.WaitForEventsAsync(after, limit, cancellation);

    internal Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken) => Store.FeedEndAsync(cancellationToken);

    internal Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => Store.FeedStartAsync(start, cancellationToken);
}

/// <summary>Maintains the databases.</summary>
internal sealed class StoreAdministration(IRecordStore store, RecordStore wrapped) : StoreService(store, wrapped)
{
    internal StoreGrowth Growth => Ours.Growth;

    internal StorePause Pause => new(Ours);

    /// <summary>Null for a user's own driver or store.</summary>
    internal StoreEraser? Eraser => IsOurs ? Ours.Eraser : null;

    /// <summary>Asks every database for its state. One that fails or is slow is reported, and does not fail the call.</summary>
    internal Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken) => Ours.DescribeAsync(cancellationToken);

    internal Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => Store.PurgeAsync(eventRetention, cancellationToken);

    internal Task PingAsync(CancellationToken cancellationToken) => Store.PingAsync(cancellationToken);
}
