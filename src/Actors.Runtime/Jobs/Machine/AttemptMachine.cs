using System.Diagnostics;
using Actors.Attempts;
using Actors.Sagas;
using static Actors.Jobs.JobDecisions;

namespace Actors.Jobs;

/// <summary>Decides what follows from an attempt, or from the reason why there was none.</summary>
internal static class AttemptMachine
{
    /// <summary>How many failed attempts a job keeps.</summary>
    internal const int KeptMax = 5;

    /// <summary>A job keeps its lock during a shorter delay. A few jobs that wait longer would stop all others of their key.</summary>
    private static readonly TimeSpan HoldKeptMax = TimeSpan.FromSeconds(5);

    /// <summary>Stores an outcome, if the row still has the claim under which it came about.</summary>
    /// <param name="at">The record.</param>
    /// <param name="claim">The claim.</param>
    /// <param name="outcome">The outcome.</param>
    /// <param name="progress">The last report of the attempt, or null.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens a delay by up to a half.</param>
    public static JobDecision Finish(JobImage at, JobClaim claim, AttemptOutcome outcome, JobProgress? progress, double jitter)
    {
        if (at.Job is not { Claim: { } stored } job || stored.Silo != claim.Silo) return Keep(at);

        // The attempt may have written to a database that was restored too.
        if (at.Record.IsVoid(stored.Version)) return Write(at, AfterAttempt(job));
        if (stored != claim) return Keep(at);

        job = outcome.HasBegun ? AfterAttempt(job) : WithoutAttempt(job);
        return Decide(at, progress is null ? job : job with { Progress = progress }, outcome, jitter);
    }

    /// <summary>Applies an outcome to a job without a claim.</summary>
    public static JobDecision Decide(JobImage at, JobState job, AttemptOutcome outcome, double jitter) => outcome switch
    {
        AttemptOutcome.Returned => Succeed(at, job),

        // Its lock must last as long as its method.
        AttemptOutcome.Interrupted { StillRunsFor: { Ticks: > 0 } time } => Delay(at, job with { Error = JobErrors.AwaitsStop }, time),
        _ when job.Cancellation is not null => OperatorMachine.EndCancelled(at, job),
        AttemptOutcome.Interrupted => Write(at, job),
        AttemptOutcome.Failed failed => Fail(at, job, failed, jitter),
        AttemptOutcome.Postponed postponed => Postpone(at, job, postponed),
        AttemptOutcome.NeedsBuild missing => AwaitBuild(at, job, missing.Error),
        AttemptOutcome.HeldBack heldBack => HoldBack(at, job, heldBack),
        AttemptOutcome.InLine => Write(at, job with { IsInLine = job.Hold is not null }),
        _ => throw new UnreachableException($"Unknown outcome {outcome}."),
    };

    /// <summary>Stores what a running job has reported.</summary>
    public static JobDecision Report(JobImage at, JobClaim claim, JobProgress progress)
    {
        if (at.Job is not { } job || job.Claim != claim || job.Progress == progress) return Keep(at);
        return Write(at, job with { Progress = progress });
    }

    /// <summary>Shows that the method of a job runs on, although its timeout has signalled its token.</summary>
    public static JobDecision NoteOverrun(JobImage at, JobClaim claim, TimeSpan timeout)
        => at.Job is { } job && job.Claim == claim ? Write(at, job with { Error = JobErrors.Overruns(timeout) }) : Keep(at);

    /// <summary>Removes the claim of a job whose method may have run.</summary>
    public static JobState AfterAttempt(JobState job) => job with { Claim = null, FirstAttemptAt = job.FirstAttemptAt ?? job.Claim!.At };

    /// <summary>Removes the claim of a job whose method was not called. An enqueue can replace its run again, unless one follows.</summary>
    private static JobState WithoutAttempt(JobState job) => job with
    {
        Claim = null,
        Key = job is { Claim.BeginsRun: true, Key: { Next: null } key } ? key with { HasBegun = false } : job.Key,
    };

    /// <summary>A job that has succeeded is kept for long, and nobody needs its failures.</summary>
    private static JobDecision Succeed(JobImage at, JobState job)
    {
        var done = job with { FailedAttempts = null, StackTrace = null, FirstAttemptAt = null, ReadyAt = null };
        return Stop(at, done, JobStatus.Succeeded, error: null);
    }

    private static JobDecision Fail(JobImage at, JobState job, AttemptOutcome.Failed failed, double jitter)
    {
        var (error, number) = (failed.Error, job.Attempts + 1);
        var attempt = new JobAttempt { Number = number, At = at.Now.Utc, Code = error.Code, Detail = error.Detail };
        job = job with
        {
            Attempts = number,
            Error = error,
            AwaitsBuild = false,
            FailedAttempts = [.. (job.FailedAttempts ?? []).TakeLast(KeptMax - 1), attempt],
            StackTrace = failed.Exception is { } thrown ? StackTraces.Of(thrown) : null,
        };

        var retry = at.Settings?.Retry ?? DefaultRetries.Outage;
        if (failed.IsFinal || number >= retry.Attempts) return Stop(at, job, JobStatus.Failed, error);

        var delay = RetryPolicy.DelayAfter(retry, number, atLeast: TimeSpan.Zero, jitter);
        return Delay(at, delay < HoldKeptMax ? job : job.WithoutHold(), delay);
    }

    private static JobDecision Postpone(JobImage at, JobState job, AttemptOutcome.Postponed postponed)
        => Delay(at, job.WithoutHold() with { Error = postponed.Error, AwaitsBuild = false, Crashes = 0 }, postponed.Delay);

    private static JobDecision AwaitBuild(JobImage at, JobState job, JobError why)
    {
        var waiting = job.WithoutHold() with
        {
            Error = why,
            AwaitsBuild = true,
            NextAttemptAt = null,
            ReadyAt = at.Now.Latest + at.Policy.BuildPeriod,
        };
        var isNews = !job.AwaitsBuild || job.Error?.Code != why.Code;
        return Write(at, waiting, isNews ? [JobEvents.Of(JobEvents.Waiting, waiting)] : []);
    }

    /// <summary>That is no attempt, so the job keeps its place, and the error of its last attempt.</summary>
    private static JobDecision HoldBack(JobImage at, JobState job, AttemptOutcome.HeldBack heldBack)
    {
        if (!heldBack.KeepsHold) job = job.WithoutHold();
        if (job.Attempts == 0) job = job with { Error = JobErrors.HeldBack(heldBack.Reason), AwaitsBuild = false };
        return Write(at, heldBack.Pause is { } pause ? job with { ReadyAt = at.Now.Latest + pause } : job);
    }

    private static JobDecision Delay(JobImage at, JobState job, TimeSpan delay)
    {
        var until = at.Now.Latest + delay;
        return Write(at, job with { ReadyAt = until, NextAttemptAt = until });
    }
}
