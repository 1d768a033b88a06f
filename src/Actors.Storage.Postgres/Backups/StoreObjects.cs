using Actors.Storage.Backups;

namespace Actors.Storage.Postgres.Backups;

/// <summary>
/// Tells the store's objects, of every release, from those that users have put into its schema. Theirs may need roles, extensions or other
/// schemas that a target lacks, so only ours are restored.
/// </summary>
internal static class StoreObjects
{
    private const string Sequence = "event_position_seq";

    // Objects with a lower oid are part of every database.
    private const int FirstUserOid = 16384;

    private static readonly string[] Tables = [.. DatabaseContents.Tables, "record_tag", "meta"];
    private static readonly string[] Indexes =
        ["record_due", "record_status", "record_tags", "record_start", "receipt_expiry", .. RecordIndexes.All.Select(index => index.Name)];
    private static readonly string[] Functions =
    [
        "check_fence(text, bigint)", "index_tags()", "mark_unindexed()", "refuse_earlier_build()", UnlistedTags.Function,
        PostgresOwners.Function,
    ];
    private static readonly string[] Triggers =
    [
        "record_tag_insert", "record_tag_update", "record_tag_delete", "refuse_earlier_build",
        "record_mark_insert", "record_mark_update", "record_mark_delete",
    ];

    // As 'pg_restore --list' names them. The target has the table meta already, as its mark.
    private static readonly string[] Entries =
    [
        .. Tables.Select(table => $"TABLE DATA actors {table} "),
        .. Tables.Except(["meta"]).SelectMany(table => new[] { $"TABLE actors {table} ", $"CONSTRAINT actors {table} {table}_pkey " }),
        .. Indexes.Select(index => $"INDEX actors {index} "),
        .. Functions.Select(function => $"FUNCTION actors {function} "),
        .. Triggers.Select(trigger => $"TRIGGER actors record {trigger} "),
        $"SEQUENCE actors {Sequence} ",
        $"SEQUENCE SET actors {Sequence} ",
    ];

    // As pg_identify_object names them.
    private static readonly string[] Identities =
    [
        .. Tables.SelectMany(table => new[] { $"table actors.{table}", $"table constraint {table}_pkey on actors.{table}" }),
        .. Indexes.Select(index => $"index actors.{index}"),

        // These are not restored. They can be dropped during a dump, and a mover builds them when it needs them.
        .. MovedTable.All.Select(table => $"index actors.{table.Index}"),
        .. MoveLogSchema.Tables.Select(table => $"table actors.{table}"),
        .. MoveLogSchema.Triggers.Select(trigger => $"trigger {trigger.Name} on actors.{trigger.Table}"),
        $"function actors.{MoveLogSchema.Function}",

        .. Functions.Select(function => $"function actors.{Qualify(function)}"),
        .. Triggers.Select(trigger => $"trigger {trigger} on actors.record"),
        $"sequence actors.{Sequence}",
    ];

    private static readonly string OurTables =
        $"select oid from pg_class where relnamespace = to_regnamespace('actors') and relname in ('{string.Join("', '", Tables)}')";

    // Defaults and checks, which a dump has in the statement that creates their table.
    private static readonly string Inline =
        $"""
        select tableoid, oid from pg_attrdef where adrelid in ({OurTables})
        union all select tableoid, oid from pg_constraint where conrelid in ({OurTables}) and contype in ('c', 'n')
        """;

    /// <summary>Whether a line of 'pg_restore --list', such as "7; 1259 16390 TABLE actors record owner", is to be restored.</summary>
    internal static bool IsRestored(string line)
        => line.Split(' ', 4) is [not ";", _, _, var entry] && Entries.Any(start => entry.StartsWith(start, StringComparison.Ordinal));

    /// <summary>Names the other objects in the schema, and on our tables.</summary>
    internal static IEnumerable<string> FindOthers(PostgresLink link) => link.ReadTexts(
        $"""
        select distinct o.type || ' ' || o.identity from pg_depend d, pg_identify_object(d.classid, d.objid, 0) o
        where (d.refclassid = 'pg_namespace'::regclass and d.refobjid = to_regnamespace('actors') and d.deptype = 'n'
                or d.refclassid = 'pg_class'::regclass and d.refobjid in ({OurTables}) and d.deptype = 'a')
            and (d.classid, d.objid) not in ({Inline})
            and not exists (select from pg_depend e where (e.classid, e.objid) = (d.classid, d.objid) and e.deptype = 'e')
        """).Except(Identities).Order(StringComparer.Ordinal);

    /// <summary>Names the other objects without which our tables cannot be created, because a user has altered these.</summary>
    internal static List<string> FindNeeded(PostgresLink link) => link.ReadTexts(
        $"""
        select distinct o.type || ' ' || o.identity from pg_depend d, pg_identify_object(d.refclassid, d.refobjid, 0) o
        where (d.classid = 'pg_class'::regclass and d.objid in ({OurTables}) or (d.classid, d.objid) in ({Inline}))
            and d.refobjid >= {FirstUserOid} and d.refclassid <> 'pg_namespace'::regclass
            and not (d.refclassid = 'pg_class'::regclass and d.refobjid in ({OurTables}))
        """);

    /// <summary>
    /// Returns the arguments that keep pg_dump from users' tables, which may be large or unreadable, and from those of a move, which can be
    /// dropped at any time.
    /// </summary>
    internal static List<string> Exclusions(PostgresLink link) => link.ReadTexts(
        $"""
        select '--exclude-table=actors."' || replace(relname, '"', '""') || '"' from pg_class
        where relnamespace = to_regnamespace('actors') and relkind in ('r', 'p', 'v', 'm', 'S', 'f')
            and oid not in ({OurTables}) and relname <> '{Sequence}'
        union select '--exclude-table=actors."' || name || '"' from unnest(array['{string.Join("', '", MoveLogSchema.Tables)}']) name
        """);

    private static string Qualify(string function)
        => function.Replace("(text", "(pg_catalog.text", StringComparison.Ordinal).Replace(", ", ",", StringComparison.Ordinal);
}
