namespace Actors.Storage.Sqlite;

/// <summary>
/// Finds sagas by their start: it merges the first entries of each range of the index, and then reads only the page's rows.
/// </summary>
internal sealed class SqliteStartIndex(SqliteThread lister, SqliteThread writer) : IStartIndex
{
    // The viewer is $6 in every statement.
    private const string OfViewer =
        """
        from (select r.key, r.start from record_tag t cross join record r on r.kind = t.kind and r.key = t.key
            where t.tag = $6 and t.kind = $1 and +r.status = $2) where true
        """;

    private static readonly string Indexed =
        $"from record r indexed by record_start where {StartQuery.IsIndexed} and kind = $1 and status = $2";

    public Task<RecordPage> ListAsync(StartQuery query, CancellationToken cancellationToken)
        => lister.RunAsync(session => session.Snapshot(() => List(session, query)), cancellationToken);

    public Task<long> CountAsync(StartQuery query, CancellationToken cancellationToken)
        => lister.RunAsync(session => session.Snapshot(() => Count(session, query)), cancellationToken);

    public Task SetAsync(IReadOnlyList<StoredRecord> records, CancellationToken cancellationToken)
    {
        const string sql = "update record set start = $1 where kind = $2 and key = $3 and version = $4";
        return writer.RunAsync(session => session.Transaction(() => records.Sum(record => Set(session, record))), cancellationToken);

        static int Set(SqliteSession session, StoredRecord record)
            => session.Execute(sql, record.Start, record.Key.Kind, record.Key.Key, record.Version);
    }

    private static RecordPage List(SqliteSession session, StartQuery query)
    {
        var source = ChooseSource(session, query, query.Order == RecordOrder.ByKey ? ViewerPlan.All : query.Records.Limit);
        var entries = Ranges(session, query).SelectMany(range => Entries(session, query, source, range.Kind, range.Status));
        var first = entries.Order<RecordPosition>(query.Order).Take(query.Records.Limit);
        return RecordPage.Take(first.Select(entry => Read(session, entry)), query.Records);
    }

    private static long Count(SqliteSession session, StartQuery query)
    {
        var source = ChooseSource(session, query, query.Records.CountMax ?? ViewerPlan.All);
        var sql = $"select count(*) from (select 1 {source} and start between $3 and $4 limit $5)";
        long count = 0;
        foreach (var (kind, status) in Ranges(session, query))
        {
            var left = (query.Records.CountMax ?? long.MaxValue) - count;
            count += (long)session.Scalar(sql, kind, status, query.First, query.Last, left, query.Records.Viewer)!;
        }

        return count;
    }

    /// <summary>Returns where to read the rows of one kind and status.</summary>
    private static string ChooseSource(SqliteSession session, StartQuery query, int wanted)
    {
        if (query.Records.Viewer is null) return Indexed;

        var isVisible = SqliteOwners.HasTag("$6");
        var probe = ViewerPlan.Suffices($"select tags {Indexed} and {ConditionOf(query)}", isVisible, "$7", "$8");
        var viewerLeads = ViewerPlan.ViewerLeads(
            budget => SqliteListing.CountVisible(session, query.Visible(budget)),
            budget => Ranges(session, query).All(
                range => session.Scalar(probe, [.. ArgumentsOf(query, range.Kind, range.Status), budget, wanted]) is 1L));
        return viewerLeads ? OfViewer : $"{Indexed} and {isVisible}";
    }

    private static string ConditionOf(StartQuery query) => query.Order == RecordOrder.NewestFirst
        ? "(start, key) <= ($3, $4) and start >= $5 order by start desc, key desc"
        : "(start, key) >= ($3, $4) and start <= $5 order by start, key";

    private static object?[] ArgumentsOf(StartQuery query, string kind, string status)
    {
        var end = query.Order == RecordOrder.NewestFirst ? query.First : query.Last;
        return [kind, status, query.Seek.Start, query.Seek.Key, end, query.Records.Viewer];
    }

    private static IEnumerable<(string Kind, string Status)> Ranges(SqliteSession session, StartQuery query)
    {
        var kinds = query.Records.KindIsPrefix ? SqliteListing.Kinds(session, query.Records.Kind) : [query.Records.Kind];
        return kinds.SelectMany(kind => query.Statuses.Select(status => (kind, status)));
    }

    private static List<RecordPosition> Entries(SqliteSession session, StartQuery query, string source, string kind, string status)
    {
        var isByKey = query.Order == RecordOrder.ByKey;
        using var row = session.Query($"select start, key {source} and {ConditionOf(query)}", ArgumentsOf(query, kind, status));
        var entries = new List<RecordPosition>();
        while ((isByKey || entries.Count < query.Records.Limit) && row.Read())
        {
            var entry = new RecordPosition(row.GetInt64(0), RecordKey.Create(kind, row.GetString(1)));
            if (query.IsAfterCursor(entry)) entries.Add(entry);
        }

        return entries;
    }

    private static StoredRecord Read(SqliteSession session, RecordPosition entry)
    {
        using var row = session.Query(
            $"select {SqliteReader.Columns} from record r where kind = $1 and key = $2", entry.Key.Kind, entry.Key.Key);
        row.Read();
        return SqliteValues.Record(row) with { Start = entry.Start };
    }
}
