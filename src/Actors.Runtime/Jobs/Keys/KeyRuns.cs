using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Gives the row of a key its next run.</summary>
internal static class KeyRuns
{
    /// <summary>Completes a decision that writes: if the run that follows has its turn, the same write begins it.</summary>
    public static SagaDecision Advance(DecisionContext context, SagaDecision decision)
    {
        if (decision.Next is not { Job.Key.Next: { } next } job) return decision;
        var now = context.Now.Utc;
        if (!HasTurn(job, next, now))
        {
            // A job that has failed has no due time of its own.
            var waitsForNext = job.Phase() == SagaPhase.Stuck && !SagaDuties.Any(job);
            return waitsForNext ? decision with { Due = DueChange.In(next.DueAt - now) } : decision;
        }

        var joined = SagaDecisions.Join(decision, Begin(context, job, next));
        return joined with { Reply = joined.Reply with { FormerRun = job } };
    }

    /// <summary>Notes that the current run has begun, in the write that gives it its first driver, or fails it without one.</summary>
    /// <remarks>That includes a run that then waits in the line of its lock. Each replacement would send it to the end.</remarks>
    public static SagaDecision NoteBegin(SagaDecision decision)
    {
        if (decision.Next is not { Job.Key: { HasBegun: false } key } job) return decision;
        var hasBegun = job.Phase().HasDriver() || job.Phase() == SagaPhase.Stuck;
        return hasBegun ? decision.WithSaga(job.WithKey(key with { HasBegun = true })) : decision;
    }

    /// <summary>Writes a job that has failed as it is, so that <see cref="Advance"/> looks at it.</summary>
    public static SagaDecision Wake(DecisionContext context)
        => context.Saga is { Job.Key.Next: not null } job ? KeyMachine.Write(context, job) : SagaDecisions.Keep(context.Image);

    /// <summary>Puts a run into the queue, after one whose method does not run.</summary>
    public static SagaDecision Begin(DecisionContext context, SagaState former, WaitingRun run)
    {
        var failure = former.IsFinal() ? null : former.LastError;
        var remark = failure is null ? null : $"It takes the place of a run that has not succeeded ({failure.Code}).";
        return Write(context, Make(context, former, run, remark), "saga-started");
    }

    /// <summary>Replaces a run that has not begun.</summary>
    public static SagaDecision Replace(DecisionContext context, SagaState former, WaitingRun run)
    {
        var job = Make(context, former, run, "It has replaced a run that had not begun.");

        // An enqueue must not end an operator's pause of this job.
        if (former.Phase() != SagaPhase.Paused) return Write(context, job, eventType: null);
        return KeyMachine.Write(context, job with { Status = SagaStatus.Paused, RetryAt = null });
    }

    /// <summary>Replaces a run that waits for another attempt, and the one that follows it.</summary>
    public static SagaDecision ReplaceRetry(DecisionContext context, SagaState former, WaitingRun run)
    {
        var begun = Begin(context, former, run);
        return begun with { Reply = begun.Reply with { FormerRun = former, Created = former.Job!.Key!.Next is null } };
    }

    /// <summary>Whether a run waits for another attempt. The method of one that is held back can still run on a silo that stops.</summary>
    public static bool WaitsForRetry(SagaState job)
    {
        if (job.Phase() != SagaPhase.Delayed || job.AwaitsNotice()) return false;
        if (job.LastError!.Code == SagaErrorCodes.HeldBack) return false;
        return job.Attempts > 0 || job.LastError.Code == JobPlan.PostponedCode;
    }

    /// <summary>A run that has failed keeps its retries, and stays failed, only as long as they come before the next run.</summary>
    private static bool HasTurn(SagaState job, WaitingRun next, DateTimeOffset now) => job.Phase() switch
    {
        SagaPhase.Ended => true,
        SagaPhase.Stuck => next.DueAt <= now,
        _ when WaitsForRetry(job) => next.DueAt <= now || next.DueAt <= job.RetryAt,
        _ => false,
    };

    private static SagaDecision Write(DecisionContext context, SagaState job, string? eventType)
        => SagaDecisions.Write(context.Image, job, SagaAction.None.Instance, DueChange.In(TimeSpan.Zero), eventType);

    /// <summary>Builds a new state, so that nothing of the former run is copied by mistake. Its locks must still be released.</summary>
    private static SagaState Make(DecisionContext context, SagaState former, WaitingRun run, string? remark)
    {
        var now = context.Now;
        var isDelayed = run.DueAt > now.Utc;
        var key = new KeyState { Run = (former.Job!.Key?.Run ?? 0) + 1, EnqueuedAt = run.EnqueuedAt };
        var job = new SagaState
        {
            Definition = former.Definition,
            DefinitionVersion = former.DefinitionVersion,
            PlanHash = former.PlanHash,
            StartedAt = former.StartedAt,
            Holds = SagaHolds.Release(former, _ => true).Holds,
            Start = run.Nonce,
            Input = run.Input,
            InputHash = run.InputHash,
            Metadata = run.Metadata,
            Tags = run.Tags,
            DueAt = run.DueAt,
            Status = SagaStatus.Running,
            Direction = SagaDirection.Forward,
            Cursor = 0,
            Step = JobPlan.RunStep,
            CallSince = isDelayed ? run.DueAt : now.Utc,
            RetryAt = isDelayed ? run.DueAt + now.Lag : null,
            UpdatedAt = now.Utc,
            Version = context.Image.VersionAfter(),
            Job = new JobState { Key = key },
        };
        return KeepFailures(former, job).AddHistory(now, "start", "accepted", detail: remark, by: run.By);
    }

    /// <summary>Otherwise a key that is enqueued often would never run out of attempts, and nobody would hear that it fails.</summary>
    private static SagaState KeepFailures(SagaState former, SagaState job)
    {
        if (former.IsFinal()) return job;
        job = job with { Attempts = former.Phase() == SagaPhase.Stuck ? 0 : former.Attempts };

        // Errors can quote the former input, and a purge by one of its tags would no longer find them.
        if (former.Tags.Except(job.Tags).Any()) return job;
        return job with { Job = job.Job! with { FailedAttempts = former.Job!.FailedAttempts, StackTrace = former.Job.StackTrace } };
    }
}
