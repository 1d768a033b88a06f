using Actors.Jobs;
using Actors.Sagas;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Judges jobs that have failed or are delayed, and their classes.</summary>
internal static class JobFindings
{
    private static readonly FindingFilter Scheduled = new(WireNames.Of(JobStatus.Scheduled));

    internal static IEnumerable<Finding> Of(OverviewReading reading, IReadOnlyList<JobStatistics> classes, IReadOnlyList<JobPause> pauses)
    {
        var overview = reading.Overview;
        var waiting = classes.ToDictionary(jobs => jobs.Name, jobs => jobs.Waiting);
        var paused = pauses.Select(pause => pause.Name).ToHashSet();
        var behind = classes.Where(jobs => jobs.IsBehind(isPaused: paused.Contains(jobs.Name))).ToList();

        foreach (var pause in pauses) yield return Of(pause, waiting.GetValueOrDefault(pause.Name));
        foreach (var jobs in behind) yield return OfBehind(jobs);
        foreach (var jobs in overview.StrandedSagas.Where(jobs => jobs.IsJob)) yield return Of(jobs);
        foreach (var jobs in overview.SagaProblems.Where(jobs => jobs.IsJob))
        {
            // A pause writes no job, so their rows still name the limit or the error that they last waited for.
            var isExplained = paused.Contains(jobs.Definition) || (IsHeldBack(jobs) && behind.Exists(one => one.Name == jobs.Definition));
            if (jobs.Status == SagaStatus.Stuck) yield return OfFailed(jobs);
            else if (!isExplained) yield return OfDelayed(jobs, waiting.GetValueOrDefault(jobs.Definition), overview.At);
        }
    }

    private static bool IsHeldBack(SagaProblem jobs) => jobs.Error.Code == SagaErrorCodes.HeldBack;

    private static string Show(string name, string id) => Shell.Command("actors job get", name, id);

    private static Finding Of(JobPause pause, long waiting)
    {
        var subject = new FindingSubject(SubjectKind.Job, pause.Name) { Filter = new FindingFilter() };
        var advice = $"To continue: {Shell.Command("actors job resume", pause.Name)}";
        return new Finding(JobsPaused, subject, $"The jobs {pause.Name} are paused", advice)
        {
            Detail = pause.By is null ? pause.Reason : $"Paused by {pause.By}. {pause.Reason}".TrimEnd(),
            Count = waiting,
            Since = pause.Since,
        };
    }

    private static Finding OfBehind(JobStatistics jobs) => new(
        JobsBehind,
        new FindingSubject(SubjectKind.Job, jobs.Name) { Filter = Scheduled },
        $"The jobs {jobs.Name} are behind",
        "Raise the limits of the class, or add silos that have it. "
            + $"See what they wait for: actors job list --name {Shell.Word(jobs.Name)} --status scheduled")
    {
        Detail = $"The oldest has been due for {Amounts.Of(jobs.Age!.Value)}.",
        Count = jobs.Waiting,
    };

    private static Finding Of(StrandedSagas jobs) => new(
        JobsStranded,
        new FindingSubject(SubjectKind.Job, jobs.Definition, jobs.Id) { Filter = new FindingFilter() },
        $"No silo has the class of the job {jobs.Definition}",
        $"{jobs.Remedy} See one: {Show(jobs.Definition, jobs.Id)}")
    {
        Count = jobs.Count,
        HasMore = jobs.HasMore,
    };

    private static Finding OfFailed(SagaProblem jobs)
    {
        var retry = $"actors job retry-all --name {Shell.Word(jobs.Definition)} --code {Shell.Word(jobs.Error.Code)}";
        var advice = jobs.Error.Code switch
        {
            SagaErrorCodes.Restored => $"Check whether they have run, and cancel those that have. Then: {retry}",
            SagaErrorCodes.DoubtExpired
                => $"Check whether they have run. Cancel those that have, and retry the others. See one: {Show(jobs.Definition, jobs.Id)}",
            SagaErrorCodes.Timeout => $"Cancel those that have finished, and raise the job's Timeout. Then: {retry}",
            _ => $"Fix the cause, then: {retry}",
        };
        var filter = new FindingFilter(WireNames.Of(JobStatus.Failed), Code: jobs.Error.Code);
        var subject = new FindingSubject(SubjectKind.Job, jobs.Definition, jobs.Id) { Filter = filter };
        return SagaFindings.WithError(new Finding(JobsFailed, subject, $"The job {jobs.Definition} has failed", advice), jobs);
    }

    private static Finding OfDelayed(SagaProblem jobs, long waiting, DateTimeOffset now)
    {
        var code = SagaFindings.IsDelayedLong(jobs, now) ? JobsDelayedLong : JobsDelayed;
        var subject = new FindingSubject(SubjectKind.Job, jobs.Definition, jobs.Id) { Filter = new FindingFilter(Code: jobs.Error.Code) };
        var advice = SagaFindings.AdviceToWait(jobs.Count, Show(jobs.Definition, jobs.Id));
        var finding = SagaFindings.WithError(new Finding(code, subject, $"The job {jobs.Definition} is delayed", advice), jobs);

        // The index of the queue counts a backlog that is too large to read.
        var isBacklog = IsHeldBack(jobs) && jobs.HasMore && waiting >= jobs.Count;
        return isBacklog ? finding with { Count = waiting, HasMore = false } : finding;
    }
}
