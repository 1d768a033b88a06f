namespace Actors.Storage;

/// <summary>Decides whether the configured databases are one store.</summary>
internal static class MemberRules
{
    internal const string SameOrder = "Nothing was changed. Configure the same databases in the same order as at the first start. "
        + "To add one, start this release once without it, and then put it at the end.";

    /// <summary>Returns the ids that most of the databases have recorded for their store, or null if none has any that fit.</summary>
    internal static string[]? RecordedIds(IReadOnlyList<Inspected> databases, bool canGrow) => databases
        .Select(database => database.Facts?.Members)
        .OfType<string>()
        .CountBy(members => members)
        .OrderByDescending(vote => vote.Value)
        .Select(vote => vote.Key.Split(','))
        .FirstOrDefault(ids => ids.Length == databases.Count || (canGrow && ids.Length < databases.Count));

    /// <summary>Returns why the databases cannot be used together, or null. Those that did not answer are left out.</summary>
    /// <param name="databases">All databases, in their order.</param>
    /// <param name="ids">The ids that they must have, if they are known.</param>
    internal static string? Explain(IReadOnlyList<Inspected> databases, string[]? ids)
        => ExplainDoubled(databases) ?? ExplainStranger(databases, ids) ?? ExplainSlots(databases) ?? ExplainEmpty(databases);

    internal static string? ExplainDoubled(IReadOnlyList<Inspected> databases)
    {
        var seen = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var (index, place, facts) in Answered(databases))
        {
            var identity = facts.Id ?? facts.Location;
            if (seen.TryAdd(identity, index)) continue;
            return $"{place} is configured twice, or is a copy: numbers {seen[identity] + 1} and {index + 1} of the list are the same "
                + "database. Nothing was changed. Configure each database once.";
        }

        return null;
    }

    private static string? ExplainStranger(IReadOnlyList<Inspected> databases, string[]? ids)
    {
        if (ids is null) return null;
        foreach (var (index, place, facts) in Answered(databases))
        {
            // One of this store at another position is reported by its slots.
            if (ids.Contains(facts.Id)) continue;
            var fault = facts.IsEmpty ? "is empty" : $"belongs to another store (its id is {facts.Id ?? "missing"})";
            return $"{place} {fault}, but the other databases expect the one with the id {ids[index]} as number {index + 1} of the list. "
                + "Nothing was changed. Correct its address. If it was lost, restore a backup of all databases.";
        }

        return null;
    }

    private static string? ExplainSlots(IReadOnlyList<Inspected> databases)
    {
        var ranges = SlotRange.Split(databases.Count);
        foreach (var (index, place, facts) in Answered(databases))
        {
            if (facts.IsEmpty || facts.Slots == ranges[index].ToString()) continue;
            return $"{place} was created with slots {facts.Slots} and cannot be used with {ranges[index]}, because records would not be "
                + $"found. {SameOrder}";
        }

        return null;
    }

    // Without recorded ids. An empty database beside unused ones is a first start that was interrupted, or runs at the same time.
    private static string? ExplainEmpty(IReadOnlyList<Inspected> databases)
    {
        if (!Answered(databases).Any(database => database.Facts.IsUsed)) return null;
        return Answered(databases)
            .Where(database => database.Facts.IsEmpty)
            .Select(database => $"{database.Place} is empty, but the other databases have records, so some of those would be missing. "
                + "Nothing was changed. Correct its address. If it was lost, restore a backup of all databases.")
            .FirstOrDefault();
    }

    private static IEnumerable<(int Index, string Place, DatabaseFacts Facts)> Answered(IReadOnlyList<Inspected> databases)
    {
        foreach (var (index, database) in databases.Index())
        {
            if (database.Facts is { } facts) yield return (index, database.Place, facts);
        }
    }
}

/// <summary>A database with its facts, or with the exception of its outage.</summary>
internal sealed record Inspected(string Place, DatabaseFacts? Facts, Exception? Outage = null);
