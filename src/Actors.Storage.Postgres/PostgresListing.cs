using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Builds the queries of listings from their conditions.</summary>
internal sealed class PostgresListing
{
    private const string PlanForAllMatches = $"{PostgresPages.PlanForValues}, set_config('enable_seqscan', 'on', true)";

    // The table has the order of the listing. It can have entries that are out of date, so the record decides.
    private const string ByTag =
        "actors.record_tag t cross join lateral (select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r";

    private readonly ListConditions _where;
    private readonly RowSource _source;
    private readonly string _from = "actors.record r";
    private readonly string _key = "r";
    private readonly bool _sorts;

    private PostgresListing(RecordQuery query, bool hasTagTable, RowSource source = RowSource.Conditions, List<object>? arguments = null)
    {
        (_where, _source) = (new ListConditions(arguments), source);
        var leadingTag = source switch
        {
            RowSource.Conditions when hasTagTable && ListIndexSchema.Lists(query) => query.Tag,
            RowSource.Viewer => query.Viewer,
            _ => null,
        };
        if (leadingTag is not null)
        {
            (_from, _key) = (ByTag, "t");
            _where.And($"t.tag = {_where.Argument(leadingTag)} and t.tag = any (r.tags)");
        }

        if (query.Tag is { } tag && tag != leadingTag)
        {
            _sorts = source == RowSource.Conditions && UnlistedTags.Lists(query);
            _where.And(_sorts ? UnlistedTags.Match(_where.Argument(tag)) : $"{_where.Argument(tag)} = any (r.tags)");
        }

        _where.Match(query, _key);
        if (source == RowSource.Unowned) _where.And(PostgresOwners.IsUnowned("r"));
        if (source != RowSource.Conditions) return;
        if (query.Viewer is { } viewer) _where.And(PostgresOwners.IsVisible(_where.Argument(viewer)));

        // The partial index omits rows without a status, and is only used if the query does too.
        if (query.Status is { Length: > 0 }) _where.And("r.status <> ''");
    }

    private string Plan => _sorts ? PostgresPages.PlanForValues : PostgresPages.PlanInIndexOrder;

    private string Order => $"order by {_key}.kind, {_key}.key";

    internal static async Task<IReadOnlyList<StoredRecord>> ListAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var viewerLeads = hasTagTable && await ViewerLeadsAsync(source, query, query.Limit, cancellationToken).ConfigureAwait(false);
        var parts = viewerLeads ? PartsOf(query) : [new PostgresListing(query, hasTagTable)];
        var where = parts[0]._where;
        var limit = where.Argument(query.Limit);
        var bytesMax = query.BytesMax is { } bytes ? where.Argument(bytes) : null;
        return await PostgresPages.ReadAsync(source, parts[0].Plan, query.Share, Compose, PostgresPages.Record, cancellationToken)
            .ConfigureAwait(false);

        NpgsqlBatchCommand Compose(bool filters)
        {
            var pages = Array.ConvertAll(parts, part => $"{part.Select(PostgresPages.Columns, filters)} {part.Order} limit {limit}");
            var sql = pages is [var only] ? only : $"{Union(pages)} order by kind, key limit {limit}";
            return Command(bytesMax is null ? sql : PostgresPages.WithinBytes(sql, "kind, key", bytesMax), where);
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
        var parts = await ForCountAsync(source, query, hasTagTable, cancellationToken).ConfigureAwait(false);
        var compose = Counted(parts, query, "count(*)", grouping: "");
        var counting = PostgresPages.ReadAsync(
            source, parts[0].PlanOfCount(query), query.Share, compose, row => row.GetInt64(0), cancellationToken);
        return (await counting.ConfigureAwait(false))[0];
    }

    internal static async Task<IReadOnlyList<StatusCount>> CountByStatusAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var parts = await ForCountAsync(source, query, hasTagTable, cancellationToken).ConfigureAwait(false);
        foreach (var part in parts) part._where.And("r.status <> ''");
        var compose = Counted(parts, query, "kind, status, count(*)", "group by kind, status");
        return await PostgresPages.ReadAsync(source, parts[0].PlanOfCount(query), query.Share, compose, Read, cancellationToken)
            .ConfigureAwait(false);

        static StatusCount Read(NpgsqlDataReader row) => new(row.GetString(0), row.GetString(1), row.GetInt64(2));
    }

    /// <summary>Runs a query whose result is one boolean.</summary>
    internal static async Task<bool> AskAsync(GuardedSource source, Func<NpgsqlBatchCommand> compose, CancellationToken cancellationToken)
    {
        var asking = PostgresPages.ReadAsync(
            source, PostgresPages.PlanInIndexOrder, share: null, _ => compose(), row => row.GetBoolean(0), cancellationToken);
        return (await asking.ConfigureAwait(false))[0];
    }

    private static async Task<bool> ViewerLeadsAsync(
        GuardedSource source, RecordQuery query, int wanted, CancellationToken cancellationToken)
    {
        if (query.Viewer is not { } viewer) return false;
        if (!ViewerPlan.HasChoice(query)) return true;
        return await ViewerPlan.ViewerLeadsAsync(
            budget => CountAsync(source, ViewerPlan.Visible(query, budget), hasTagTable: true, cancellationToken),
            budget => AskAsync(source, () => Suffices(budget), cancellationToken)).ConfigureAwait(false);

        NpgsqlBatchCommand Suffices(int budget)
        {
            var listing = new PostgresListing(ViewerPlan.Candidates(query), hasTagTable: true);
            var where = listing._where;
            var candidates = $"{listing.Select("r.kind, r.status, r.tags", filters: false)} {listing.Order}";
            var matches = PostgresOwners.IsVisible(where.Argument(viewer));
            if (query.Status is { } status) matches += $" and r.status = {where.Argument(status)}";
            return Command(ViewerPlan.Suffices(candidates, matches, where.Argument(budget), where.Argument(wanted)), where);
        }
    }

    /// <summary>The parts of one statement, which share their arguments.</summary>
    private static PostgresListing[] PartsOf(RecordQuery query)
    {
        List<object> arguments = [];
        return [.. OwnerTags.SourcesOf(query.Kind).Select(source => new PostgresListing(query, hasTagTable: true, source, arguments))];
    }

    private static async Task<PostgresListing[]> ForCountAsync(
        GuardedSource source, RecordQuery query, bool hasTagTable, CancellationToken cancellationToken)
    {
        var all = query with { After = null, Before = null };
        var wanted = all.CountMax ?? ViewerPlan.All;
        if (hasTagTable && await ViewerLeadsAsync(source, all, wanted, cancellationToken).ConfigureAwait(false)) return PartsOf(all);
        if (!hasTagTable || !ListIndexSchema.Lists(all) || all.CountMax is not null) return [new PostgresListing(all, hasTagTable)];
        return [new PostgresListing(all, hasTagTable: await IsRareAsync(source, all, cancellationToken).ConfigureAwait(false))];
    }

    // Looking one record up costs about as much as scanning one page. So a tag with more records than the table has pages is scanned for.
    private static async Task<bool> IsRareAsync(GuardedSource source, RecordQuery query, CancellationToken cancellationToken)
    {
        const string pages = "pg_relation_size('actors.record') / current_setting('block_size')::int";
        var where = new ListConditions();
        where.And($"t.tag = {where.Argument(query.Tag!)}");
        where.Match(query with { Status = null }, "t");
        var sql = $"select not exists (select from actors.record_tag t where {where} offset {pages})";
        return await AskAsync(source, () => Command(sql, where), cancellationToken).ConfigureAwait(false);
    }

    // A bitmap scan reads all matches before it returns the first, and a sequential scan reads the rows of other tenants.
    private string PlanOfCount(RecordQuery query) => query.CountMax is null && _source == RowSource.Conditions ? PlanForAllMatches : Plan;

    private string Select(string columns, bool filters) => $"select {columns} from {_from} where {_where}{OwnedRows.And(filters, "r")}";

    private static Func<bool, NpgsqlBatchCommand> Counted(PostgresListing[] parts, RecordQuery query, string columns, string grouping)
    {
        var limit = parts[0]._where.CountLimit(query);
        return filters =>
        {
            var rows = Union(parts.Select(part => part.Select("r.kind, r.status", filters)));
            return Command($"select {columns} from ({rows}{limit}) found {grouping}", parts[0]._where);
        };
    }

    private static string Union(IEnumerable<string> parts) => $"({string.Join(") union all (", parts)})";

    private static NpgsqlBatchCommand Command(string sql, ListConditions where)
        => Sql.Command(sql, [.. where.Arguments.Select(value => value is int number ? Sql.Long(number) : Sql.Text((string)value))]);
}
