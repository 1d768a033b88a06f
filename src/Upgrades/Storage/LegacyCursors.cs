using System.Collections.Immutable;
using System.Globalization;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>Reads the cursors of 0.1.0, which have "transaction.row" for each database, in the order of the settings.</summary>
internal static class LegacyCursors
{
    /// <summary>Returns a cursor with placeholders for the ids of the databases, or null if the parts have another format.</summary>
    internal static FeedCursor? TryParse(IEnumerable<string> parts)
    {
        var cursor = FeedCursor.Start;
        foreach (var (index, part) in parts.Index())
        {
            if (FeedPosition.TryParse($"{part}.0") is not { } position) return null;
            cursor = cursor.With(Placeholder(index), position == default ? FeedPosition.Origin : position);
        }

        return cursor;
    }

    /// <summary>Replaces the placeholders. A cursor of another number of databases keeps them, and is refused as foreign.</summary>
    internal static FeedCursor Resolve(FeedCursor cursor, ImmutableArray<string> founders)
    {
        if (cursor.Positions.Count != founders.Length) return cursor;

        var resolved = FeedCursor.Start;
        for (var index = 0; index < founders.Length; index++)
        {
            if (!cursor.Positions.TryGetValue(Placeholder(index), out var position)) return cursor;
            resolved = resolved.With(founders[index], position);
        }

        return resolved;
    }

    private static string Placeholder(int index) => string.Create(CultureInfo.InvariantCulture, $"#{index}");
}
