using System.Text;

namespace Actors.Storage.Sqlite;

/// <summary>
/// Builds the queries of listings from their conditions. Tags are found through a table of their own, which has the order of the
/// listing, so the cost of a page depends only on its size.
/// </summary>
internal sealed class SqliteListing
{
    private readonly StringBuilder _where = new();
    private readonly List<object?> _arguments = [];
    private readonly string _from;
    private readonly string _key;

    internal SqliteListing(RecordQuery query)
    {
        _key = query.Tag is null ? "r" : "t";
        _from = query.Tag is null ? "record r" : "record_tag t cross join record r on r.kind = t.kind and r.key = t.key";
        if (query.Tag is { } tag) And($"t.tag = {Argument(tag)}");

        // Before the prefix: SQLite uses the first condition that limits a column to find the first row.
        if (query.After is { } after) Compare(query, ">", after);
        if (query.Before is { } before) Compare(query, "<", before);
        if (query.KindIsPrefix) Prefix("kind", query.Kind);
        else And($"{_key}.kind = {Argument(query.Kind)}");
        Prefix("key", query.KeyPrefix);
        if (query.Status is { } status) And($"r.status = {Argument(status)}");
    }

    internal static IReadOnlyList<StoredRecord> List(SqliteSession session, RecordQuery query)
    {
        var listing = new SqliteListing(query);
        var sql = $"select {SqliteReader.Columns} from {listing._from} where {listing._where} order by {listing._key}.kind, {listing._key}.key limit {listing.Argument(query.Limit)}";
        return RecordPage.Take(session.Rows(sql, SqliteValues.Record, [.. listing._arguments]), query).Records;
    }

    // Each step jumps to the next kind in the index, instead of reading all records.
    internal static IReadOnlyList<string> Kinds(SqliteSession session, string prefix)
    {
        var kinds = new List<string>();
        var next = session.Scalar("select min(kind) from record where kind >= $1", prefix) as string;
        while (next?.StartsWith(prefix, StringComparison.Ordinal) is true)
        {
            kinds.Add(next);
            next = session.Scalar("select min(kind) from record where kind > $1", next) as string;
        }

        return kinds;
    }

    internal static long Count(SqliteSession session, RecordQuery query)
    {
        var listing = new SqliteListing(query with { After = null, Before = null });
        var rows = $"select 1 from {listing._from} where {listing._where}{listing.CountLimit(query)}";
        return (long)session.Scalar($"select count(*) from ({rows})", [.. listing._arguments])!;
    }

    internal static IReadOnlyList<StatusCount> CountByStatus(SqliteSession session, RecordQuery query)
    {
        var listing = new SqliteListing(query with { After = null, Before = null });
        var counts = new List<StatusCount>();
        var rows = $"select r.kind, r.status from {listing._from} where {listing._where} and r.status > ''{listing.CountLimit(query)}";
        using var row = session.Query($"select kind, status, count(*) from ({rows}) group by kind, status", [.. listing._arguments]);
        while (row.Read()) counts.Add(new StatusCount(row.GetString(0), row.GetString(1), row.GetInt64(2)));
        return counts;
    }

    private string CountLimit(RecordQuery query) => query.CountMax is { } max ? $" limit {Argument(max)}" : "";

    // If the kind is known, only a comparison of the keys lets the index start at the cursor, instead of at the first record of the kind.
    private void Compare(RecordQuery query, string comparison, RecordKey other) => And(query.KindIsPrefix
        ? $"({_key}.kind, {_key}.key) {comparison} ({Argument(other.Kind)}, {Argument(other.Key)})"
        : $"{_key}.key {comparison} {Argument(other.Key)}");

    private void Prefix(string column, string prefix)
    {
        if (prefix.Length == 0) return;
        And($"{_key}.{column} >= {Argument(prefix)}");
        if (TextPrefix.EndOf(prefix) is { } end) And($"{_key}.{column} < {Argument(end)}");
    }

    private void And(string condition) => _where.Append(_where.Length > 0 ? " and " : "").Append(condition);

    private string Argument(object value)
    {
        _arguments.Add(value);
        return $"${_arguments.Count}";
    }
}
