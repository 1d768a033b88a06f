using System.Diagnostics.Metrics;

namespace Actors.Schedules;

/// <summary>
/// The metrics of schedules, from the meter "Actors.Schedules". They have no label for the name, because users may create many.
/// </summary>
internal static class ScheduleInstruments
{
    private static readonly Meter Meter = new("Actors.Schedules");
    private static readonly Counter<long> Runs = Meter.CreateCounter<long>(
        "actors.schedule.runs", "{run}", "Occurrences and requested runs of schedules, by outcome.");

    /// <summary>Starts the series at 0, so that a rate includes the first run.</summary>
    internal static void Begin()
    {
        foreach (var outcome in new[] { "done", "skipped", "failed", "missed" }) Add(0, outcome);
    }

    internal static void Ended(ScheduleRun run)
    {
        Add(1, WireNames.Of(run.Status));
        Add(run.Missed, "missed");
    }

    private static void Add(long count, string outcome) => Runs.Add(count, new KeyValuePair<string, object?>("outcome", outcome));
}
