using System.Globalization;

namespace Actors.Overview;

/// <summary>Numbers and durations in the words of findings.</summary>
internal static class Amounts
{
    /// <summary>Returns a number with its noun: "1 job", "1,000 jobs".</summary>
    internal static string Of(long count, string noun)
        => string.Create(CultureInfo.InvariantCulture, $"{count:N0} {noun}{(count == 1 ? "" : "s")}");

    internal static string Of(TimeSpan time) => time switch
    {
        { TotalMinutes: < 2 } => Of((long)Math.Ceiling(time.TotalSeconds), "second"),
        { TotalHours: < 2 } => Of((long)Math.Round(time.TotalMinutes), "minute"),
        _ => Of((long)Math.Round(time.TotalHours), "hour"),
    };
}
