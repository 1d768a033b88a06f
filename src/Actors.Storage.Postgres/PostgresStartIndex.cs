using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>
/// Finds sagas by their start: it merges the first entries of each range of the index, and then reads only the page's rows.
/// </summary>
internal sealed class PostgresStartIndex(GuardedSource source) : IStartIndex
{
    private const string Ranges = "from unnest($1) k (name) cross join unnest($2) s (name) cross join lateral";
    private const string InRange = "kind = k.name and status = s.name";

    public async Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken)
    {
        var (entries, order) = Entries(query);
        var kinds = await KindsAsync(query, cancellationToken).ConfigureAwait(false);
        var wanted = query.Order == RecordOrder.ByKey ? ViewerPlan.All : query.Records.Limit;
        var viewerLeads = await ViewerLeadsAsync(query, kinds, wanted, cancellationToken).ConfigureAwait(false);
        var reading = PostgresPages.ReadAsync(
            source, PostgresPages.PlanInIndexOrder, query.Records.Share, Compose, Read, cancellationToken);
        return RecordPage.Take(await reading.ConfigureAwait(false), query.Records);

        NpgsqlBatchCommand Compose(bool filters)
        {
            var range = Range(query, viewerLeads, "$10") + OwnedRows.And(filters, "record");
            var rows =
                $"""
                select {PostgresPages.Columns}, e.start from (select e.* {Ranges} ({range} and {entries}) e order by {order} limit $7) e
                cross join lateral (select * from actors.record r where r.kind = e.kind and r.key = e.key limit 1) r
                """;
            return Sql.Command(
                PostgresPages.WithinBytes(rows, order, "$8"),
                Sql.Texts(kinds),
                Sql.Texts([.. query.Statuses]),
                Sql.Long(query.Seek.Start),
                Sql.Text(query.Seek.Key),
                Sql.Long(query.Order == RecordOrder.NewestFirst ? query.First : query.Last),
                Sql.Texts([query.After?.Key.Kind, query.After?.Key.Key]),
                Sql.Long(query.Records.Limit),
                Sql.Long(query.Records.BytesMax ?? long.MaxValue),
                Sql.Long(query.AfterStart),
                Sql.Text(query.Records.Viewer ?? ""));
        }

        static StoredRecord Read(NpgsqlDataReader row) => PostgresPages.Record(row) with { Start = row.GetInt64(8) };
    }

    public async Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken)
    {
        var kinds = await KindsAsync(query, cancellationToken).ConfigureAwait(false);
        var wanted = query.Records.CountMax ?? ViewerPlan.All;
        var range = Range(query, await ViewerLeadsAsync(query, kinds, wanted, cancellationToken).ConfigureAwait(false), "$6");
        var counting = PostgresPages.ReadAsync(
            source, PostgresPages.PlanInIndexOrder, query.Records.Share, Compose, row => row.GetInt64(0), cancellationToken);
        return (await counting.ConfigureAwait(false))[0];

        NpgsqlBatchCommand Compose(bool filters) => Sql.Command(
            $"""
            select count(*) from (select 1 {Ranges} (
                {range}{OwnedRows.And(filters, "record")} and start between $3 and $4 order by start limit $5) e limit $5) found
            """,
            Sql.Texts(kinds),
            Sql.Texts([.. query.Statuses]),
            Sql.Long(query.First),
            Sql.Long(query.Last),
            Sql.Long(query.Records.CountMax ?? long.MaxValue),
            Sql.Text(query.Records.Viewer ?? ""));
    }

    // It waits for no row, so it cannot deadlock with a batch.
    public Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken) => source.WriteAsync(
        cancellationToken,
        Sql.Command(
            """
            update actors.record r set start = found.start from (
                select i.* from unnest($1, $2, $3, $4) i (kind, key, version, start) cross join lateral (
                    select from actors.record x where x.kind = i.kind and x.key = i.key and x.version = i.version
                    for no key update skip locked) x offset 0) found
            where r.kind = any (array[found.kind]) and r.key = found.key and r.version = found.version
            """,
            Sql.Texts([.. records.Select(record => record.Key.Kind)]),
            Sql.Texts([.. records.Select(record => record.Key.Key)]),
            Sql.Longs([.. records.Select(record => record.Version)]),
            Sql.Longs([.. records.Select(record => record.Start)])));

    /// <summary>Selects the visible rows of one kind and status.</summary>
    private static string Range(StartQuery query, bool viewerLeads, string viewer)
    {
        var isVisible = query.Records.Viewer is null ? "" : $" and {viewer} = any (tags)";
        if (!viewerLeads) return $"select kind, key, start from actors.record where {StartQuery.IsIndexed} and {InRange}{isVisible}";
        return
            $"""
            select kind, key, start from (
                select r.* from actors.record_tag t
                cross join lateral (select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r
                where t.tag = {viewer} and t.kind = k.name) record
            where {InRange}{isVisible}
            """;
    }

    private async Task<bool> ViewerLeadsAsync(StartQuery query, string[] kinds, int wanted, CancellationToken cancellationToken)
    {
        if (query.Records.Viewer is not { } viewer) return false;

        var (rest, end) = query.Order == RecordOrder.NewestFirst
            ? ("(start, key) <= ($3, $4) and start >= $5 order by start desc, key desc", query.First)
            : ("(start, key) >= ($3, $4) and start <= $5 order by start, key", query.Last);
        var candidates = $"select tags from actors.record where {StartQuery.IsIndexed} and {InRange} and {rest}";
        var suffices = ViewerPlan.Suffices(candidates, "$6 = any (r.tags)", "$7", "$8");
        return await ViewerPlan.ViewerLeadsAsync(
            budget => PostgresListing.CountAsync(source, query.Visible(budget), hasTagTable: true, cancellationToken),
            budget => PostgresListing.AskAsync(source, () => Probe(budget), cancellationToken)).ConfigureAwait(false);

        NpgsqlBatchCommand Probe(int budget) => Sql.Command(
            $"select not exists (select {Ranges} ({suffices}) probe (suffices) where not suffices)",
            Sql.Texts(kinds),
            Sql.Texts([.. query.Statuses]),
            Sql.Long(query.Seek.Start),
            Sql.Text(query.Seek.Key),
            Sql.Long(end),
            Sql.Text(viewer),
            Sql.Long(budget),
            Sql.Long(wanted));
    }

    /// <summary>Returns which entries of a range can be on the page, and the order of the page.</summary>
    private static (string Entries, string Order) Entries(StartQuery query)
    {
        var ascending = "(start, key) >= ($3, $4) and start <= $5";
        var isFirstPage = "$6[1] is null";
        if (query.Order == RecordOrder.ByKey)
        {
            // The fence keeps the planner from walking the primary key instead.
            return ($"{ascending} and ({isFirstPage} or (kind, key) > ($6[1], $6[2])) order by start, key offset 0", "kind, key");
        }

        if (query.Order == RecordOrder.OldestFirst)
        {
            var isLater = $"({isFirstPage} or (start, key, kind) > ($9, $6[2], $6[1]))";
            return ($"{ascending} and {isLater} order by start, key limit $7", "start, key, kind");
        }

        var isEarlier = $"({isFirstPage} or (start, key, kind) < ($9, $6[2], $6[1]))";
        return (
            $"(start, key) <= ($3, $4) and start >= $5 and {isEarlier} order by start desc, key desc limit $7",
            "start desc, key desc, kind desc");
    }

    private async Task<string[]> KindsAsync(StartQuery query, CancellationToken cancellationToken) => query.Records.KindIsPrefix
        ? [.. await PostgresListing.KindsAsync(source, query.Records.Kind, cancellationToken).ConfigureAwait(false)]
        : [query.Records.Kind];
}
