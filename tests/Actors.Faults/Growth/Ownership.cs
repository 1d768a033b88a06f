using System.Globalization;
using Actors.Tests.Support;
using Actors.Tests.Support.Histories;

namespace Actors.Faults.Growth;

/// <summary>Who has what, when all moves are over.</summary>
internal static class Ownership
{
    private const int Slots = StoredLayout.Slots;

    private static readonly string StoredUnits =
        $"select string_agg(distinct (slot + case kind when 'lock' then {Slots} else 0 end)::text, ',') from actors.record";

    /// <summary>Each slot and its locks have one owner, which is not the drained database. No other database has their records.</summary>
    internal static async Task<HistoryVerdict> CheckAsync(IReadOnlyList<StoreDatabase> databases, StoreDatabase drained)
    {
        List<string> violations = [];
        var owners = new int[2 * Slots];
        foreach (var database in databases)
        {
            var layout = (await Eventually.ReadAsync(database.LayoutAsync, one => one is { IsAtRest: true }, $"{database} is at rest"))!;
            foreach (var unit in layout.Held) owners[unit]++;

            var slots = layout.Held.Count(unit => unit < Slots);
            if (slots != (database == drained ? 0 : Slots / 2)) violations.Add($"{database} has {slots} slots");
            if (database == drained && layout.Held.Count > 0) violations.Add($"{database} is drained, and has {layout.Held.Count} units");

            var stored = (await database.ScalarAsync(StoredUnits)).Split(',', StringSplitOptions.RemoveEmptyEntries);
            var strays = stored.Where(unit => !layout.Held.Contains(int.Parse(unit, CultureInfo.InvariantCulture)));
            violations.AddRange(strays.Select(unit => $"{database} has records of unit {unit}, which it does not own"));
        }

        violations.AddRange(owners.Index().Where(unit => unit.Item != 1).Select(unit => $"unit {unit.Index} has {unit.Item} owners"));
        return new HistoryVerdict(owners.Length, violations);
    }
}
