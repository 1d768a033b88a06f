using System.Text.Json.Serialization;

namespace Actors.Storage.Backups;

/// <summary>What one database of a backup has.</summary>
/// <param name="Id">The id of the database; null in a store of 0.1.0.</param>
/// <param name="Slots">Its slots.</param>
/// <param name="Schema">The version of its schema.</param>
/// <param name="Rows">The number of rows in each of <see cref="Tables"/>.</param>
internal sealed record DatabaseContents(string? Id, string Slots, string Schema, IReadOnlyDictionary<string, long> Rows)
{
    /// <summary>The tables that every release has.</summary>
    internal static IReadOnlyList<string> Tables { get; } = ["record", "event", "receipt", "slot_floor"];

    /// <summary>Whether slots can have moved, so that <see cref="Slots"/> are only those that it was created with.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSealed { get; init; }

    internal static DatabaseContents Of(IReadOnlyDictionary<string, string> meta, Func<string, long> countRows) => new(
        meta.GetValueOrDefault("id"),
        meta.GetValueOrDefault("slots", ""),
        meta.GetValueOrDefault("schema", ""),
        Tables.ToDictionary(table => table, countRows))
    {
        IsSealed = meta.ContainsKey(MetaKeys.Layout),
    };

    /// <summary>Returns the first difference, as the rest of a sentence about this database; null if there is none.</summary>
    internal string? DifferenceFrom(DatabaseContents expected)
    {
        if (Id != expected.Id) return $"has the id '{Id}' instead of '{expected.Id}'";
        if (Slots != expected.Slots) return $"has the slots '{Slots}' instead of '{expected.Slots}'";
        if (Schema != expected.Schema) return $"has schema version '{Schema}' instead of '{expected.Schema}'";
        return Tables
            .Where(table => Rows[table] != expected.Rows[table])
            .Select(table => $"has {Rows[table]} rows in the table '{table}' instead of {expected.Rows[table]}")
            .FirstOrDefault();
    }
}
