using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds the queries of listings from their conditions.</summary>
internal sealed class PostgresListing
{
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
        else if (query.Tag is { } tag)
        {
            _sorts = true;
            _where.And($"r.tags <> '{{}}' and r.tags @> array[{_where.Argument(tag)}]");
        }

        _where.Match(query, _key);
        if (query.Viewer is { } viewer) _where.And(OwnerTags.InPostgres(_where.Argument(viewer)));

        // The partial indexes omit rows without a status or tags, and are only used if the query does too.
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
        var listing = ForCount(query, hasTagTable);
        var compose = listing.Counted(query, "count(*)", grouping: "");
        var counting = PostgresPages.ReadAsync(
            source, listing.PlanOfCount(query), query.Share, compose, row => row.GetInt64(0), cancellationToken);
        return (await counting.ConfigureAwait(false))[0];
    }

    internal static Task<IReadOnlyList<StatusCount>> CountByStatusAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var listing = ForCount(query, hasTagTable);
        listing._where.And("r.status <> ''");
        var compose = listing.Counted(query, "kind, status, count(*)", "group by kind, status");
        return PostgresPages.ReadAsync(source, listing.PlanOfCount(query), query.Share, compose, Read, cancellationToken);

        static StatusCount Read(NpgsqlDataReader row) => new(row.GetString(0), row.GetString(1), row.GetInt64(2));
    }

    // To count all records of a tag, the index of the array is faster than a look-up for each.
    private static PostgresListing ForCount(RecordQuery query, bool hasTagTable)
        => new(query with { After = null, Before = null }, hasTagTable && query.CountMax is not null);

    // A bitmap scan reads all matches before it returns the first.
    private string PlanOfCount(RecordQuery query) => query.CountMax is null ? PostgresPages.PlanForValues : Plan;

    private Func<bool, NpgsqlBatchCommand> Counted(RecordQuery query, string columns, string grouping)
    {
        var limit = _where.CountLimit(query);
        return filters => Command(
            $"""
            select {columns} from (select r.kind, r.status from {_from} where {_where}{OwnedRows.And(filters, "r")}{limit}) found {grouping}
            """);
    }

    private NpgsqlBatchCommand Command(string sql)
        => Sql.Command(sql, [.. _where.Arguments.Select(value => value is int number ? Sql.Long(number) : Sql.Text((string)value))]);
}
