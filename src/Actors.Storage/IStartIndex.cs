namespace Actors.Storage;

/// <summary>The sagas of a database by kind, status and start time. See "Lists" in src/Upgrades/README.md.</summary>
internal interface IStartIndex
{
    /// <summary>
    /// Returns a page, with <see cref="StoredRecord.Start"/>. In the order by key, it reads the index entries of the whole time range.
    /// </summary>
    Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken);

    /// <summary>Counts the entries of the time range, up to <see cref="RecordQuery.CountMax"/>.</summary>
    Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken);

    /// <summary>Stores the starts of these records, and nothing else. It skips those that are locked or have another version.</summary>
    Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken);
}
