using Actors.Storage.Queries;
using Npgsql;

namespace Actors.Storage.Postgres.Queries;

/// <summary>Reads index entries from the table of tags, and keeps the registrations of indexes.</summary>
internal sealed class PostgresEntryIndex(GuardedSource source, GuardedSource lists, ListIndexBuilder tags, PostgresStorageOptions options)
    : IEntryIndex
{
    private const string InPrefix = "t.key >= $2 and ($3 is null or t.key < $3)";
    private const string Registration = "(select value from actors.meta where key = $4)";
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

        var reading = PostgresPages.ReadAsync(
            lists, PostgresPages.PlanInIndexOrder, query.Share, filters => Command(query, filters), Read, cancellationToken);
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

    // One statement, because each has its own snapshot.
    private static NpgsqlBatchCommand Command(EntryQuery query, bool filters)
    {
        var isOwned = filters
            ? $" and (select true from actors.record r where r.kind = t.kind and r.key = t.key{OwnedRows.And(filters, "r")})"
            : "";
        var (range, direction) = query.IsDescending
            ? ("(t.tag, t.kind, t.key) < ($6, $1, $7) and t.tag >= $8", "desc")
            : ("(t.tag, t.kind, t.key) > ($6, $1, $7) and t.tag < $9", "asc");
        var page = Rows(Part.Page, range + isOwned, $"tag {direction}, kind {direction}, key {direction}", "$10");
        var isMarked = $"t.tag = {Registration}::json ->> 'mark' and t.kind = $1";
        var marked = Rows(Part.Marked, isMarked + isOwned, "key", $"{EntryQuery.MarkedMax}");
        var count = query.Counts
            ? $"(select count(*) from actors.record_tag t where t.tag >= $8 and t.tag < $9 and {InPrefix}{isOwned})"
            : "0::bigint";
        var prefixEnd = new NpgsqlParameter<string?> { TypedValue = TextPrefix.EndOf(query.KeyPrefix), DataTypeName = "text" };
        return Sql.Command(
            $"""
            select {NoRow}, {(int)Part.Summary}, {Registration}, now(), array (
                select t.key from actors.record_tag t where t.tag = $5 and t.kind = $1 and {InPrefix}{isOwned}
                order by t.key limit {EntryQuery.UnreadableMax}), {count}
            union all {page} union all {marked}
            """,
            Sql.Text(query.Kind),
            Sql.Text(query.KeyPrefix),
            prefixEnd,
            Sql.Text(IndexRegistration.KeyOf(query.Kind, query.Index)),
            Sql.Text(EntryTags.Unreadable(query.Index)),
            Sql.Text(query.Seek.Entry),
            Sql.Text(query.Seek.Key),
            Sql.Text(query.From),
            Sql.Text(query.To),
            Sql.Long(query.Limit),
            Sql.Long(query.BytesMax));
    }

    private static string Rows(Part part, string condition, string order, string limit)
    {
        var rows =
            $"""
            select t.tag, t.kind, t.key, r.version, r.state, r.status, r.due_at, r.tags, r.updated_at
            from (select * from actors.record_tag t where {condition} and {InPrefix} order by {order} limit {limit}) t
            cross join lateral (select * from actors.record r where r.kind = t.kind and r.key = t.key limit 1) r
            """;
        var sized = PostgresPages.WithinBytes(rows, order, "$11");
        return $"select {PostgresPages.Columns}, {(int)part}, null, null, null, null from ({sized}) r";
    }
}
