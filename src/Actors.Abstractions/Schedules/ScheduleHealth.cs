using System.Collections.Immutable;

namespace Actors.Schedules;

/// <summary>What has become of a schedule's runs.</summary>
/// <param name="Outcomes">The current status of the jobs or sagas that were read, by the id of their run.</param>
/// <param name="FailedRuns">How many of the latest have failed or retry; 0 unless that means that the schedule fails.</param>
/// <param name="HasRunNotDone">Whether the last run could not start its job or saga, or send its command.</param>
[GenerateSerializer, Immutable, Alias("Actors.Schedules.ScheduleHealth")]
internal sealed record ScheduleHealth(
    [property: Id(0)] ImmutableDictionary<string, string> Outcomes, [property: Id(1)] int FailedRuns, [property: Id(2)] bool HasRunNotDone)
{
    internal bool IsFailing => FailedRuns > 0 || HasRunNotDone;
}
