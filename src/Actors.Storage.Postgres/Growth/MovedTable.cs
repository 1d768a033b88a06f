using System.Globalization;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>A table whose rows move with their units, and the SQL for that.</summary>
/// <param name="Table">Its name.</param>
/// <param name="Name">
/// A text that identifies a row and begins with its unit. One index on it finds the rows of consecutive units, and no other query can use
/// that index.
/// </param>
/// <param name="Mark">Two values, of which one changes with every write of a row.</param>
/// <param name="Large">The column that can be large.</param>
/// <param name="Key">The columns of the primary key.</param>
/// <param name="Others">The other columns.</param>
internal sealed record MovedTable(string Table, string Name, string Mark, string Large, string Key, string[] Others)
{
    // Gives every unit four digits, so that texts sort as the numbers do.
    private const int UnitBase = 1000;

    internal static MovedTable Records { get; } = new(
        "record",
        $"(({OwnedRows.UnitOf("record")} + {UnitBase})::text || kind || ' ' || key) collate \"C\"",
        "version, updated_at",
        "state",
        "kind, key",
        ["slot", "version", "state", "status", "due_at", "tags", "updated_at", "start", "ready_at", "lane"]);

    /// <summary>The name of a receipt without a unit is null.</summary>
    internal static MovedTable Receipts { get; } = new(
        "receipt",
        $"((unit + {UnitBase})::text || id::text) collate \"C\"",
        "0::bigint, expires_at",
        "reply",
        "id",
        ["body_hash", "reply", "expires_at", "unit"]);

    internal static IReadOnlyList<MovedTable> All { get; } = [Records, Receipts];

    internal string Index => $"{Table}_moves";

    internal string CreateIndex => $"create index concurrently {Index} on actors.{Table} (({Name}))";

    /// <summary>Name, mark and size of the first $3 rows after $1, through $2.</summary>
    internal string List => $"select {Name}, {Mark}, octet_length({Large}) {InRange} order by 1 limit $3";

    /// <summary>Name, mark and size of the rows with the names $1.</summary>
    internal string ListNamed => $"select {Name}, {Mark}, octet_length({Large}) from actors.{Table} where {Name} = any ($1)";

    /// <summary>The rows with the names $1, as JSON.</summary>
    internal string Fetch
        => $"select coalesce(json_agg(r), '[]')::text from (select {Columns} from actors.{Table} where {Name} = any ($1)) r";

    /// <summary>Stores the rows of the JSON $1.</summary>
    internal string Store =>
        $"""
        insert into actors.{Table} ({Columns}) select {Columns} from json_populate_recordset(null::actors.{Table}, $1::json)
        on conflict ({Key}) do update set {string.Join(", ", Others.Select(column => $"{column} = excluded.{column}"))}
        """;

    internal string DeleteNamed => $"delete from actors.{Table} where {Name} = any ($1)";

    internal string Columns => $"{Key}, {string.Join(", ", Others)}";

    private string InRange => $"from actors.{Table} where {Name} > $1 and {Name} <= $2";

    /// <summary>Returns a text before the names of a unit, and after those of all lower ones.</summary>
    internal static string Before(int unit) => (unit + UnitBase).ToString(CultureInfo.InvariantCulture);

    internal static int UnitOf(string name) => int.Parse(name.AsSpan(0, 4), CultureInfo.InvariantCulture) - UnitBase;

    internal NpgsqlBatchCommand Delete(string after, string through)
        => Sql.Command($"delete {InRange}", Sql.Text(after), Sql.Text(through));

    /// <summary>Returns the name of the row that has a number of rows before it in a range; null if the range has no more.</summary>
    internal async Task<string?> FindAsync(
        PinnedSource side, MemberView seen, (string After, string Through) range, int rows, CancellationToken cancellationToken)
    {
        var query = Sql.Command(
            $"select {Name} {InRange} order by 1 offset $3 limit 1", Sql.Text(range.After), Sql.Text(range.Through), Sql.Long(rows));
        return (await side.ReadAsync(seen, query, row => row.GetString(0), cancellationToken).ConfigureAwait(false)).SingleOrDefault();
    }
}
