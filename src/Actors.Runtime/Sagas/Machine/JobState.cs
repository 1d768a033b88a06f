using System.Text.Json.Serialization;
using Actors.Jobs;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>What only the saga of a job stores.</summary>
internal sealed record JobState
{
    /// <summary>The row's version at the last change that observers see. A saga's own version stays during retries and waits.</summary>
    public long Revision { get; init; }

    /// <summary>What the job has last reported, or null.</summary>
    public JobProgress? Progress { get; init; }

    /// <summary>Whether the job waits for a slot or a permit. It is cleared by a write before the method is called.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsQueued { get; init; }

    /// <summary>The cancellation that has arrived during an attempt, or null. The job makes no further attempt.</summary>
    public SagaError? Cancellation { get; init; }
}

/// <summary>Reads and changes the state of a job, for the decisions that all sagas share.</summary>
internal static class JobStates
{
    public static JobStatus StatusOf(SagaState job) => job.Status switch
    {
        SagaStatus.Completed => JobStatus.Succeeded,
        SagaStatus.Compensated or SagaStatus.Terminated => JobStatus.Cancelled,
        SagaStatus.Stuck => JobStatus.Failed,
        SagaStatus.Paused or SagaStatus.Waiting => JobStatus.Scheduled,
        _ when job.Attempts > 0 => JobStatus.Retrying,
        _ when job.Phase().HasDriver() && !IsHeldBack(job) => JobStatus.Running,
        _ => JobStatus.Scheduled,
    };

    /// <summary>Gives up the lock of a job that will not run for a while. It takes the lock again before its next attempt.</summary>
    public static SagaState MakeWay(SagaState saga) => saga.Job is null ? saga : SagaHolds.Release(saga, _ => true);

    /// <summary>Raises the revision of a job if a write changes what its observers see.</summary>
    public static SagaState NoteRevision(RecordImage<SagaState> image, SagaState next)
    {
        if (next.Job is not { } job) return next;
        if (image.State is { Job: not null } before && Shown(before) == Shown(next)) return next;
        return next with { Job = job with { Revision = image.VersionAfter() } };
    }

    /// <summary>Whether a retry would make the job's next attempt earlier.</summary>
    public static bool CanRunNow(SagaState saga)
    {
        if (saga.Job is null) return false;
        return saga.Phase().IsHalted() || (saga.Phase().IsAsleep() && !saga.AwaitsNotice());
    }

    private static bool IsHeldBack(SagaState job)
    {
        if (job.Job!.IsQueued) return true;
        return SagaHolds.Live(job).Any(hold => hold.Token is null);
    }

    private static (JobStatus, long, int, SagaError?, DateTimeOffset?, JobProgress?) Shown(SagaState job)
        => (StatusOf(job), job.Version, job.Attempts, job.LastError, job.RetryAt, job.Job!.Progress);
}
