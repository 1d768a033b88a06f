namespace Actors.Storage.Sqlite;

/// <summary>
/// Builds the queries of listings from their conditions. Tags are found through a table of their own, which has the order of the
/// listing, so the cost of a page depends only on its size.
/// </summary>
internal sealed class SqliteListing
{
    private readonly ListConditions _where = new();
    private readonly string _from;
    private readonly string _key;

    internal SqliteListing(RecordQuery query)
    {
        _key = query.Tag is null ? "r" : "t";
        _from = query.Tag is null ? "record r" : "record_tag t cross join record r on r.kind = t.kind and r.key = t.key";
        if (query.Tag is { } tag) _where.And($"t.tag = {_where.Argument(tag)}");
        _where.Match(query, _key);
        if (query.Viewer is { } viewer) _where.And(OwnerTags.InSqlite(_where.Argument(viewer)));
    }

    internal static IReadOnlyList<StoredRecord> List(SqliteSession session, RecordQuery query)
    {
        var listing = new SqliteListing(query);
        var order = $"order by {listing._key}.kind, {listing._key}.key limit {listing._where.Argument(query.Limit)}";
        var sql = $"select {SqliteReader.Columns} from {listing._from} where {listing._where} {order}";
        return RecordPage.Take(session.Rows(sql, SqliteValues.Record, [.. listing._where.Arguments]), query).Records;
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
        var rows = $"select 1 from {listing._from} where {listing._where}{listing._where.CountLimit(query)}";
        return (long)session.Scalar($"select count(*) from ({rows})", [.. listing._where.Arguments])!;
    }

    internal static IReadOnlyList<StatusCount> CountByStatus(SqliteSession session, RecordQuery query)
    {
        var listing = new SqliteListing(query with { After = null, Before = null });
        listing._where.And("r.status > ''");
        var rows = $"select r.kind, r.status from {listing._from} where {listing._where}{listing._where.CountLimit(query)}";
        var sql = $"select kind, status, count(*) from ({rows}) group by kind, status";
        return [.. session.Rows(sql, row => new StatusCount(row.GetString(0), row.GetString(1), row.GetInt64(2)), [.. listing._where.Arguments])];
    }
}
