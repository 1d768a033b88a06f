namespace Actors.Storage;

/// <summary>Reads the places of one database's records. It reads no state.</summary>
internal interface IQueueScanner
{
    /// <summary>Runs all scans in one round trip, and on one snapshot.</summary>
    /// <param name="scans">The scans.</param>
    /// <param name="share">The units that the database answers for. Null: all of its rows.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<QueueAnswer> ScanAsync(IReadOnlyList<QueueScan> scans, UnitSet? share, CancellationToken cancellationToken);

    /// <summary>Counts the records that are ready, and the others. That can take long, so it waits with the lists.</summary>
    /// <param name="kind">The kind of the records.</param>
    /// <param name="share">The units that the database answers for. Null: all of its rows.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<(long Ready, long Later)> CountAsync(string kind, UnitSet? share, CancellationToken cancellationToken);
}
