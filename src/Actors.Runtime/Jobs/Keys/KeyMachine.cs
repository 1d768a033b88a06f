using Actors.Sagas;
using Actors.Storage;

namespace Actors.Jobs;

/// <summary>Decides what an enqueue or a cancellation does to the job of a key. The README has the rules.</summary>
internal static class KeyMachine
{
    /// <summary>Gives the first run of a key, which is started like any job, its key.</summary>
    public static SagaDecision AddKey(DecisionContext context, SagaDecision started)
    {
        if (started is not { Writes: true, Next: { } job }) return started;
        return started.WithSaga(job.WithKey(new KeyState { Run = 1, EnqueuedAt = context.Now.Utc }));
    }

    /// <summary>Enqueues under a key whose row exists. Each outcome but a refusal writes, so that it holds for the stored row.</summary>
    public static SagaDecision Enqueue(DecisionContext context, WaitingRun run, bool replaces)
    {
        var job = context.Saga!;
        if (job.Job is null || (job.Job.Key is null && !job.IsFinal())) return SagaDecisions.Refuse(context.Image, TakenById(job));
        if (job.IsFinal()) return Created(KeyRuns.Begin(context, job, run));

        var key = job.Job.Key!;
        if (!key.HasBegun) return Merged(MergeWithCurrent(context, job, run, replaces), job.Context, run);
        if (replaces && KeyRuns.WaitsForRetry(job)) return Merged(KeyRuns.ReplaceRetry(context, job, run), job.Context, run);
        if (key.Next is not { } next) return Created(SetNext(context, job, run));
        return Merged(MergeWithNext(context, job, run, replaces), next.Context, run);
    }

    /// <summary>
    /// Completes a cancellation of a key. It also drops the run that follows. If it has nothing to cancel, it still writes: without its
    /// receipt, a late repeat would cancel a later run.
    /// </summary>
    public static SagaDecision CompleteCancellation(DecisionContext context, SagaDecision cancelled)
    {
        if (context.Saga is not { Job.Key: not null } before) return cancelled;
        if (cancelled.Reply.Refusal is { Code: not ActorsErrorCode.SagaNotCancellable }) return cancelled;
        if (cancelled.Writes) return cancelled.WithSaga(WithoutNext(cancelled.Next!));

        var unchanged = Write(context, WithoutNext(before));
        return unchanged with { Reply = unchanged.Reply with { Refusal = cancelled.Reply.Refusal } };
    }

    internal static SagaState WithKey(this SagaState job, KeyState key) => job with { Job = job.Job! with { Key = key } };

    internal static SagaState WithoutNext(SagaState job) => job.Job?.Key is { } key ? job.WithKey(key with { Next = null }) : job;

    internal static SagaDecision Write(DecisionContext context, SagaState job)
        => SagaDecisions.Write(context.Image, job, SagaAction.None.Instance, DueChange.Keep);

    private static SagaDecision MergeWithCurrent(DecisionContext context, SagaState job, WaitingRun run, bool replaces)
    {
        if (replaces) return KeyRuns.Replace(context, job, run);
        return Write(context, job.Recovery is null ? job : context.NewVersion(job) with { Start = run.Nonce, Recovery = null });
    }

    private static SagaDecision MergeWithNext(DecisionContext context, SagaState job, WaitingRun run, bool replaces)
    {
        if (replaces) return SetNext(context, job, run);

        // The run may have been executed in the lost time of a restore. With its old key, services would ignore it.
        var next = job.Job!.Key!.Next!;
        var isRestored = context.Image.IsVoid(next.Version);
        return SetNext(context, job, isRestored ? next with { Nonce = run.Nonce, Version = run.Version } : next);
    }

    private static SagaDecision Merged(SagaDecision decision, ActorsContext waiting, WaitingRun run)
        => decision with { Reply = decision.Reply with { HasOtherContext = KeyContexts.MayHideTenants(waiting, run.Context) } };

    private static SagaDecision SetNext(DecisionContext context, SagaState job, WaitingRun run)
    {
        if (job.CheckSize(run.Input.Text) is null) return Write(context, job.WithKey(job.Job!.Key! with { Next = run }));
        var detail = $"This input and that of the run which has begun have more than {SagaState.DataBytesMax} bytes together. "
            + "Store large data elsewhere, and pass its id.";
        return SagaDecisions.Refuse(context.Image, new Refusal(ActorsErrorCode.TooLarge, detail));
    }

    private static SagaDecision Created(SagaDecision decision)
        => decision with { Reply = decision.Reply with { Created = decision.Writes } };

    private static Refusal TakenById(SagaState saga) => new(
        ActorsErrorCode.SagaInputDiffers,
        $"A {saga.Noun} without a key has this key as its id, so nothing was enqueued. Cancel it, or use another key.");
}
