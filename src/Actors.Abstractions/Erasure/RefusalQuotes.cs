namespace Actors.Erasure;

/// <summary>A refusal can quote its entity's data. So a stored copy names the entity, by which a purge finds it.</summary>
internal static class RefusalQuotes
{
    /// <summary>What a purge leaves of a copy.</summary>
    internal const string Purged = "The entity that has refused was purged.";

    /// <param name="record">The entity, such as "entity/stock/apple".</param>
    /// <param name="text">What it has said.</param>
    internal static string Write(string record, string text) => $"{Introduce(record)}{text}";

    internal static bool Quotes(string? text, IEnumerable<PurgeTarget> records)
        => text is not null && records.Any(record => text.Contains(Introduce($"{record.Kind}/{record.Key}"), StringComparison.Ordinal));

    private static string Introduce(string record) => $"'{record}' refused: ";
}
