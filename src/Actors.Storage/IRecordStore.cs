namespace Actors.Storage;

/// <summary>The record store over all databases, with group commit and batched reads.</summary>
public interface IRecordStore
{
    /// <summary>How long to retry a write that is <see cref="WriteResult.Busy"/>.</summary>
    TimeSpan BusyRetryMax { get; }

    /// <summary>The maximum number of commands that wait for the commit of one record.</summary>
    int WaitingCommandsMax { get; }

    /// <summary>
    /// Whether each write either keeps its <see cref="NewEvent.Metadata"/> or is refused. Otherwise the store gets no event that has a
    /// context. A wrapper returns the value of the store that it wraps. Default: false.
    /// </summary>
    bool KeepsEventMetadata => false;

    /// <summary>
    /// Adds the write to the next batch and commits it; <see cref="WriteResult"/> has the definite results. Continuations without a
    /// scheduler of their own run before other callers of the batch get their results, so they must not block.
    /// </summary>
    /// <exception cref="ArgumentException">The write exceeds a limit. Nothing was sent.</exception>
    /// <exception cref="WriteFailedException">The database refused this write with an error. Nothing of it was written.</exception>
    /// <exception cref="CommitUnknownException">The outcome of the write is unknown.</exception>
    Task<WriteResult> CommitAsync(RecordWrite write);

    /// <summary>Reads one record. Reads of many callers share round trips.</summary>
    Task<RecordSnapshot> ReadAsync(RecordKey key, CancellationToken cancellationToken);

    /// <summary>Reads a receipt, and the version of the record at the same moment.</summary>
    Task<ReceiptSnapshot> ReadReceiptAsync(RecordKey key, string requestId, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the due records of these slots, at most <paramref name="limit"/> per database. There is one task per database, so that
    /// one that is down does not delay the records of the others.
    /// </summary>
    IReadOnlyList<Task<IReadOnlyList<DueRecord>>> ScanDue(SlotRange slots, int limit, CancellationToken cancellationToken);

    /// <summary>Returns one page of committed records over all databases, in byte order of kind and key.</summary>
    Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken);

    Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken);

    /// <summary>Counts the matching records of each kind and status. Records without a status are left out.</summary>
    Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken);

    /// <summary>Reads the events after a cursor over all databases. The events of each database are in its commit order.</summary>
    Task<FeedRead> ReadFeedAsync(FeedCursor after, FeedFilter filter, int limit, CancellationToken cancellationToken);

    /// <summary>
    /// Waits until there may be events that <see cref="ReadFeedAsync"/> did not find after this cursor. Returns false if there were none in time.
    /// </summary>
    Task<bool> WaitForEventsAsync(FeedCursor after, TimeSpan limit, CancellationToken cancellationToken);

    /// <summary>
    /// Returns a cursor for the current end of the feed. All events that are committed later come after it; recent ones, committed
    /// beside an unfinished commit, may come after it too.
    /// </summary>
    Task<FeedCursor> FeedEndAsync(CancellationToken cancellationToken);

    /// <summary>Returns a cursor to start with recent events of every database.</summary>
    Task<FeedCursor> FeedStartAsync(FeedStart start, CancellationToken cancellationToken);

    Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken);

    /// <summary>
    /// Succeeds if at least one database responds. The records of the others cannot be served by any process, so refusing all work
    /// would not help.
    /// </summary>
    Task PingAsync(CancellationToken cancellationToken);
}
