using System.Text.Json;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite;

/// <summary>Scans the indexes of the queue. A file has no copies of other databases' rows, so a share leaves nothing out.</summary>
internal sealed class SqliteQueueScanner(SqliteThread reader, SqliteThread lister, TimeProvider clock) : IQueueScanner
{
    private const string Page = "kind = $1 and (ready_at, key) > ($2, $3) and ready_at <= $4 order by ready_at, key limit $5";

    private const string OfKind =
        $"""
        select key, ready_at, lane from record indexed by record_ready
        where (lane is null or lane not in (select value from json_each($6))) and {Page}
        """;

    private const string OfLane = $"select key, ready_at, lane from record indexed by record_lane where lane = $6 and {Page}";

    private const string Count =
        """
        select count(*) filter (where ready_at <= $2), count(*) filter (where ready_at > $2)
        from record indexed by record_ready where kind = $1 and ready_at is not null
        """;

    public Task<QueueAnswer> ScanAsync(IReadOnlyList<QueueScan> scans, UnitSet? share, CancellationToken cancellationToken)
        => reader.RunAsync(session => session.Snapshot(() => Scan(session, scans)), cancellationToken);

    public Task<(long Ready, long Later)> CountAsync(string kind, UnitSet? share, CancellationToken cancellationToken)
        => lister.RunAsync(
            session => session.Rows(Count, ReadCounts, kind, SqliteValues.Micros(clock.GetUtcNow())).Single(), cancellationToken);

    private static IReadOnlyList<QueuedRecord> Scan(SqliteSession session, QueueScan scan, DateTimeOffset now)
    {
        var sql = scan.Lane is null ? OfKind : OfLane;
        var lanes = scan.Lane ?? JsonSerializer.Serialize(scan.SkippedLanes.AsEnumerable());
        var after = SqliteValues.Micros(scan.Start.ReadyAt);
        return [.. session.Rows(sql, Read, scan.Kind, after, scan.Start.Key, SqliteValues.Micros(now), scan.Limit, lanes)];
    }

    private static QueuedRecord Read(SqliteDataReader row)
        => new(row.GetString(0), SqliteValues.Instant(row.GetInt64(1)), row.IsDBNull(2) ? null : row.GetString(2));

    private static (long Ready, long Later) ReadCounts(SqliteDataReader row) => (row.GetInt64(0), row.GetInt64(1));

    private QueueAnswer Scan(SqliteSession session, IReadOnlyList<QueueScan> scans)
    {
        var now = clock.GetUtcNow();
        return new QueueAnswer([.. scans.Select(scan => Scan(session, scan, now))], now);
    }
}
