using System.Collections.Immutable;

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

    private SqliteListing(RecordQuery query, RowSource source)
    {
        var leadingTag = source switch
        {
            RowSource.Conditions => query.Tag,
            RowSource.Viewer => query.Viewer,
            _ => null,
        };
        _key = leadingTag is null ? "r" : "t";
        _from = leadingTag is null ? "record r" : "record_tag t cross join record r on r.kind = t.kind and r.key = t.key";
        if (leadingTag is not null) _where.And($"t.tag = {_where.Argument(leadingTag)}");
        _where.Match(query, _key);
        if (query.Tag is { } tag && tag != leadingTag) _where.And(SqliteOwners.HasTag(_where.Argument(tag)));
        if (source == RowSource.Conditions && query.Viewer is { } viewer) _where.And(SqliteOwners.IsVisible(_where.Argument(viewer)));
        if (source != RowSource.Unowned) return;

        _from = "record r indexed by record_unowned";
        _where.And(SqliteOwners.IsUnowned("r"));
    }

    private string Order => $"order by {_key}.kind, {_key}.key";

    internal static IReadOnlyList<StoredRecord> List(SqliteSession session, RecordQuery query)
    {
        return Read(session, query, query.Limit, parts => RecordPage.Merge([.. parts.Select(ReadPage)], RecordOrder.ByKey, query).Records);

        RecordPage ReadPage(SqliteListing listing)
        {
            var limit = listing._where.Argument(query.Limit);
            var sql = $"select {SqliteReader.Columns} from {listing._from} where {listing._where} {listing.Order} limit {limit}";
            return RecordPage.Take(session.Rows(sql, SqliteValues.Record, [.. listing._where.Arguments]), query);
        }
    }

    /// <summary>Counts the rows of a viewer up to a limit. The caller holds a snapshot.</summary>
    internal static long CountVisible(SqliteSession session, RecordQuery visible)
        => PartsOf(visible).Sum(part => part.CountRows(session, visible));

    /// <summary>Returns the keys and tags of a viewer's rows. The caller holds a snapshot.</summary>
    internal static IEnumerable<(string Key, ImmutableArray<string> Tags)> ReadTags(SqliteSession session, RecordQuery visible)
        => PartsOf(visible).SelectMany(part => session.Rows(
            $"select r.key, r.tags from {part._from} where {part._where}",
            row => (row.GetString(0), SqliteValues.ReadTags(row.GetString(1))),
            [.. part._where.Arguments]));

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
        var all = query with { After = null, Before = null };
        return Read(session, all, all.CountMax ?? ViewerPlan.All, parts => parts.Sum(part => part.CountRows(session, all)));
    }

    internal static IReadOnlyList<StatusCount> CountByStatus(SqliteSession session, RecordQuery query)
    {
        var all = query with { After = null, Before = null };
        var counts = Read(session, all, all.CountMax ?? ViewerPlan.All, parts => parts.SelectMany(CountPart).ToList());
        return [.. counts.GroupBy(one => (one.Kind, one.Status)).Select(same => same.First() with { Count = same.Sum(one => one.Count) })];

        IEnumerable<StatusCount> CountPart(SqliteListing listing)
        {
            listing._where.And("r.status > ''");
            var rows = $"select r.kind, r.status from {listing._from} where {listing._where}{listing._where.CountLimit(all)}";
            return session.Rows(
                $"select kind, status, count(*) from ({rows}) group by kind, status",
                row => new StatusCount(row.GetString(0), row.GetString(1), row.GetInt64(2)),
                [.. listing._where.Arguments]);
        }
    }

    /// <summary>Chooses the indexes of a query, and reads them at one moment.</summary>
    private static T Read<T>(SqliteSession session, RecordQuery query, int wanted, Func<IEnumerable<SqliteListing>, T> read)
    {
        SqliteListing[] byConditions = [new(query, RowSource.Conditions)];
        if (query.Viewer is null) return read(byConditions);
        return session.Snapshot(() => read(ViewerLeads(session, query, wanted) ? PartsOf(query) : byConditions));
    }

    private static bool ViewerLeads(SqliteSession session, RecordQuery query, int wanted)
    {
        return !ViewerPlan.HasChoice(query)
            || ViewerPlan.ViewerLeads(budget => CountVisible(session, ViewerPlan.Visible(query, budget)), IndexSuffices);

        bool IndexSuffices(int budget)
        {
            var listing = new SqliteListing(ViewerPlan.Candidates(query), RowSource.Conditions);
            var where = listing._where;
            var candidates = $"select r.kind, r.status, r.tags from {listing._from} where {where} {listing.Order}";
            var matches = SqliteOwners.IsVisible(where.Argument(query.Viewer!));
            if (query.Status is { } status) matches += $" and r.status = {where.Argument(status)}";
            var sql = ViewerPlan.Suffices(candidates, matches, where.Argument(budget), where.Argument(wanted));
            return session.Scalar(sql, [.. where.Arguments]) is 1L;
        }
    }

    private static IEnumerable<SqliteListing> PartsOf(RecordQuery query)
        => OwnerTags.SourcesOf(query.Kind).Select(source => new SqliteListing(query, source));

    private long CountRows(SqliteSession session, RecordQuery query)
    {
        var rows = $"select 1 from {_from} where {_where}{_where.CountLimit(query)}";
        return (long)session.Scalar($"select count(*) from ({rows})", [.. _where.Arguments])!;
    }
}
