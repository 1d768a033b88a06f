using System.Text;
using Actors.Sagas;

namespace Actors.Jobs;

/// <summary>Says when the row of a key gets its next run, and makes that run.</summary>
internal static class KeyRuns
{
    /// <summary>
    /// Returns the run that follows if it has its turn, or null. A run keeps its retries only if they come before the next run, and that
    /// does not replace it. One that has failed stays until the next run is due.
    /// </summary>
    public static NextRun? FindNext(JobState job, DateTimeOffset now)
    {
        if (job.Key?.Next is not { } next) return null;
        if (job.IsFinal) return next;
        if (job.Outcome == JobStatus.Failed) return next.DueAt <= now ? next : null;

        var comesFirst = next.Replaces || next.DueAt <= now || next.DueAt <= job.PlaceAt;
        return WaitsForRetry(job) && comesFirst ? next : null;
    }

    /// <summary>Whether a run waits for another attempt. The method of one that is held back can still run on a silo that stops.</summary>
    public static bool WaitsForRetry(JobState job)
    {
        if (job is not { IsQueued: true, NextAttemptAt: not null, Error: { } error }) return false;
        if (error.Code == SagaErrorCodes.HeldBack) return false;
        return job.Attempts > 0 || error.Code == JobRules.PostponedCode;
    }

    /// <summary>Builds a new state, so that nothing of the former run is copied by mistake. Its lock must still be released.</summary>
    public static JobState Make(JobImage at, JobState former, NextRun run)
    {
        var job = JobMachine.NewState(at, run.Job with { DueAt = run.DueAt }, former.StartedAt) with
        {
            Key = new KeyState { EnqueuedAt = run.EnqueuedAt },
            Releases = former.WithoutHold().Releases,
            UpdatedAt = at.Now.Utc,
        };
        return former.IsFinal ? job : KeepFailures(former, job);
    }

    /// <summary>Returns a refusal if the inputs of a job and of the run that follows it are too large, or null.</summary>
    public static Refusal? CheckSize(JobState job)
    {
        var next = job.Key?.Next?.Job.Input.Text;
        var bytes = Encoding.UTF8.GetByteCount(job.Input.Text) + Encoding.UTF8.GetByteCount(next ?? "");
        if (bytes <= JobState.InputBytesMax) return null;
        return next is null ? JobErrors.InputTooLarge : JobErrors.InputsTooLarge;
    }

    /// <summary>Otherwise a key that is enqueued often would never run out of attempts, and nobody would hear that it fails.</summary>
    private static JobState KeepFailures(JobState former, JobState job)
    {
        job = job with { Attempts = former.Outcome == JobStatus.Failed ? 0 : former.Attempts };

        // Errors can quote the former input, and a purge by one of its tags would no longer find them.
        if (former.Tags.Except(job.Tags).Any()) return job;
        return job with { FailedAttempts = former.FailedAttempts, StackTrace = former.StackTrace };
    }
}
