using Actors.Storage.Queries;
using Npgsql;

namespace Actors.Storage.Postgres.Queries;

/// <summary>Scans the table of tags, with one statement for all ranges.</summary>
internal sealed class PostgresEntryScanner(GuardedSource source, GuardedSource lists) : IEntryScanner
{
    // These statements have one good plan whatever their values are, and are sent often.
    private const string Plan =
        "select set_config('plan_cache_mode', 'force_generic_plan', true), set_config('enable_seqscan', 'off', true), "
        + "set_config('enable_bitmapscan', 'off', true), set_config('jit', 'off', true)";

    public async Task<List<ScannedEntry>[]> ScanAsync(IReadOnlyList<EntryScan> scans, UnitSet? share, CancellationToken cancellationToken)
    {
        var reading = PostgresPages.ReadAsync(
            source, Plan, share, Compose, row => (Scan: row.GetInt64(3), Entry: Read(row)), cancellationToken);
        List<ScannedEntry>[] found = [.. scans.Select(_ => new List<ScannedEntry>())];
        foreach (var (scan, entry) in await reading.ConfigureAwait(false)) found[scan - 1].Add(entry);
        return found;

        NpgsqlBatchCommand Compose(bool filters) => Sql.Command(
            $"""
            select e.tag, e.key, now(), q.ord from unnest($1, $2, $3) with ordinality as q (low, high, rows_max, ord)
            cross join lateral ({Range("q.low", "q.high", "q.rows_max", filters)}) e
            order by q.ord, e.tag, e.key
            """,
            Sql.Texts([.. scans.Select(scan => scan.From)]),
            Sql.Texts([.. scans.Select(scan => scan.To)]),
            Sql.Longs([.. scans.Select(scan => (long)scan.Limit)]));
    }

    public async Task<List<ScannedEntry>> ScanGroupsAsync(GroupScan scan, UnitSet? share, CancellationToken cancellationToken)
    {
        return [.. await PostgresPages.ReadAsync(source, Plan, share, Compose, Read, cancellationToken).ConfigureAwait(false)];

        // Each step jumps to the next group in the index.
        NpgsqlBatchCommand Compose(bool filters) => Sql.Command(
            $"""
            with recursive groups (name, place) as (
                select (select left(e.tag, $4::int) from ({Range("$1", "$2", "1", filters: false)}) e), 1
                union all
                select (select left(e.tag, $4::int) from ({Range("g.name || $6", "$2", "1", filters: false)}) e), g.place + 1
                from groups g where g.name is not null and g.place < $5)
            select e.tag, e.key, now() from groups g cross join lateral ({Range("g.name", "g.name || $6", "$3", filters)}) e
            order by e.tag, e.key
            """,
            Sql.Text(scan.Range.From),
            Sql.Text(scan.Range.To),
            Sql.Long(scan.Range.Limit),
            Sql.Long(scan.NameLength),
            Sql.Long(scan.GroupsMax),
            Sql.Text(EntryTags.Top));
    }

    public async Task<long> CountAsync(EntryScan scan, UnitSet? share, CancellationToken cancellationToken)
    {
        var rows = await PostgresPages.ReadAsync(lists, Plan, share, Compose, row => row.GetInt64(0), cancellationToken)
            .ConfigureAwait(false);
        return rows[0];

        NpgsqlBatchCommand Compose(bool filters) => Sql.Command(
            $"select count(*) from ({Range("$1", "$2", "$3", filters)}) e", Sql.Text(scan.From), Sql.Text(scan.To), Sql.Long(scan.Limit));
    }

    private static string Range(string from, string to, string limit, bool filters)
    {
        var isOwned = filters
            ? $" and (select true from actors.record r where r.kind = t.kind and r.key = t.key{OwnedRows.And(filters, "r")})"
            : "";
        return $"select t.tag, t.key from actors.record_tag t where t.tag >= {from} and t.tag < {to}{isOwned} "
            + $"order by t.tag, t.kind, t.key limit {limit}";
    }

    private static ScannedEntry Read(NpgsqlDataReader row) => new(row.GetString(0), row.GetString(1), row.GetFieldValue<DateTimeOffset>(2));
}
