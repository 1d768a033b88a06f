namespace Actors.Storage.Backups;

/// <summary>A command that has marked its target, so that no silo creates an empty store there.</summary>
internal sealed record Unfinished(string Command)
{
    internal static Unfinished Restore { get; } = new("restore");

    internal static Unfinished Import { get; } = new("import");

    /// <summary>Follows the version of a schema. So silos of every release refuse the database, and their message shows why.</summary>
    internal string Suffix => $" (of an unfinished {Command}: repeat 'actors store {Command}')";

    /// <summary>Returns null if the version has no mark.</summary>
    internal static Unfinished? Find(string? schema)
        => new[] { Restore, Import }.FirstOrDefault(one => schema?.EndsWith(one.Suffix, StringComparison.Ordinal) == true);

    internal string Explain(string place, string giveUp)
        => $"{place} is the target of an unfinished {Command}. Wait for 'actors store {Command}', or repeat it if it has ended. "
            + $"To give it up and start with an empty store, {giveUp}.";
}
