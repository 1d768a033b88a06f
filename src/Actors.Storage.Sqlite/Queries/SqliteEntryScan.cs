using Actors.Storage.Queries;
using Microsoft.Data.Sqlite;

namespace Actors.Storage.Sqlite.Queries;

/// <summary>Reads the ranges of a query from the table of tags. The caller holds a snapshot.</summary>
internal static class SqliteEntryScan
{
    internal const string Rows =
        $"select {SqliteReader.Columns} from record_tag t cross join record r on r.kind = t.kind and r.key = t.key";

    // A blob sorts after every text, so it stands for a prefix without an end.
    internal const string InPrefix = "t.key >= $1 and t.key < coalesce($2, x'00')";

    // The plus keeps SQLite from planning with the prefix, which does not limit the range of the index.
    private const string HasPrefix = "+t.key >= $1 and +t.key < coalesce($2, x'00')";

    /// <summary>Returns the rows in order. A row is only read when it is enumerated.</summary>
    internal static IEnumerable<StoredRecord> Read(SqliteSession session, EntryQuery query)
    {
        var rows = query.IsMerged
            ? Merge(session, query)
            : query.Seeks().SelectMany(seek => Scan(session, query, seek, Rows, SqliteValues.Record));
        return rows.Take(query.Limit);
    }

    internal static long Count(SqliteSession session, EntryQuery query)
    {
        var sql = $"select count(*) from record_tag t where {HasPrefix} and t.tag >= $3 and t.tag < $4 and {IsVisible("$5")}";
        var prefixEnd = TextPrefix.EndOf(query.KeyPrefix);
        return query.Ranges.Sum(range => (long)session.Scalar(sql, query.KeyPrefix, prefixEnd, range.From, range.To, query.Viewer)!);
    }

    /// <summary>The condition of <see cref="EntryQuery.Viewer"/> for the tag <c>t</c>. Without a viewer, it reads no record.</summary>
    internal static string IsVisible(string viewer)
        => $"({viewer} is null or (select {SqliteOwners.IsVisible(viewer)} from record r where r.kind = t.kind and r.key = t.key))";

    /// <summary>Whether reading the viewer's rows costs less than skipping the others in the ranges.</summary>
    internal static bool ViewerLeads(SqliteSession session, EntryQuery query)
    {
        return query.Viewer is not null && ViewerPlan.ViewerLeads(
            budget => SqliteListing.CountVisible(session, ViewerPlan.Visible(query.Visible, budget)),
            budget => query.Seeks().TrueForAll(seek => Suffices(seek, budget)));

        bool Suffices(EntrySeek seek, int budget)
        {
            var candidates = $"select t.kind, t.key from record_tag t where {RangeOf(query)}";
            var matches = $"(select {HasPrefix} and {IsVisible("$7")} from (select r.kind, r.key) t)";
            var sql = ViewerPlan.Suffices(candidates, matches, "$8", "$9");
            return session.Scalar(sql, [.. ArgumentsOf(query, seek), budget, query.Wanted]) is 1L;
        }
    }

    internal static StoredRecord ReadRow(SqliteSession session, string kind, string key)
    {
        const string sql = $"select {SqliteReader.Columns} from record r where r.kind = $1 and r.key = $2";
        return session.Rows(sql, SqliteValues.Record, kind, key).Single();
    }

    // It keeps the next position of each range, and no states, which can be large.
    private static IEnumerable<StoredRecord> Merge(SqliteSession session, EntryQuery query)
    {
        var heads = new PriorityQueue<EntrySeek, EntryPosition>(Comparer<EntryPosition>.Create(query.Compare));
        foreach (var seek in query.Seeks()) Advance(seek);
        while (heads.TryDequeue(out var seek, out var position))
        {
            yield return ReadRow(session, query.Kind, position.Key);
            Advance(seek with { After = position });
        }

        void Advance(EntrySeek seek)
        {
            var positions = Scan(session, query, seek, "select t.tag, t.key from record_tag t", ReadPosition);
            foreach (var next in positions.Take(1)) heads.Enqueue(seek, next);
        }

        static EntryPosition ReadPosition(SqliteDataReader row) => new(row.GetString(0), row.GetString(1));
    }

    private static IEnumerable<T> Scan<T>(
        SqliteSession session, EntryQuery query, EntrySeek seek, string select, Func<SqliteDataReader, T> read)
        => session.Rows($"{select} where {HasPrefix} and {IsVisible("$7")} and {RangeOf(query)}", read, ArgumentsOf(query, seek));

    private static string RangeOf(EntryQuery query) => query.IsDescending
        ? "(t.tag, t.kind, t.key) < ($4, $3, $5) and t.tag >= $6 order by t.tag desc, t.kind desc, t.key desc"
        : "(t.tag, t.kind, t.key) > ($4, $3, $5) and t.tag < $6 order by t.tag, t.kind, t.key";

    private static object?[] ArgumentsOf(EntryQuery query, EntrySeek seek)
        => [query.KeyPrefix, TextPrefix.EndOf(query.KeyPrefix), query.Kind, seek.After.Entry, seek.After.Key, seek.End, query.Viewer];
}
