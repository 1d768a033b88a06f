using System.Globalization;
using Actors.Storage.Backups;

namespace Actors.Storage;

/// <summary>A step of a database's schema. The schema's number is that of the last step that was run.</summary>
/// <param name="Sql">The statements.</param>
/// <param name="OnlyIf">A query that returns a row if the step is needed; null if it always is.</param>
internal sealed record SchemaStep(string Sql, string? OnlyIf = null)
{
    public static implicit operator SchemaStep(string sql) => new(sql);
}

/// <summary>Reads the number of a schema.</summary>
internal static class SchemaVersion
{
    /// <summary>Returns false if this build does not know the version. A database without one is new, and has version 0.</summary>
    internal static bool TryParse(string? text, int latest, out int version)
        => int.TryParse(text ?? "0", NumberStyles.None, CultureInfo.InvariantCulture, out version) && version <= latest;

    /// <summary>Whether a restore or an import has begun, and may still be running.</summary>
    internal static bool IsUnfinished(string? text) => Unfinished.Find(text) is not null;

    internal static string ExplainMissing(string place, string removal)
        => $"{place} has the tables of Actors, but their table 'meta' is empty or incomplete. Nothing was changed. If a restore is "
            + $"running, wait for it. If a tool has emptied the tables, {removal} to begin a new store, or restore a backup.";

    internal static string ExplainUnknown(string place, string? text, int latest)
        => Unfinished.Find(text)?.Explain(place, "drop the schema 'actors' in each database")
        ?? $"{place} has schema version {text}, but this program only supports versions up to {latest}. Nothing was changed. "
            + "Run the newer program, or restore a backup from before the upgrade.";
}
