using Actors.Storage.Queries;

namespace Actors.Storage.Sqlite.Queries;

/// <summary>Reads index entries from the table of tags, and keeps the triggers that mark the rows without one.</summary>
internal sealed class SqliteEntryIndex(SqliteThread lister, SqliteThread writer, TimeProvider clock) : IEntryIndex
{
    private const string IsRegistration = $"m.key glob '{IndexRegistration.KeyPrefix}*'";
    private const string WithTag = $"{SqliteEntryScan.InPrefix} and t.kind = $3 and t.tag = $4 order by t.key";

    public Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken)
        => lister.RunAsync<IReadOnlyList<IndexRegistration>>(Registrations, cancellationToken);

    public Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken) => WriteAsync(
        session =>
        {
            session.Execute("insert into meta values ($1, $2) on conflict do nothing", registration.Key, registration.ToText());
            session.Once(Triggers(Registrations(session).Select(known => known.Kind).Distinct()));
            return true;
        },
        cancellationToken);

    public Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken) => WriteAsync(
        session => next is null
            ? session.Execute("delete from meta where key = $1 and value = $2", read.Key, read.Stored) == 1
            : session.Execute("update meta set value = $3 where key = $1 and value = $2", read.Key, read.Stored, next.ToText()) == 1,
        cancellationToken);

    public Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken)
    {
        var sql =
            $"insert or ignore into record_tag select $1, kind, key from record r where kind = $2 and key = $3 and {Lacks("r", "$4")}";
        return WriteAsync(session => session.Execute(sql, registration.Mark, key.Kind, key.Key, registration.Id), cancellationToken);
    }

    public Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken)
    {
        const string sql =
            "delete from record_tag where (tag, kind, key) in (select tag, kind, key from record_tag where tag = $1 limit $2)";
        return WriteAsync(session => session.Execute(sql, registration.Mark, EntryQuery.DeletedMax) > 0, cancellationToken);
    }

    public Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
        => lister.RunAsync(session => session.Snapshot(() => Read(session, query)), cancellationToken);

    private EntrySnapshot Read(SqliteSession session, EntryQuery query)
    {
        var stored = SqliteSchema.Meta(session, IndexRegistration.KeyOf(query.Kind, query.Index));
        var registration = stored is null ? null : IndexRegistration.Parse(stored);
        object?[] prefix = [query.KeyPrefix, TextPrefix.EndOf(query.KeyPrefix)];
        var isVisible = SqliteEntryScan.IsVisible("$5");
        var marked = RecordPage.Take(
            session.Rows(
                $"{SqliteEntryScan.Rows} where {isVisible} and {WithTag}",
                SqliteValues.Record,
                [.. prefix, query.Kind, registration?.Mark, query.Viewer]),
            query.MarkedSize);
        var snapshot = new EntrySnapshot(registration, clock.GetUtcNow(), Page: default, marked, Unreadable: [], Count: 0);
        if (SqliteEntryScan.ViewerLeads(session, query)) return WithRowsOfViewer(snapshot, session, query);

        var page = RecordPage.Take(SqliteEntryScan.Read(session, query), query.PageSize);
        var unreadable = Texts(
            session,
            $"select t.key from record_tag t where {isVisible} and {WithTag} limit {EntryQuery.UnreadableMax}",
            [.. prefix, query.Kind, EntryTags.Unreadable(query.Index), query.Viewer]);
        var count = query.Counts ? SqliteEntryScan.Count(session, query) : 0;
        return snapshot with { Page = page, Unreadable = unreadable, Count = count };
    }

    private static EntrySnapshot WithRowsOfViewer(EntrySnapshot snapshot, SqliteSession session, EntryQuery query)
    {
        var positions = SqliteListing.ReadTags(session, query.Visible)
            .Select(row => new EntryPosition(EntryTags.Find(row.Tags, query.Index) ?? "", row.Key))
            .ToList();
        var matches = positions.FindAll(position => query.Contains(position.Entry));
        var first = matches.Where(query.IsAfterCursor).Order(Comparer<EntryPosition>.Create(query.Compare)).Take(query.Limit);
        var unreadable = EntryTags.Unreadable(query.Index);
        var unreadableKeys = positions.Where(position => position.Entry == unreadable).Select(position => position.Key);
        return snapshot with
        {
            Page = RecordPage.Take(first.Select(position => SqliteEntryScan.ReadRow(session, query.Kind, position.Key)), query.PageSize),
            Unreadable = [.. unreadableKeys.Order(StringComparer.Ordinal).Take(EntryQuery.UnreadableMax)],
            Count = query.Counts ? matches.Count : 0,
        };
    }

    private static List<string> Texts(SqliteSession session, string sql, object?[] arguments)
        => [.. session.Rows(sql, row => row.GetString(0), arguments)];

    private static List<IndexRegistration> Registrations(SqliteSession session)
        => [.. Texts(session, $"select m.value from meta m where {IsRegistration}", []).Select(IndexRegistration.Parse)];

    private static string Lacks(string row, string id)
        => $"{row}.status = '{EntryTags.Status}' "
            + $"and not exists (select 1 from json_each({row}.tags) e where instr(e.value, char(1) || {id}) = 1)";

    // They name their kinds, so that a write of any other kind costs one comparison.
    private static string Triggers(IEnumerable<string> kinds)
    {
        var list = string.Join(", ", kinds.Select(kind => $"'{kind.Replace("'", "''", StringComparison.Ordinal)}'"));
        var mark =
            $"""
            insert or ignore into record_tag select m.value ->> 'mark', new.kind, new.key from meta m
            where {OfKind("new")} and not m.value ->> 'isDropped' and {Lacks("new", "(m.value ->> 'id')")};
            """;
        var unmark =
            $"""
            delete from record_tag
            where kind = old.kind and key = old.key and tag in (select m.value ->> 'mark' from meta m where {OfKind("old")});
            """;
        return
            $"""
            drop trigger if exists record_mark_insert;
            drop trigger if exists record_mark_update;
            drop trigger if exists record_mark_delete;
            create trigger record_mark_insert after insert on record when new.kind in ({list}) begin {mark} end;
            create trigger record_mark_update after update of tags, status on record
                when new.kind in ({list}) and (old.tags <> new.tags or old.status <> new.status) begin {unmark} {mark} end;
            create trigger record_mark_delete after delete on record when old.kind in ({list}) begin {unmark} end;
            """;

        // The range alone selects the registrations, so no other value of the table is read as JSON.
        static string OfKind(string row)
            => $"m.key > '{IndexRegistration.KeyPrefix}' || {row}.kind || ':' "
                + $"and m.key < '{IndexRegistration.KeyPrefix}' || {row}.kind || ';'";
    }

    private Task<T> WriteAsync<T>(Func<SqliteSession, T> write, CancellationToken cancellationToken)
        => writer.RunAsync(session => session.Transaction(() => write(session)), cancellationToken);
}
