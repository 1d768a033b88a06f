namespace Actors.Storage.Queries;

/// <summary>Selects the first entries that are at least <paramref name="From"/> and below <paramref name="To"/>.</summary>
/// <param name="From">The lower bound.</param>
/// <param name="To">The upper bound.</param>
/// <param name="Limit">The most entries that are read.</param>
internal sealed record EntryScan(string From, string To, int Limit);

/// <summary>Selects the first entries of each group in a range, and jumps over the others.</summary>
/// <param name="Range">The range. Its limit applies to each group.</param>
/// <param name="NameLength">The length of the beginning that the entries of a group share. It and the next character are ASCII.</param>
/// <param name="GroupsMax">The most groups that are read.</param>
internal sealed record GroupScan(EntryScan Range, int NameLength, int GroupsMax);

/// <summary>An entry that a scan has found. The scan reads no state.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Key">The key of its record, without the kind.</param>
/// <param name="Now">The database's clock during the scan.</param>
internal sealed record ScannedEntry(string Entry, string Key, DateTimeOffset Now);

/// <summary>Reads entries that need no registration, because no row can lack one that it should have.</summary>
internal interface IEntryScanner
{
    /// <summary>Returns the entries of each scan, in their order and then that of their keys.</summary>
    /// <param name="scans">The scans.</param>
    /// <param name="share">The units that the database answers for. Null: all of its rows.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<List<ScannedEntry>[]> ScanAsync(IReadOnlyList<EntryScan> scans, UnitSet? share, CancellationToken cancellationToken);

    /// <summary>Returns the entries of the first groups, in order.</summary>
    /// <param name="scan">The scan.</param>
    /// <param name="share">The units that the database answers for. Null: all of its rows.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<List<ScannedEntry>> ScanGroupsAsync(GroupScan scan, UnitSet? share, CancellationToken cancellationToken);

    /// <summary>Counts the entries of a scan. That can take long, so it waits with the lists and delays no other read.</summary>
    /// <param name="scan">The scan.</param>
    /// <param name="share">The units that the database answers for. Null: all of its rows.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    Task<long> CountAsync(EntryScan scan, UnitSet? share, CancellationToken cancellationToken);
}
