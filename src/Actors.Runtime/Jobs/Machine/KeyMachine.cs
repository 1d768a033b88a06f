using static Actors.Jobs.JobDecisions;

namespace Actors.Jobs;

/// <summary>Decides what an enqueue does to the job of a key. The README has the rules.</summary>
internal static class KeyMachine
{
    /// <summary>Enqueues under a key. Each outcome but a refusal writes, so that it holds for the stored row.</summary>
    /// <param name="at">The record.</param>
    /// <param name="enqueued">The run.</param>
    /// <param name="replaces">Whether it replaces the run that waits.</param>
    /// <param name="claims">Whether this silo has room to run it, if it is the first.</param>
    public static JobDecision Enqueue(JobImage at, NewJob enqueued, bool replaces, bool claims)
    {
        if (at.Job is not { } job) return JobMachine.Create(at, enqueued, new KeyState { EnqueuedAt = at.Now.Utc }, claims);

        var run = new NextRun(enqueued, at.Now.Utc, at.Record.VersionAfter()) { Replaces = replaces };
        if (job.IsFinal) return Created(Begin(at, job, run));
        if (job.Key is not { } key) return Refuse(at, JobErrors.KeyIsId);

        if (!key.HasBegun) return Merged(MergeWithCurrent(at, job, run, replaces), job.Context, run);
        if (replaces && KeyRuns.WaitsForRetry(job)) return Merged(ReplaceRetry(at, job, run), job.Context, run);
        if (key.Next is not { } next) return Created(SetNext(at, job, run));
        return Merged(MergeWithNext(at, job, run, replaces), next.Job.Context, run);
    }

    private static JobDecision Begin(JobImage at, JobState former, NextRun run)
    {
        var begun = KeyRuns.Make(at, former, run);
        var decision = Write(at, begun, [JobEvents.Of(JobEvents.Started, begun)]);
        return decision with { Reply = decision.Reply with { HasStarted = true } };
    }

    /// <summary>Replaces a run that waits for another attempt, and the one that follows it.</summary>
    private static JobDecision ReplaceRetry(JobImage at, JobState former, NextRun run)
    {
        var begun = Begin(at, former, run);
        return begun with { Reply = begun.Reply with { FormerRun = former, IsCreated = former.Key!.Next is null } };
    }

    private static JobDecision MergeWithCurrent(JobImage at, JobState job, NextRun run, bool replaces)
    {
        if (replaces) return Write(at, KeepPlace(job, KeyRuns.Make(at, job, run)));

        // The run may have been executed in the time that a restore has lost. With its old key, services would ignore it.
        var isRestored = at.Record.IsVoid(job.Version);
        return Write(at, isRestored ? at.NewVersion(job) with { Nonce = run.Job.Nonce, ReceiptKey = null } : job);
    }

    /// <summary>Otherwise a key that is replaced often would never reach the front of a backlog, or of its lock's line.</summary>
    private static JobState KeepPlace(JobState replaced, JobState job)
    {
        if (job.NextAttemptAt is not null) return job;
        if (replaced.PlaceAt < job.PlaceAt) job = job with { ReadyAt = replaced.PlaceAt };

        var needsSameLock = replaced.Hold is { } hold && hold.Lock == job.Lane;
        return needsSameLock ? job with { Hold = replaced.Hold, IsInLine = replaced.IsInLine, Releases = replaced.Releases } : job;
    }

    private static JobDecision MergeWithNext(JobImage at, JobState job, NextRun run, bool replaces)
    {
        if (replaces) return SetNext(at, job, run);

        var next = job.Key!.Next!;
        var isRestored = at.Record.IsVoid(next.Version);
        return SetNext(at, job, isRestored ? next with { Job = next.Job with { Nonce = run.Job.Nonce }, Version = run.Version } : next);
    }

    private static JobDecision SetNext(JobImage at, JobState job, NextRun run)
    {
        job = job with { Key = job.Key! with { Next = run } };
        return KeyRuns.CheckSize(job) is { } tooLarge ? Refuse(at, tooLarge) : Write(at, job);
    }

    /// <summary>
    /// Notes if two contexts differ and have no tenant, because one of their values may be a tenant that was not declared.
    /// </summary>
    private static JobDecision Merged(JobDecision decision, ActorsContext waiting, NextRun run)
    {
        var mayHideTenants = !waiting.Equals(run.Job.Context) && run.Job.Context.Tenant is null;
        return decision with { Reply = decision.Reply with { HasOtherContext = mayHideTenants } };
    }

    private static JobDecision Created(JobDecision decision)
        => decision with { Reply = decision.Reply with { IsCreated = decision.Writes } };
}
