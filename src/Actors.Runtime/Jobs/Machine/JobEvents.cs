using Actors.Records;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Makes the events of a job. They have the names and the data of those of sagas.</summary>
internal static class JobEvents
{
    internal const string Started = "saga-started";
    internal const string Waiting = "saga-waiting";
    internal const string Retried = "saga-retried";
    internal const string Cancelled = "saga-cancelled";

    /// <summary>Makes an event with the trace and the context of the job, and not those of the call that has caused it.</summary>
    public static RecordEvent Of(string type, JobState job)
        => new(type, new JobChanged(StatusOf(job), StepOf(job), ErrorOf(job))) { Metadata = job.Metadata ?? new Metadata() };

    /// <summary>Makes the event of a job that has succeeded, has failed or was cancelled.</summary>
    public static RecordEvent OfStop(JobState job) => Of($"saga-{StatusOf(job)}", job);

    /// <summary>Makes the audit event of an operator's action. It belongs to the trace of that action.</summary>
    public static RecordEvent OfAction(string type, JobState job, string? reason)
        => new(type, new JobActed(StatusOf(job), StepOf(job), ErrorOf(job), reason))
        {
            Metadata = new Metadata(Trace: null, job.Metadata?.Context),
        };

    internal static SagaError? ErrorOf(JobState job) => job.Error is { } error ? new(JobRules.Step, error.Code, error.Detail) : null;

    private static string StatusOf(JobState job) => WireNames.Of(JobFacets.SharedStatusOf(job));

    private static string? StepOf(JobState job) => job.IsFinal ? null : JobRules.Step;

    private sealed record JobChanged(string Status, string? Step, SagaError? Error);

    private sealed record JobActed(string Status, string? Step, SagaError? Error, string? Reason);
}
