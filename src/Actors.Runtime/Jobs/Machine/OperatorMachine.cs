using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using static Actors.Jobs.JobDecisions;

namespace Actors.Jobs;

/// <summary>Decides the cancellation and the retry of a job.</summary>
internal static class OperatorMachine
{
    /// <summary>Cancels a job, with the run of its key that follows.</summary>
    /// <param name="at">The record.</param>
    /// <param name="action">The action.</param>
    /// <param name="by">The caller's name, or null.</param>
    /// <param name="isInFlight">Whether the job's method runs. Only its end then tells whether the job has succeeded.</param>
    public static JobDecision Cancel(JobImage at, JobAction action, string? by, bool isInFlight)
    {
        var job = at.Job!;
        if (CheckVersion(job, action) is { } outdated) return Refuse(at, outdated);
        if (job.Key is { Next: not null } key) job = job with { Key = key with { Next = null } };

        if (job.Outcome == JobStatus.Succeeded) return Leave(at, job, JobErrors.NotCancellable);
        if (job.Cancellation is not null && (job.IsFinal || isInFlight)) return Leave(at, job, refusal: null);
        if (job.IsFinal) return Leave(at, job, refusal: null);
        if (job.Claim is not null && at.Now.StandsBy) return Refuse(at, JobErrors.OnPreviousNode);

        job = job with { Cancellation = job.Cancellation ?? new JobCancellation(at.Now.Utc, action.Reason, by) };
        if (isInFlight) return Write(at, at.NewVersion(job), [JobEvents.OfAction(JobEvents.Cancelled, job, action.Reason)]);

        var ended = Cancelled(at, job);
        return Write(at, ended, [JobEvents.OfAction(JobEvents.Cancelled, ended, action.Reason), JobEvents.OfStop(ended)]);
    }

    /// <summary>Ends a job whose cancellation has arrived during an attempt.</summary>
    public static JobDecision EndCancelled(JobImage at, JobState job)
    {
        var ended = Cancelled(at, job);
        return Write(at, ended, [JobEvents.OfStop(ended)]);
    }

    /// <summary>Lets a job that has failed, or waits for its time, run as soon as its limits allow.</summary>
    /// <param name="at">The record.</param>
    /// <param name="action">The action. Its input is in the form in which it is stored.</param>
    /// <param name="lane">The lock that such an input needs, or null.</param>
    public static JobDecision Retry(JobImage at, JobAction action, string? lane)
    {
        var (job, now) = (at.Job!, at.Now.Utc);
        if (CheckVersion(job, action) is { } outdated) return Refuse(at, outdated);

        // The next attempt is in flight, which is what a retry asks for.
        if (job is { Claim: not null, Error: not null } && action.Input is null) return Keep(at);
        if (!job.IsQueued && job.Outcome != JobStatus.Failed) return Refuse(at, JobErrors.NotRetriable(job.Status));
        if (at.Settings is null) return Refuse(at, JobErrors.RetryNeedsClass);

        if (action.Input is { } input) job = WithInput(job, input, lane);
        if (KeyRuns.CheckSize(job) is { } tooLarge) return Refuse(at, tooLarge);

        var isWaiting = job.IsQueued && job.PlaceAt < now;
        var retried = at.NewVersion(job) with
        {
            Outcome = null,
            Attempts = 0,
            Crashes = 0,
            Error = null,
            AwaitsBuild = false,
            NextAttemptAt = null,
            ReadyAt = isWaiting ? job.PlaceAt : now,
            RunEarlyAt = job.RunEarlyAt ?? (now < job.DueAt ? now : null),

            // The error has asked the operator to check that the job may run without its receipts.
            FirstAttemptAt = job.Error?.Code == SagaErrorCodes.DoubtExpired ? null : job.FirstAttemptAt,
        };
        return Write(at, retried, [JobEvents.OfAction(JobEvents.Retried, retried, action.Reason)]);
    }

    private static JobState Cancelled(JobImage at, JobState job)
    {
        var cause = new JobError(SagaErrorCodes.Cancelled, job.Cancellation!.Reason ?? "The job was cancelled.");
        return Stopped(at, job, JobStatus.Cancelled, cause);
    }

    /// <summary>Has nothing to cancel. A key is still written: without a receipt, a late repeat would cancel a later run.</summary>
    private static JobDecision Leave(JobImage at, JobState job, Refusal? refusal)
    {
        var decision = job.Key is null ? Keep(at) : Write(at, job);
        return decision with { Reply = decision.Reply with { Refusal = refusal } };
    }

    private static JobState WithInput(JobState job, string input, string? lane) => job with
    {
        Input = new JsonText(input),
        SentHash = job.InputHash,
        FirstInput = job.FirstInput ?? WorkInputs.HashOf(job.Input.Text),
        Lane = lane,
    };

    private static Refusal? CheckVersion(JobState job, JobAction action)
    {
        if (action.IfVersion is not { } expected || expected == job.Version) return null;
        var detail = $"The job has version {job.Version}, but the request expects version {expected}. Read it and decide again.";
        return new Refusal(ActorsErrorCode.PreconditionFailed, detail).With("version", $"{job.Version}");
    }
}
