using Actors.Schedules;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges schedules.</summary>
internal static class ScheduleFindings
{
    internal static Finding Of(ScheduleProblem problem)
    {
        var advice = $"See why: {Command("runs", problem.Name)}";
        return new Finding(ScheduleRunNotDone, SubjectOf(problem.Name), $"The last run of {problem.Name} was not done", advice)
        {
            Detail = problem.Code,
            Since = problem.Since,
        };
    }

    internal static IEnumerable<Finding> Of(ScheduleDescription schedule)
    {
        var (name, subject) = (schedule.Name, SubjectOf(schedule.Name));
        if (schedule.Health is { FailedRuns: > 0 } health)
        {
            var noun = schedule.Schedule.Target.IsJob ? "job" : "saga";
            var advice = $"Fix the cause. The next {noun} that succeeds ends this. See the runs: {Command("runs", name)}";
            yield return new Finding(ScheduleFailing, subject, $"The {noun}s of the schedule {name} fail", advice)
            {
                Detail = $"{Amounts.Of(health.FailedRuns, noun)} in a row had an error.",
            };
        }

        if (schedule.IsOrphaned)
        {
            var advice = $"It does not run. If you have removed its AddSchedule, delete it: {Command("delete", name)}";
            yield return new Finding(ScheduleOrphaned, subject, $"No running silo registers the schedule {name}", advice);
        }

        if (schedule.Warning is { } warning)
        {
            var advice = $"Check its times: {Command("get", name)}";
            yield return new Finding(ScheduleTimes, subject, $"The schedule {name} may not run when it is meant to", advice)
            {
                PrivateDetail = warning,
            };
        }

        if (schedule.IsPaused)
        {
            yield return new Finding(SchedulePaused, subject, $"The schedule {name} is paused", $"To continue: {Command("resume", name)}")
            {
                PrivateDetail = schedule.Reason,
            };
        }
    }

    /// <summary>Stands for the findings of a code that are not listed.</summary>
    internal static Finding OfMore(FindingCode code, long count) => new(
        code,
        new FindingSubject(SubjectKind.Schedule),
        $"{Amounts.Of(count, "more schedule")} {(count == 1 ? "has" : "have")} the finding {WireNames.Of(code)}",
        "See all: actors schedule list")
    {
        Count = count,
    };

    private static FindingSubject SubjectOf(string name) => new(SubjectKind.Schedule, name);

    private static string Command(string verb, string name) => Shell.Command($"actors schedule {verb}", name);
}
