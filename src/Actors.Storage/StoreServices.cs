using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>A part of the store, as the runtime takes it. <see cref="IRecordStore"/> documents the members that it has too.</summary>
internal interface IStoreService;

/// <summary>Reads and writes single records.</summary>
internal interface IRecords : IStoreService
{
    TimeSpan BusyRetryMax { get; }

    int WaitingCommandsMax { get; }

    /// <summary>Returns the epoch of a record's database. Take it after the record was read, and set it in the record's writes.</summary>
    long EpochOf(RecordKey key);

    /// <summary>Returns zero if leases may be granted in this epoch, and otherwise an estimate of how long they may not.</summary>
    TimeSpan HoldLeft(long epoch);

    Task<WriteResult> CommitAsync(RecordWrite write);

    Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken);

    Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken);
}

/// <summary>Finds records.</summary>
internal interface IListings : IStoreService
{
    /// <summary>Null unless every database has this index.</summary>
    IStartIndex? Starts { get; }

    /// <summary>Null for a user's own driver or store.</summary>
    StoreEntries? Entries { get; }

    IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken);

    /// <summary>Lists records, and says whether more may follow: <see cref="RecordQuery.BytesMax"/> can end a page early.</summary>
    Task<RecordPage> PageAsync(RecordQuery query, CancellationToken cancellationToken);

    Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken);

    Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken);
}

/// <summary>Reads events.</summary>
internal interface IFeed : IStoreService
{
    Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken);

    /// <summary>As <see cref="IRecordStore.WaitForEventsAsync"/>, but events that the filter leaves out need not end the wait.</summary>
    Task<bool> WaitForMatchAsync(FeedCursor after, FeedFilter filter, TimeSpan limit, CancellationToken cancellationToken);

    Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken);

    Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken);
}

/// <summary>Maintains the databases.</summary>
internal interface IStoreAdministration : IStoreService
{
    StoreGrowth Growth { get; }

    /// <summary>Null for a user's own driver or store.</summary>
    StoreEraser? Eraser { get; }

    /// <summary>Asks every database for its state. One that fails or is slow is reported, and does not fail the call.</summary>
    Task<StoreStatus> DescribeAsync(CancellationToken cancellationToken);

    Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken);

    Task PingAsync(CancellationToken cancellationToken);
}

/// <summary>All services of one store.</summary>
internal interface IStoreServices : IRecords, IListings, IFeed, IStoreAdministration;
