using System.Text;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds the queries of listings from their conditions.</summary>
internal sealed class PostgresListing
{
    private readonly StringBuilder _where = new();
    private readonly List<NpgsqlParameter> _parameters = [];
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
            And($"t.tag = {Text(query.Tag!)} and t.tag = any (r.tags)");
        }
        else if (query.Tag is { } tag)
        {
            _sorts = true;
            And($"r.tags <> '{{}}' and r.tags @> array[{Text(tag)}]");
        }

        if (query.After is { } after) Compare(query, ">", after);
        if (query.Before is { } before) Compare(query, "<", before);
        if (query.KindIsPrefix) Prefix("kind", query.Kind);
        else And($"{_key}.kind = {Text(query.Kind)}");
        Prefix("key", query.KeyPrefix);
        // The partial indexes omit rows without a status or tags, and are only used if the query does too.
        if (query.Status is { } status) And($"r.status = {Text(status)}");
        if (query.Status is { Length: > 0 }) And("r.status <> ''");
    }

    private string Plan => _sorts ? PostgresPages.PlanForValues : PostgresPages.PlanInIndexOrder;

    internal static Task<IReadOnlyList<StoredRecord>> ListAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var listing = new PostgresListing(query, hasTagTable);
        var order = $"order by {listing._key}.kind, {listing._key}.key limit {listing.Number(query.Limit)}";
        var bytesMax = query.BytesMax is { } bytes ? listing.Number(bytes) : null;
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
        listing.And("r.status <> ''");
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
        var limit = query.CountMax is { } max ? $" limit {Number(max)}" : "";
        return filters => Command(
            $"""
            select {columns} from (select r.kind, r.status from {_from} where {_where}{OwnedRows.And(filters, "r")}{limit}) found {grouping}
            """);
    }

    private NpgsqlBatchCommand Command(string sql) => Sql.Command(sql, [.. _parameters.Select(parameter => parameter.Clone())]);

    // If the kind is known, only a comparison of the keys lets the index start at the cursor, instead of at the first record of the kind.
    private void Compare(RecordQuery query, string comparison, RecordKey other) => And(query.KindIsPrefix
        ? $"({_key}.kind, {_key}.key) {comparison} ({Text(other.Kind)}, {Text(other.Key)})"
        : $"{_key}.key {comparison} {Text(other.Key)}");

    private void Prefix(string column, string prefix)
    {
        if (prefix.Length == 0) return;
        And($"{_key}.{column} >= {Text(prefix)}");
        if (TextPrefix.EndOf(prefix) is { } end) And($"{_key}.{column} < {Text(end)}");
    }

    private void And(string condition) => _where.Append(_where.Length > 0 ? " and " : "").Append(condition);

    private string Number(long value)
    {
        _parameters.Add(Sql.Long(value));
        return $"${_parameters.Count}";
    }

    private string Text(string value)
    {
        _parameters.Add(Sql.Text(value));
        return $"${_parameters.Count}";
    }
}
