using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>The runtime's view of a part of the host's <see cref="RecordStore"/>, which documents the members that it has too.</summary>
internal abstract class StoreService(RecordStore store)
{
    /// <summary>Whether nothing may act by itself in this process.</summary>
    internal bool IsPaused => AwaitsResume || StandsBy;

    /// <inheritdoc cref="RecordStore.StandsBy"/>
    internal bool StandsBy => Store.StandsBy;

    /// <summary>Whether the whole store is paused until an operator resumes it.</summary>
    internal bool AwaitsResume => Store.HoldLeft(epoch: 0) == StoreRecovery.Endless;

    internal BadRecords BadRecords => Store.BadRecords;

    protected RecordStore Store => store;
}

/// <summary>Reads and writes single records. Simulations override its members.</summary>
internal class StoreRecords(RecordStore store) : StoreService(store)
{
    internal TimeSpan BusyRetryMax => Store.BusyRetryMax;

    internal int WaitingCommandsMax => Store.WaitingCommandsMax;

    /// <summary>Returns the epoch of a record's database. Take it after the record was read, and set it in the record's writes.</summary>
    internal virtual long EpochOf(RecordKey key) => Store.EpochOf(key);

    /// <summary>Returns the position of the database that has a key now; <see cref="SlotMap.None"/> while its slot moves.</summary>
    internal virtual int DatabaseOf(RecordKey key) => Store.Map.ReaderOf(key);

    /// <summary>Returns zero if leases may be granted in this epoch, and otherwise an estimate of how long they may not.</summary>
    internal TimeSpan HoldLeft(long epoch) => StoreRecovery.Estimate(Store.HoldLeft(epoch));

    internal virtual Task<WriteResult> CommitAsync(RecordWrite write) => Store.CommitAsync(write);

    internal virtual Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken)
        => Store.ReadAsync(key, cancellationToken);

    internal virtual Task<VersionSnapshot> ReadVersionAsync(RecordKey key, CancellationToken cancellationToken)
        => Store.ReadVersionAsync(key, cancellationToken);

    internal Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken)
        => ReadReceiptsAsync(key, [requestId], cancellationToken);

    internal virtual Task<ReceiptSnapshot> ReadReceiptsAsync(
        RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken)
        => Store.ReadReceiptsAsync(key, requestIds, cancellationToken);
}

/// <summary>Finds records.</summary>
internal sealed class StoreListings(RecordStore store) : StoreService(store)
{
    // Enough keys to meet every database that holds slots.
    private const int ClockKeysMax = 16_384;

    internal bool HasSeveralDatabases => Store.Map.Members.Length > 1;

    /// <summary>Null unless every database has this index.</summary>
    internal IStartIndex? Starts => Store.Starts;

    internal StoreEntries Entries => Store.Entries;

    internal StoreQueue Queue => Store.Queue;

    internal IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken)
        => Store.ScanDue(slots, limit, cancellationToken);

    /// <inheritdoc cref="IStoreDriver.ScanAheadAsync"/>
    internal IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanAhead(
        SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => Store.ScanAhead(slots, ahead, limit, cancellationToken);

    /// <summary>Returns the time of the database whose clock is furthest behind. So every later write has a later time.</summary>
    internal async Task<DateTimeOffset> ReadClockAsync(CancellationToken cancellationToken)
    {
        // Every read has its database's time, also that of a record which does not exist.
        var map = Store.Map;
        var keys = Enumerable.Range(0, ClockKeysMax).Select(number => RecordKey.Create("clock", $"{number}"))
            .Where(key => map.ReaderOf(key) != SlotMap.None)
            .DistinctBy(map.ReaderOf)
            .Take(map.Members.Length)
            .DefaultIfEmpty(RecordKey.Create("clock", "0"));
        var reads = await Task.WhenAll(keys.Select(key => Store.ReadAsync(key, cancellationToken))).ConfigureAwait(false);
        return reads.Min(read => read.Now);
    }

    /// <summary>Lists records, and says whether more may follow: <see cref="RecordQuery.BytesMax"/> can end a page early.</summary>
    internal Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken) => Store.PageAsync(query, cancellationToken);

    internal Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken) => Store.CountAsync(query, cancellationToken);

    internal Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken)
        => Store.CountByStatusAsync(query, cancellationToken);
}

/// <summary>Reads events.</summary>
internal sealed class StoreEvents(RecordStore store) : StoreService(store)
{
    internal StoreHistory History => Store.History;

    internal Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        => Store.ReadFeedAsync(after, filter, limit, cancellationToken);

    /// <summary>As <see cref="RecordStore.WaitForEventsAsync"/>, but events that the filter leaves out need not end the wait.</summary>
    internal Task<bool> WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellation)
        => Store.WaitForMatchAsync(after, filter, limit, cancellation);

    internal Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken) => Store.FeedEndAsync(cancellationToken);

    internal Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken)
        => Store.FeedStartAsync(start, cancellationToken);
}

/// <summary>Maintains the databases.</summary>
internal sealed class StoreAdministration(RecordStore store) : StoreService(store)
{
    internal StoreGrowth Growth => Store.Growth;

    internal StorePause Pause => new(Store);

    internal StoreEraser Eraser => Store.Eraser;

    /// <summary>Asks every database for its state. One that fails or is slow is reported, and does not fail the call.</summary>
    internal Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken) => Store.DescribeAsync(cancellationToken);

    internal Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken)
        => Store.PurgeAsync(eventRetention, cancellationToken);

    internal Task PingAsync(CancellationToken cancellationToken) => Store.PingAsync(cancellationToken);
}
