using System.Globalization;
using Actors.Hosting;
using Actors.Storage.Sqlite.Import;
using Actors.Upgrades;

namespace Actors.Storage.Sqlite;

/// <summary>
/// The schema as a list of migration steps. The entry <c>schema</c> in the table <c>meta</c> is the number of steps that the file has.
/// </summary>
internal static class SqliteSchema
{
    // Tags are in the row, to be read with it, and in a table of their own, to find records by them: SQLite cannot index the items of a
    // JSON column. Triggers keep both equal; a write that keeps the tags fires none.
    private static readonly SchemaStep[] Steps =
    [
        """
        create table record (id integer primary key, kind text not null, key text not null, slot integer not null,
            version integer not null, state text not null, status text not null, tags text not null, due_at integer,
            updated_at integer not null);
        create unique index record_key on record (kind, key);
        create index record_due on record (due_at, slot) where due_at is not null;
        create index record_status on record (kind, status, key);
        create table record_tag (tag text not null, kind text not null, key text not null, primary key (tag, kind, key)) without rowid;
        create trigger record_tag_insert after insert on record when new.tags <> '[]' begin
            insert or ignore into record_tag select value, new.kind, new.key from json_each(new.tags);
        end;
        create trigger record_tag_update after update of tags on record when old.tags <> new.tags begin
            delete from record_tag where kind = old.kind and key = old.key and tag in (select value from json_each(old.tags));
            insert or ignore into record_tag select value, new.kind, new.key from json_each(new.tags);
        end;
        create trigger record_tag_delete after delete on record when old.tags <> '[]' begin
            delete from record_tag where kind = old.kind and key = old.key and tag in (select value from json_each(old.tags));
        end;
        create table event (position integer primary key autoincrement, id blob not null, kind text not null, key text not null,
            version integer not null, type text not null, data text not null, at integer not null);
        create table receipt (id blob primary key, body_hash blob not null, reply text not null, expires_at integer not null);
        create index receipt_expiry on receipt (expires_at);
        create table slot_floor (kind text not null, slot integer not null, floor integer not null, primary key (kind, slot)) without rowid;
        insert into meta values ('id', lower(hex(randomblob(4)))), ('feed_floor', '0.0.0');
        """,
        "alter table event add column by text not null default ''",
        SqliteUpgrade.Step,
        """
        alter table record add column ready_at integer;
        alter table record add column lane text;
        create index record_ready on record (kind, ready_at, key, lane) where ready_at is not null;
        create index record_lane on record (kind, lane, ready_at, key) where lane is not null;
        """,
        $"create index if not exists record_unowned on record (kind, key) where {SqliteOwners.IsUnowned("record")}",
    ];

    // Not a step: files of one number exist with and without it.
    private static readonly string AddStarts =
        $"""
        alter table record add column start integer not null default 0;
        create index record_start on record (kind, status, start, key) where {StartQuery.IsIndexed};
        """;

    internal static int Latest => Steps.Length;

    /// <summary>Returns the id of the database.</summary>
    internal static string Migrate(SqliteSession session, string path, SlotRange slots)
    {
        EarlierFreeSpace.Clear(session, path);
        return RunSteps(session, path, slots);
    }

    private static string RunSteps(SqliteSession session, string path, SlotRange slots) => session.Transaction(() =>
    {
        var encoding = (string)session.Scalar("pragma encoding")!;
        if (encoding != "UTF-8") throw new ActorsSetupException($"The file '{path}' has the encoding {encoding}, but UTF-8 is required. Use another file.");
        var found = ReadVersion(session, path);
        session.Once("create table if not exists meta (key text primary key, value text not null) without rowid");
        foreach (var (index, step) in Steps.Index().Skip(found))
        {
            if (step.OnlyIf is { } query && session.Scalar(query) is null) continue;
            session.Once(step.Sql);
            SetMeta(session, "schema", (index + 1).ToString(CultureInfo.InvariantCulture));
        }

        if (session.Scalar("select 1 from sqlite_schema where name = 'record_start'") is null) session.Once(AddStarts);
        AddEventMetadata(session);
        Pin(session, path, "slot_hash", Slots.HashVersion.ToString(CultureInfo.InvariantCulture));
        Pin(session, path, "slots", slots.ToString());
        return Meta(session, "id")!;
    });

    /// <summary>Not a step: files of one number exist with and without the column. It rewrites no row.</summary>
    internal static void AddEventMetadata(SqliteSession session)
    {
        if (session.Scalar("select 1 from pragma_table_info('event') where name = 'metadata'") is not null) return;
        session.Once("alter table event add column metadata text");
    }

    /// <exception cref="ActorsSetupException">This build does not know the version.</exception>
    internal static int ReadVersion(SqliteSession session, string path)
    {
        if (session.Scalar("select 1 from sqlite_schema where name = 'meta'") is null) return 0;

        Retirement.Refuse(session, path);
        var text = Meta(session, "schema");
        if (text is null && session.Scalar("select 1 from sqlite_schema where name = 'record'") is not null)
        {
            throw new ActorsSetupException(SchemaVersion.ExplainMissing($"The file '{path}'", "delete the file"));
        }

        if (SchemaVersion.TryParse(text, Latest, out var version)) return version;
        throw new ActorsSetupException(SchemaVersion.ExplainUnknown($"The file '{path}'", text, Latest));
    }

    internal static string? Meta(SqliteSession session, string key) => (string?)session.Scalar("select value from meta where key = $1", key);

    internal static void SetMeta(SqliteSession session, string key, string value)
        => session.Execute("insert into meta values ($1, $2) on conflict (key) do update set value = excluded.value", key, value);

    private static void Pin(SqliteSession session, string path, string key, string value)
    {
        var found = Meta(session, key);
        if (found is null) SetMeta(session, key, value);
        else if (found != value)
        {
            throw new ActorsSetupException(
                $"The file '{path}' was created with {key} {found} and cannot be used with {value}, because records would not be found. "
                + "Configure the same databases in the same order as at the first start.");
        }
    }
}
