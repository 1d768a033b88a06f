namespace Actors.Outboxes;

/// <summary>What the findings and <c>actors outbox list</c> say about an outbox whose failed messages cannot be listed.</summary>
internal static class OutboxAdvice
{
    internal const string Silence = "Start its application. If that runs, see its log, and check its database.";

    internal const string Unreadable = "Messages wait there, and failed ones are not listed. The application's log has the cause.";

    private const int NamedMax = 10;

    /// <summary>Names the first of the places that cannot be read.</summary>
    internal static string Name(IReadOnlyList<string> places)
    {
        var more = places.Count > NamedMax ? $", and {places.Count - NamedMax} more" : "";
        return string.Join(", ", places.Take(NamedMax)) + more;
    }
}
