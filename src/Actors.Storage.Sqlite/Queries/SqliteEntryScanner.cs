using Actors.Storage.Queries;

namespace Actors.Storage.Sqlite.Queries;

/// <summary>Scans the table of tags. A file has no copies of other databases' rows, so a share leaves nothing out.</summary>
internal sealed class SqliteEntryScanner(SqliteThread reader, SqliteThread lister, TimeProvider clock) : IEntryScanner
{
    private const string Range = "select tag, key from record_tag where tag >= $1 and tag < $2 order by tag, kind, key limit $3";
    private const string Count = "select count(*) from (select 1 from record_tag where tag >= $1 and tag < $2 limit $3)";

    public Task<List<ScannedEntry>[]> ScanAsync(IReadOnlyList<EntryScan> scans, UnitSet? share, CancellationToken cancellationToken)
        => reader.RunAsync(session => session.Snapshot(() => scans.Select(scan => Read(session, scan)).ToArray()), cancellationToken);

    public Task<List<ScannedEntry>> ScanGroupsAsync(GroupScan scan, UnitSet? share, CancellationToken cancellationToken)
        => reader.RunAsync(session => session.Snapshot(() => EntryGroups.Read(scan, range => Read(session, range))), cancellationToken);

    public Task<long> CountAsync(EntryScan scan, UnitSet? share, CancellationToken cancellationToken)
        => lister.RunAsync(session => (long)session.Scalar(Count, scan.From, scan.To, scan.Limit)!, cancellationToken);

    private List<ScannedEntry> Read(SqliteSession session, EntryScan scan)
    {
        var now = clock.GetUtcNow();
        return [.. session.Rows(Range, row => new ScannedEntry(row.GetString(0), row.GetString(1), now), scan.From, scan.To, scan.Limit)];
    }
}
