namespace Actors.Storage.Postgres;

/// <summary>Leaves the rows out of a query that a database has only as copies, or whose units the query asks another one for.</summary>
internal static class OwnedRows
{
    /// <summary>The setting of the transaction that has a "1" for each wanted unit.</summary>
    internal const string Setting = "actors.units";

    internal static string UnitOf(string row)
        => $"(case when {row}.kind = '{StoredKind.Apart.Name}' then {row}.slot + {Slots.Count} else {row}.slot end)";

    /// <summary>Returns a further condition for a row of records, or "" if the query needs none.</summary>
    internal static string And(bool filters, string row)
        => filters ? $" and get_bit((select current_setting('{Setting}')::varbit), {UnitOf(row)}) = 1" : "";

    /// <summary>Returns whether a query for a share needs the condition.</summary>
    /// <exception cref="LayoutChangedException">The database does not hold the share.</exception>
    internal static bool Filters(DatabaseLayout layout, UnitSet share)
        => layout.Held.Covers(share) ? layout.HasStrays || share.Count < layout.Held.Count : throw new LayoutChangedException();
}
