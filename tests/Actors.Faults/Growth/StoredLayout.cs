using System.Globalization;
using System.Text.Json;

namespace Actors.Faults.Growth;

/// <summary>What a database says that it owns. Units 0 to 1023 are slots, and 1024 to 2047 their locks.</summary>
/// <param name="Held">The units that it owns.</param>
/// <param name="Remains">The units whose records it still has to delete.</param>
/// <param name="Peer">The id of the other database of its move; null without a move.</param>
internal sealed record StoredLayout(IReadOnlySet<int> Held, IReadOnlySet<int> Remains, string? Peer)
{
    internal const int Slots = 1024;

    internal bool IsAtRest => Peer is null && Remains.Count == 0;

    internal static StoredLayout Parse(string json)
    {
        using var document = JsonDocument.Parse(json);
        var layout = document.RootElement;
        var isMoving = layout.TryGetProperty("move", out var move) && move.ValueKind == JsonValueKind.Object;
        return new StoredLayout(Units(layout.Text("held")), Units(layout.Text("remains")), isMoving ? move.Text("peer") : null);
    }

    private static HashSet<int> Units(string ranges)
    {
        HashSet<int> units = [];
        foreach (var range in ranges.Split(',', StringSplitOptions.RemoveEmptyEntries))
        {
            var ends = range.Split('-').Select(end => int.Parse(end, CultureInfo.InvariantCulture)).ToList();
            units.UnionWith(Enumerable.Range(ends[0], ends[^1] - ends[0] + 1));
        }

        return units;
    }
}
