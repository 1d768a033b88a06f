namespace Actors.Outboxes;

/// <summary>What applications and silos agree on.</summary>
internal static class OutboxRules
{
    internal const string GrainType = "outbox";
    internal const string GrainKey = "0";

    /// <summary>How often a process reports while its outbox has failed messages.</summary>
    internal static readonly TimeSpan ReportPeriod = TimeSpan.FromSeconds(2);

    /// <summary>How long a process has for an answer. A list must arrive within its caller's own time limit.</summary>
    internal static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(4);

    /// <summary>Returns a name that fits into a path, a right and a command line.</summary>
    internal static string NameOf(string? application, string context)
    {
        var name = string.IsNullOrEmpty(application) ? context : $"{application}.{context}";
        return string.Concat(name.Select(character => char.IsLetterOrDigit(character) || character is '.' or '_' ? character : '-'));
    }
}
