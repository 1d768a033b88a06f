using Actors.Jobs;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>What only the saga of a job stores.</summary>
internal sealed record JobState
{
    /// <summary>The row's version at the last change that observers see. A saga's own version stays during retries and waits.</summary>
    public long Revision { get; init; }

    /// <summary>What the job has last reported, or null.</summary>
    public JobProgress? Progress { get; init; }

    /// <summary>The cancellation that has arrived during an attempt, or null. The job makes no further attempt.</summary>
    public SagaError? Cancellation { get; init; }
}

/// <summary>Decides what differs between a job and another saga. jobs.md has the rules.</summary>
internal static class JobMachine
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

    /// <summary>Ends the job. If an attempt is in flight, only its end tells whether the job has succeeded, so this waits for it.</summary>
    public static SagaDecision Cancel(DecisionContext context, SagaState job, SagaError cause)
    {
        var isInFlight = job.Phase().HasDriver() && context.InFlight.Requests is [_, ..];
        if (!isInFlight) return EndCancelled(context, job, cause);
        var stopping = job with { Job = job.Job! with { Cancellation = cause } };
        return SagaDecisions.Write(context.Image, stopping, SagaAction.None.Instance, DueChange.Keep);
    }

    public static SagaDecision EndCancelled(DecisionContext context, SagaState job, SagaError cause)
    {
        var ended = context.NewRound(job) with { Direction = SagaDirection.Backward, Step = null, Cause = cause };
        return context.End(ended, SagaStatus.Compensated);
    }

    /// <summary>Stores what a running job has reported.</summary>
    public static SagaDecision Report(DecisionContext context, JobProgress progress)
    {
        if (context.Saga is not { Job: { } job } saga || !saga.Phase().HasDriver()) return SagaDecisions.Keep(context.Image);
        if (job.Progress == progress) return SagaDecisions.Keep(context.Image);
        var reported = saga with { Job = job with { Progress = progress } };
        return SagaDecisions.Write(context.Image, reported, SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>Gives up the lock of a job that will not run for a while. It takes the lock again before its next attempt.</summary>
    public static SagaState MakeWay(SagaState saga) => saga.Job is null ? saga : SagaHolds.Release(saga, _ => true);

    /// <summary>Raises the revision of a job if a write changes what its observers see.</summary>
    public static SagaState NoteRevision(RecordImage<SagaState> image, SagaState next)
    {
        if (next.Job is not { } job) return next;
        if (image.State is { Job: not null } before && Shown(before) == Shown(next)) return next;
        return next with { Job = job with { Revision = image.VersionAfter() } };
    }

    /// <summary>Returns why a job cannot be cancelled or retried now, in the words of jobs; otherwise null.</summary>
    public static Refusal? Check(SagaState job, SagaVerb verb)
    {
        var status = StatusOf(job);
        if (verb == SagaVerb.Cancel && job.IsFinal())
        {
            return new Refusal(ActorsErrorCode.SagaNotCancellable, "The job has succeeded, so it cannot be cancelled.");
        }

        if (verb != SagaVerb.Retry || CanRunNow(job)) return null;
        var detail = $"The job is {WireNames.Of(status)}. Only a job that has failed, or waits for its time, can be retried.";
        return new Refusal(ActorsErrorCode.SagaActionConflict, detail).With("jobStatus", WireNames.Of(status));
    }

    /// <summary>Whether a retry would make the job's next attempt earlier.</summary>
    public static bool CanRunNow(SagaState saga)
    {
        if (saga.Job is null) return false;
        return saga.Phase().IsHalted() || (saga.Phase().IsAsleep() && !saga.AwaitsNotice());
    }

    private static bool IsHeldBack(SagaState job) => job.Holds is not null && !SagaHolds.Live(job).Any(hold => hold.Token is not null);

    private static (JobStatus, long, int, SagaError?, DateTimeOffset?, JobProgress?) Shown(SagaState job)
        => (StatusOf(job), job.Version, job.Attempts, job.LastError, job.RetryAt, job.Job!.Progress);
}
