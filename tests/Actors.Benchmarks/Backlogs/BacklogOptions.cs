using Actors.Benchmarks.Jobs;

namespace Actors.Benchmarks.Backlogs;

/// <summary>The options of the lines about backlogs. The rate of jobs takes the sides too.</summary>
internal sealed record BacklogOptions
{
    internal static readonly string[] AllSides = ["Actors", "Hangfire", "Wolverine", "Quartz", JobApp.OnSqlite, JobApp.WithOutbox];
    internal static readonly string[] Limits = ["concurrency", "rate", "hold"];
    internal static readonly string[] DueWork = ["timers", "sagas"];

    /// <summary>The number of jobs, timers or sagas.</summary>
    internal int Size { get; init; } = 100_000;

    /// <summary>How long an application works before each window that is measured.</summary>
    internal TimeSpan WarmUp { get; init; } = TimeSpan.FromSeconds(20);

    internal IReadOnlyList<string> Sides { get; init; } = AllSides;

    internal IReadOnlyList<string> Cases { get; init; } = [.. Limits, .. DueWork];

    /// <summary>Returns the names in a list with commas; null if one is unknown.</summary>
    internal static string[]? Choose(string list, string[] known)
    {
        var names = list.Split(',');
        var chosen = Array.FindAll(known, name => names.Contains(name, StringComparer.OrdinalIgnoreCase));
        return chosen.Length == names.Length ? chosen : null;
    }
}
