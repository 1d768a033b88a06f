namespace Actors.Calls;

/// <summary>The grain methods that wait for up to 5 s before they answer.</summary>
internal static class Polls
{
    /// <summary>Orleans' default. An application's own timeout may be shorter than a poll, and would cut each one off.</summary>
    internal const string ResponseTimeout = "00:00:30";
}
