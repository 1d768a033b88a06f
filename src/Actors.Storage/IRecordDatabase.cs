namespace Actors.Storage;

/// <summary>
/// A database of records: the interface that each driver implements. Group commit, batched reads and the distribution over several
/// databases are in <see cref="RecordStore"/>.
/// </summary>
internal interface IRecordDatabase : IAsyncDisposable
{
    /// <summary>The number of batches that can be committed at the same time, 1 to 4.</summary>
    int Lanes { get; }

    /// <summary>
    /// Whether <see cref="NewEvent.Metadata"/> is stored, and read as <see cref="StoredEvent.Metadata"/>. Otherwise a write is refused if
    /// one of its events has a context.
    /// </summary>
    bool KeepsEventMetadata { get; }

    /// <summary>
    /// The id that the database got when it was created, and keeps in backups: 8 hexadecimal digits. Known after <see cref="MigrateAsync"/>.
    /// </summary>
    string Id { get; }

    /// <summary>
    /// Creates or updates the schema; safe if many processes do so at once. Verifies that the slot hash and <paramref name="slots"/>
    /// are those recorded at the first start, or records them.
    /// </summary>
    /// <exception cref="Exception">The database cannot be used. The message says why, and what to do.</exception>
    Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken);

    /// <summary>
    /// Commits the writes in one transaction. They are sorted by key, and each key occurs once. Returns one definite result per write,
    /// in order: a refused write leaves no trace and does not affect the others. It cannot be cancelled, because a commit in progress
    /// cannot be called back. Continuations may run on the driver's own thread, so they must not block it.
    /// </summary>
    /// <exception cref="WritesFailedException">
    /// The batch is complete, but the database refused some writes with an error. Nothing of those was written.
    /// </exception>
    /// <exception cref="StoreOverloadedException">The database currently accepts no writes, and nothing was sent.</exception>
    /// <exception cref="Exception">
    /// With any other exception the outcome of the whole batch is unknown. The driver never repeats such a commit.
    /// </exception>
    Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes);

    /// <summary>Reads many keys in one round trip. Returns the results in order.</summary>
    Task<IReadOnlyList<RecordSnapshot>> ReadAsync(IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken);

    /// <summary>Reads receipts of one record in one round trip. Expired receipts are ignored.</summary>
    Task<ReceiptSnapshot> ReadReceiptsAsync(RecordKey key, IReadOnlyList<string> requestIds, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the records of these slots that are due by the database's clock, earliest first, at most <paramref name="limit"/>.
    /// </summary>
    Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken);

    Task<IReadOnlyList<StoredRecord>> ListAsync(RecordQuery query, CancellationToken cancellationToken);

    /// <summary>Returns the kinds of records that begin with a prefix, in any order. The cost depends on their number only.</summary>
    Task<IReadOnlyList<string>> ListKindsAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>Returns the number of matching records. The query's cursor and limit are ignored.</summary>
    Task<long> CountAsync(RecordQuery query, CancellationToken cancellationToken);

    /// <summary>Counts the matching records of each kind and status. Records without a status are left out.</summary>
    Task<IReadOnlyList<StatusCount>> CountByStatusAsync(RecordQuery query, CancellationToken cancellationToken);

    /// <summary>
    /// Reads events after <paramref name="after"/> in commit order. Events are held back while an unfinished commit could still add an
    /// earlier one. At most <paramref name="limit"/> rows are examined. The result is <see cref="FeedPage.Gone"/> if events after the
    /// position were purged or lost, so that a reader never misses events unnoticed.
    /// </summary>
    Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken);

    /// <summary>Returns the current end of the feed. Events that are committed later come after it.</summary>
    Task<FeedPosition> FeedEndAsync(CancellationToken cancellationToken);

    /// <summary>Returns the position that a reader starts at to get recent events. The cost grows with their number.</summary>
    Task<FeedPosition> FeedStartAsync(FeedStart start, CancellationToken cancellationToken);

    /// <summary>Removes expired receipts, and events older than <paramref name="eventRetention"/>, in small transactions.</summary>
    Task PurgeAsync(TimeSpan eventRetention, CancellationToken cancellationToken);

    /// <summary>Succeeds if the database responds and accepts writes. A standby does not count, because its data may be outdated.</summary>
    Task PingAsync(CancellationToken cancellationToken);
}
