using Actors.Storage.Queries;
using Actors.Upgrades;
using Npgsql;

namespace Actors.Storage.Postgres.Queries;

/// <summary>Reads index entries from the table of tags, and keeps the registrations of indexes.</summary>
internal sealed class PostgresEntryIndex(GuardedSource source, GuardedSource lists, ListIndexBuilder tags, PostgresStorageOptions options)
    : IEntryIndex
{
    private const string InPrefix = "t.key >= $2 and ($3 is null or t.key < $3)";
    private const string Registration = "(select value from actors.meta where key = $4)";
    private const string Seeks = "unnest($6, $7, $8, $9) with ordinality s (entry, key, bound, skipped, place)";
    private const string NoRow = "null, null, null, null, null, null, null, null";

    // An attempt can hold up writers. So while the table is locked, such as by a vacuum, all indexes together try only this often.
    private const long PauseMilliseconds = 2000;

    private long _nextAttempt;

    private enum Part
    {
        Unknown = 0,
        Summary = 1,
        Page = 2,
        Marked = 3,
    }

    public Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken) => PostgresPages.ReadAsync(
        source,
        PostgresPages.PlanForValues,
        share: null,
        _ => Sql.Command($"select value from actors.meta where starts_with(key, '{IndexRegistration.KeyPrefix}')"),
        row => IndexRegistration.Parse(row.GetString(0)),
        cancellationToken);

    public async Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken)
    {
        if (!tags.IsComplete || Environment.TickCount64 < _nextAttempt) return false;
        _nextAttempt = Environment.TickCount64 + PauseMilliseconds;
        try
        {
            // Writers queue behind a statement that waits for a lock, so it gives up before they do.
            await source.WriteAsync(
                cancellationToken,
                Sql.LockTimeout(options.LockTimeout / 2),
                Sql.Command(
                    "insert into actors.meta values ($1, $2) on conflict do nothing",
                    Sql.Text(registration.Key),
                    Sql.Text(registration.ToText())),
                Sql.Command(MarkTriggers.Update)).ConfigureAwait(false);
            _nextAttempt = 0;
            return true;
        }
        catch (PostgresException exception) when (exception.SqlState == PostgresErrorCodes.LockNotAvailable)
        {
            return false;
        }
    }

    public async Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken)
    {
        var (key, value) = (Sql.Text(read.Key), Sql.Text(read.Stored));
        var command = next is null
            ? Sql.Command("delete from actors.meta where key = $1 and value = $2", key, value)
            : Sql.Command("update actors.meta set value = $3 where key = $1 and value = $2", key, value, Sql.Text(next.ToText()));
        return await source.WriteAsync(cancellationToken, command).ConfigureAwait(false) > 0;
    }

    // It locks one row only, so it cannot deadlock with a batch. After a wait, the condition is checked on the new row.
    public Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken) => source.WriteAsync(
        cancellationToken,
        Sql.Command(
            $"""
            insert into actors.record_tag select $1, r.kind, r.key from actors.record r
            where r.kind = $2 and r.key = $3 and {MarkTriggers.Lacks("r", "$4")} for share on conflict do nothing
            """,
            Sql.Text(registration.Mark), Sql.Text(key.Kind), Sql.Text(key.Key), Sql.Text(registration.Id)));

    public async Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken)
    {
        var command = Sql.Command(
            $"""
            delete from actors.record_tag where ctid = any (array (
                select ctid from actors.record_tag where tag = $1 limit {EntryQuery.DeletedMax} for update skip locked))
            """,
            Sql.Text(registration.Mark));
        return await source.WriteAsync(cancellationToken, command).ConfigureAwait(false) > 0;
    }

    public async Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
    {
        var snapshot = new EntrySnapshot(null, default, new RecordPage([], false), new RecordPage([], false), [], 0);
        if (!tags.IsComplete) return snapshot;

        var viewerLeads = query.Viewer is not null && await ViewerLeadsAsync(query, cancellationToken).ConfigureAwait(false);
        var reading = PostgresPages.ReadAsync(
            lists, PostgresPages.PlanInIndexOrder, query.Share, filters => Command(query, filters, viewerLeads), Read, cancellationToken);
        var rows = await reading.ConfigureAwait(false);
        return snapshot with
        {
            Page = RecordPage.Take(Of(Part.Page).Order(query.Order), query.PageSize),
            Marked = RecordPage.Take(Of(Part.Marked).Order<StoredRecord>(RecordOrder.ByKey), query.MarkedSize),
        };

        IEnumerable<StoredRecord> Of(Part part) => rows.Where(row => row.Part == part).Select(row => row.Record!);

        (Part Part, StoredRecord? Record) Read(NpgsqlDataReader row)
        {
            var part = (Part)row.GetInt32(8);
            if (part != Part.Summary) return (part, PostgresPages.Record(row));
            snapshot = snapshot with
            {
                Registration = row.IsDBNull(9) ? null : IndexRegistration.Parse(row.GetString(9)),
                Now = row.GetFieldValue<DateTimeOffset>(10),
                Unreadable = row.GetFieldValue<string[]>(11),
                Count = row.GetInt64(12),
            };
            return (part, null);
        }
    }

    private Task<bool> ViewerLeadsAsync(EntryQuery query, CancellationToken cancellationToken)
    {
        var (range, direction) = RangeOf(query);
        var candidates = $"select * from actors.record_tag t where {range} order by tag {direction}, kind {direction}, key {direction}";
        var matches = $"exists (select from (select r.kind, r.key) t where {InPrefix}{HasRow(query, filters: false)})";
        var suffices = ViewerPlan.Suffices(candidates, matches, "$15", "$16");
        var sql = $"select not exists (select from {Seeks} cross join lateral ({suffices}) probe (suffices) where not suffices)";
        return ViewerPlan.ViewerLeadsAsync(
            budget => PostgresListing.CountAsync(lists, ViewerPlan.Visible(query.Visible, budget), hasTagTable: true, cancellationToken),
            budget => PostgresListing.AskAsync(
                lists, () => Sql.Command(sql, [.. ParametersOf(query), Sql.Long(budget), Sql.Long(query.Wanted)]), cancellationToken));
    }

    /// <summary>A further condition for the tag <c>t</c>: its row is visible, and in the query's share.</summary>
    private static string HasRow(EntryQuery query, bool filters)
    {
        var isVisible = query.Viewer is null ? "" : $" and {PostgresOwners.IsVisible("$14")}";
        var ofRow = OwnedRows.And(filters, "r") + isVisible;
        return ofRow.Length == 0 ? "" : $" and (select true from actors.record r where r.kind = t.kind and r.key = t.key{ofRow})";
    }

    /// <summary>Defines a table like that of the tags, with only the entries of the viewer's rows.</summary>
    private static string WithVisibleEntries(bool filters) =>
        $"""
        with visible as materialized (
            select e.tag collate "C" as tag, r.kind, r.key from (
                select r.kind, r.key, r.slot, r.tags from actors.record_tag t
                cross join lateral (select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r
                where t.tag = $14 and t.kind = $1 and {InPrefix} and t.tag = any (r.tags)
                union all select t.kind, t.key, t.slot, t.tags from actors.record t
                where t.kind = $1 and {InPrefix} and {PostgresOwners.IsUnowned("t")}) r
            cross join unnest(r.tags) e (tag) where starts_with(e.tag, chr(1)){OwnedRows.And(filters, "r")})
        """;

    // One statement, because each has its own snapshot.
    private static NpgsqlBatchCommand Command(EntryQuery query, bool filters, bool viewerLeads)
    {
        var isOwned = HasRow(query, filters);
        var entries = viewerLeads ? "visible t where true" : $"actors.record_tag t where {InPrefix}{isOwned}";
        var page = PageRows(query, entries);
        var marks =
            $"""
            select * from actors.record_tag t where t.tag = {Registration}::json ->> 'mark' and t.kind = $1 and {InPrefix}{isOwned}
            order by key limit {EntryQuery.MarkedMax}
            """;
        var marked = Rows(Part.Marked, marks, "key");
        var count = query.Counts
            ? $"""
              (select coalesce(sum((
                  select count(*) from {entries} and t.tag >= b.low and t.tag < b.high)), 0)::bigint
              from unnest($12, $13) b (low, high))
              """
            : "0::bigint";
        return Sql.Command(
            $"""
            {(viewerLeads ? WithVisibleEntries(filters) : "")}
            select {NoRow}, {(int)Part.Summary}, {Registration}, now(), array (
                select t.key from {entries} and t.tag = $5 and t.kind = $1
                order by t.key limit {EntryQuery.UnreadableMax}), {count}
            union all {page} union all {marked}
            """,
            ParametersOf(query));
    }

    private static NpgsqlParameter[] ParametersOf(EntryQuery query)
    {
        var seeks = query.Seeks();
        var prefixEnd = new NpgsqlParameter<string?> { TypedValue = TextPrefix.EndOf(query.KeyPrefix), DataTypeName = "text" };
        return
        [
            Sql.Text(query.Kind),
            Sql.Text(query.KeyPrefix),
            prefixEnd,
            Sql.Text(IndexRegistration.KeyOf(query.Kind, query.Index)),
            Sql.Text(EntryTags.Unreadable(query.Index)),
            Sql.Texts([.. seeks.Select(seek => seek.After.Entry)]),
            Sql.Texts([.. seeks.Select(seek => seek.After.Key)]),
            Sql.Texts([.. seeks.Select(seek => seek.End)]),
            Sql.Shorts([.. seeks.Select(seek => (short)seek.Skipped)]),
            Sql.Long(query.Limit),
            Sql.Long(query.BytesMax),
            Sql.Texts([.. query.Ranges.Select(range => range.From)]),
            Sql.Texts([.. query.Ranges.Select(range => range.To)]),
            Sql.Text(query.Viewer ?? ""),
        ];
    }

    /// <summary>The condition that the tag <c>t</c> is in the rest of the range <c>s</c>, and the direction of reading.</summary>
    private static (string Range, string Direction) RangeOf(EntryQuery query) => query.IsDescending
        ? ("(t.tag, t.kind, t.key) < (s.entry, $1, s.key) and t.tag >= s.bound", "desc")
        : ("(t.tag, t.kind, t.key) > (s.entry, $1, s.key) and t.tag < s.bound", "asc");

    // Each range is a scan of the index that ends after a page. States are only read for the entries that are left after the sort.
    private static string PageRows(EntryQuery query, string source)
    {
        var (range, direction) = RangeOf(query);
        var order = $"sorted {direction}, key {direction}";

        // Ranges that follow each other are sorted one at a time, so those after a full page are not read.
        var byRange = query.IsMerged ? "" : "s.place, ";
        var entries =
            $"""
            select t.kind, t.key, substr(t.tag, s.skipped + 1) as sorted
            from {Seeks}
            cross join lateral (
                select * from {source} and {range}
                order by t.tag {direction}, t.kind {direction}, t.key {direction} limit $10) t
            order by {byRange}{order} limit $10
            """;
        return Rows(Part.Page, entries, order);
    }

    private static string Rows(Part part, string entries, string order)
    {
        var rows =
            $"""
            select t.*, r.version, r.state, r.status, r.due_at, r.tags, r.updated_at from ({entries}) t
            cross join lateral (select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r
            """;
        var sized = PostgresPages.WithinBytes(rows, order, "$11");
        return $"select {PostgresPages.Columns}, {(int)part}, null, null, null, null from ({sized}) r";
    }
}
