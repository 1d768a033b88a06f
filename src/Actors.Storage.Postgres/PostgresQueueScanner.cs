using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Scans the indexes of the queue, with one statement for all scans.</summary>
internal sealed class PostgresQueueScanner(GuardedSource source, GuardedSource lists) : IQueueScanner
{
    // The statement is sent often, so it is planned once. Without sorting, each part has only one index that can serve it.
    internal const string Plan =
        "select set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_seqscan', 'off', true), "
        + "set_config('enable_bitmapscan', 'off', true), set_config('enable_sort', 'off', true), set_config('jit', 'off', true)";

    public async Task<QueueAnswer> ScanAsync(IReadOnlyList<QueueScan> scans, UnitSet? share, CancellationToken cancellationToken)
    {
        var rows = await PostgresPages.ReadAsync(source, Plan, share, filters => Compose(scans, filters), Read, cancellationToken)
            .ConfigureAwait(false);
        List<QueuedRecord>[] found = [.. scans.Select(_ => new List<QueuedRecord>())];
        foreach (var (scan, record) in rows.Skip(1)) found[scan - 1].Add(record);
        return new QueueAnswer(found, Now: rows[0].Record.ReadyAt);
    }

    public async Task<(long Ready, long Later)> CountAsync(string kind, UnitSet? share, CancellationToken cancellationToken)
    {
        var counting = PostgresPages.ReadAsync(
            lists, PostgresPages.PlanForValues, share, Count, row => (row.GetInt64(0), row.GetInt64(1)), cancellationToken);
        return (await counting.ConfigureAwait(false))[0];

        NpgsqlBatchCommand Count(bool filters) => Sql.Command(
            $"""
            select count(*) filter (where r.ready_at <= now()), count(*) filter (where r.ready_at > now())
            from actors.record r where r.kind = $1 and r.ready_at is not null{OwnedRows.And(filters, "r")}
            """,
            Sql.Text(kind));
    }

    /// <summary>The first row has only the clock. The others have the number of their scan, from 1.</summary>
    internal static NpgsqlBatchCommand Compose(IReadOnlyList<QueueScan> scans, bool filters)
    {
        var skipped = scans.SelectMany((scan, index) => scan.SkippedLanes.Select(lane => (Scan: index + 1L, Lane: lane))).ToList();
        var page = $"r.kind = q.kind and (r.ready_at, r.key) > (q.after_at, q.after_key){OwnedRows.And(filters, "r")} "
            + "order by r.ready_at, r.key limit q.rows_max";

        // A lane's time is compared after its limit. Before it, the comparison would allow record_ready, which has all other lanes too.
        // "not in" makes the skipped lanes a hashed set.
        return Sql.Command(
            $"""
            select 0::bigint as ord, '' collate "C" as key, now() as ready_at, null as lane
            union all
            select q.ord, f.key, f.ready_at, f.lane
            from unnest($1, $2, $3, $4, $5) with ordinality as q (kind, lane, after_at, after_key, rows_max, ord)
            cross join lateral (
                (select r.key, r.ready_at, r.lane from actors.record r
                where q.lane is null and r.ready_at <= now()
                    and (r.lane is null or (q.ord, r.lane) not in (select * from unnest($6, $7))) and {page})
                union all
                (select r.key, r.ready_at, r.lane from actors.record r where q.lane is not null and r.lane = q.lane and {page})) f
            where f.ready_at <= now()
            order by ord, ready_at, key
            """,
            Sql.Texts([.. scans.Select(scan => scan.Kind)]),
            Sql.Texts([.. scans.Select(scan => scan.Lane)]),
            Sql.Instants([.. scans.Select(scan => scan.Start.ReadyAt)]),
            Sql.Texts([.. scans.Select(scan => scan.Start.Key)]),
            Sql.Longs([.. scans.Select(scan => (long)scan.Limit)]),
            Sql.Longs([.. skipped.Select(pair => pair.Scan)]),
            Sql.Texts([.. skipped.Select(pair => pair.Lane)]));
    }

    private static (long Scan, QueuedRecord Record) Read(NpgsqlDataReader row)
    {
        var lane = row.IsDBNull(3) ? null : row.GetString(3);
        return (row.GetInt64(0), new QueuedRecord(row.GetString(1), row.GetFieldValue<DateTimeOffset>(2), lane));
    }
}
