namespace Actors.Upgrades;

/// <summary>The rows of users' grains in a database of 0.1.0. Their text does not show which serializer wrote it.</summary>
internal static class LegacyGrainRows
{
    /// <summary>The prefix of such a state. No other state begins with "$", except an encrypted one.</summary>
    internal const string Mark = "$json:";

    /// <summary>
    /// The rest of an update of the table of records. The caller adds a condition that leaves out the states that begin with "$" or
    /// "base64:", which only 0.2.0 can have written.
    /// </summary>
    internal const string SetMarks =
        $"""
        set state = '{Mark}' || state
        where kind >= 'grain/' and kind < 'grain0' and state <> 'cleared'
        """;
}
