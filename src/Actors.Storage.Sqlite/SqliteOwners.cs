namespace Actors.Storage.Sqlite;

/// <summary>The conditions of <see cref="OwnerTags"/> in SQLite.</summary>
internal static class SqliteOwners
{
    /// <summary>The condition of the index <c>record_unowned</c>. A quote inside a tag is escaped, so these find only beginnings.</summary>
    internal static string IsUnowned(string row)
        => $"instr({row}.kind, '{StoredKind.Owned.Name}') = 1 "
            + $"and instr({row}.tags, '[\"{OwnerTags.Prefix}') = 0 and instr({row}.tags, ',\"{OwnerTags.Prefix}') = 0";

    /// <summary>The condition for the record <c>r</c> and the placeholder of a tag.</summary>
    internal static string HasTag(string tag) => $"exists (select 1 from json_each(r.tags) o where o.value = {tag})";

    /// <summary>The condition for the record <c>r</c> and the placeholder of the viewer.</summary>
    internal static string IsVisible(string viewer) => $"({HasTag(viewer)} or {IsUnowned("r")})";
}
