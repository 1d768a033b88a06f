using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds the queries of listings from their conditions.</summary>
internal sealed class PostgresListing
{
    private const string PlanForAllMatches = $"{PostgresPages.PlanForValues}, set_config('enable_seqscan', 'on', true)";

    private readonly ListConditions _where = new();
    private readonly string _from = "actors.record r";
    private readonly string _key = "r";
    private readonly bool _sorts;

    private PostgresListing(RecordQuery query, bool hasTagTable)
    {
        if (hasTagTable && ListIndexSchema.Lists(query))
        {
            // The table has the order of the listing. It can have entries that are out of date, so the record decides.
            _from = "actors.record_tag t cross join lateral "
                + "(select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r";
            _key = "t";
            _where.And($"t.tag = {_where.Argument(query.Tag!)} and t.tag = any (r.tags)");
        }
        else if (UnlistedTags.Lists(query))
        {
            _sorts = true;
            _where.And(UnlistedTags.Match(_where.Argument(query.Tag!)));
        }
        else if (query.Tag is { } tag)
        {
            _where.And($"{_where.Argument(tag)} = any (r.tags)");
        }

        _where.Match(query, _key);
        if (query.Viewer is { } viewer) _where.And(OwnerTags.InPostgres(_where.Argument(viewer)));

        // The partial index omits rows without a status, and is only used if the query does too.
        if (query.Status is { Length: > 0 }) _where.And("r.status <> ''");
    }

    private string Plan => _sorts ? PostgresPages.PlanForValues : PostgresPages.PlanInIndexOrder;

    internal static Task<IReadOnlyList<StoredRecord>> ListAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var listing = new PostgresListing(query, hasTagTable);
        var order = $"order by {listing._key}.kind, {listing._key}.key limit {listing._where.Argument(query.Limit)}";
        var bytesMax = query.BytesMax is { } bytes ? listing._where.Argument(bytes) : null;
        return PostgresPages.ReadAsync(source, listing.Plan, query.Share, Compose, PostgresPages.Record, cancellationToken);

        NpgsqlBatchCommand Compose(bool filters)
        {
            var sql = $"select {PostgresPages.Columns} from {listing._from} where {listing._where}{OwnedRows.And(filters, "r")} {order}";
            return listing.Command(bytesMax is null ? sql : PostgresPages.WithinBytes(sql, "kind, key", bytesMax));
        }
    }

    // Each step jumps to the next kind in the index, instead of reading all records.
    internal static Task<IReadOnlyList<string>> KindsAsync(GuardedSource source, string prefix, CancellationToken cancellationToken)
        => source.ReadAsync(
            Sql.Command(
                """
                with recursive kinds(kind) as (
                    select min(kind) from actors.record where kind >= $1
                    union all
                    select (select min(r.kind) from actors.record r where r.kind > k.kind) from kinds k where starts_with(k.kind, $1))
                select kind from kinds where starts_with(kind, $1)
                """,
                Sql.Text(prefix)),
            row => row.GetString(0),
            cancellationToken);

    internal static async Task<long> CountAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var listing = await ForCountAsync(source, query, hasTagTable, cancellationToken).ConfigureAwait(false);
        var compose = listing.Counted(query, "count(*)", grouping: "");
        var counting = PostgresPages.ReadAsync(
            source, listing.PlanOfCount(query), query.Share, compose, row => row.GetInt64(0), cancellationToken);
        return (await counting.ConfigureAwait(false))[0];
    }

    internal static async Task<IReadOnlyList<StatusCount>> CountByStatusAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var listing = await ForCountAsync(source, query, hasTagTable, cancellationToken).ConfigureAwait(false);
        listing._where.And("r.status <> ''");
        var compose = listing.Counted(query, "kind, status, count(*)", "group by kind, status");
        return await PostgresPages.ReadAsync(source, listing.PlanOfCount(query), query.Share, compose, Read, cancellationToken)
            .ConfigureAwait(false);

        static StatusCount Read(NpgsqlDataReader row) => new(row.GetString(0), row.GetString(1), row.GetInt64(2));
    }

    private static async Task<PostgresListing> ForCountAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var all = query with { After = null, Before = null };
        if (!hasTagTable || !ListIndexSchema.Lists(all) || all.CountMax is not null) return new PostgresListing(all, hasTagTable);
        return new PostgresListing(all, hasTagTable: await IsRareAsync(source, all, cancellationToken).ConfigureAwait(false));
    }

    // Looking one record up costs about as much as scanning one page. So a tag with more records than the table has pages is scanned for.
    private static async Task<bool> IsRareAsync(GuardedSource source, RecordQuery query, CancellationToken cancellationToken)
    {
        const string pages = "pg_relation_size('actors.record') / current_setting('block_size')::int";
        var where = new ListConditions();
        where.And($"t.tag = {where.Argument(query.Tag!)}");
        where.Match(query with { Status = null }, "t");
        var sql = $"select not exists (select from actors.record_tag t where {where} offset {pages})";
        var asking = PostgresPages.ReadAsync(
            source, PostgresPages.PlanInIndexOrder, share: null, _ => Command(sql, where), row => row.GetBoolean(0), cancellationToken);
        return (await asking.ConfigureAwait(false))[0];
    }

    // A bitmap scan reads all matches before it returns the first.
    private string PlanOfCount(RecordQuery query) => query.CountMax is null ? PlanForAllMatches : Plan;

    private Func<bool, NpgsqlBatchCommand> Counted(RecordQuery query, string columns, string grouping)
    {
        var limit = _where.CountLimit(query);
        return filters => Command(
            $"""
            select {columns} from (select r.kind, r.status from {_from} where {_where}{OwnedRows.And(filters, "r")}{limit}) found {grouping}
            """);
    }

    private NpgsqlBatchCommand Command(string sql) => Command(sql, _where);

    private static NpgsqlBatchCommand Command(string sql, ListConditions where)
        => Sql.Command(sql, [.. where.Arguments.Select(value => value is int number ? Sql.Long(number) : Sql.Text((string)value))]);
}
