using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Stores a saga's claims and their grants, and stops a saga whose lock is broken.</summary>
internal static class SagaHoldMachine
{
    /// <summary>Stores a claim before it is sent, unless the saga no longer needs it.</summary>
    /// <param name="context">The context.</param>
    /// <param name="attempt">The attempt that needs the lock.</param>
    /// <param name="step">The step that declares the lock.</param>
    /// <param name="key">The saga's own key.</param>
    /// <param name="name">The lock's name.</param>
    public static SagaDecision Claim(DecisionContext context, SagaAttempt attempt, SagaPlanStep step, RecordKey key, string name)
    {
        if (!IsNeeded(context, attempt, step) || SagaHolds.Find(context.Saga!, step.Name) is not null) return context.Ignore();

        // The claim's id never repeats, because the record's version never does, even after a deletion or a restore.
        var saga = context.Saga!;
        var id = RequestIdentity.HashOf($"{key}/{saga.Start}/{context.Image.VersionAfter()}", body: null).ToString("N");
        var claim = new LockClaim(name, id, key.Kind, key.Key, context.Now.Utc, step.Permits);
        var next = saga with { Holds = (saga.Holds ?? []).Add(new SagaHold(step.Name, claim)) };
        return SagaDecisions.Write(context.Image, next, new SagaAction.Call(attempt), DueChange.Keep);
    }

    /// <summary>Stores a grant. At the step that declares the lock, that is the step's result.</summary>
    public static SagaDecision Grant(
        DecisionContext context, SagaAttempt attempt, SagaPlanStep step, string claimId, long token, int? otherPermits = null)
    {
        if (!IsNeeded(context, attempt, step)) return context.Ignore();
        var saga = context.Saga!;
        if (SagaHolds.Find(saga, step.Name) is not { } hold || hold.Claim.Id != claimId) return context.Ignore();

        var granted = hold with { Token = token, Epoch = context.Image.Epoch };
        saga = saga with { Holds = saga.Holds!.Value.Replace(hold, granted), AwaitedNews = null };
        if (otherPermits is { } size)
        {
            var detail = $"The semaphore '{hold.Claim.Lock}' has {size} permits, but the step declares {hold.Claim.Permits}. "
                + "A saga sets the size only while the semaphore is idle. To change it now, call SetPermitsAsync.";
            saga = saga.AddHistory(context.Now, "lock", "accepted", step.Name, code: SagaErrorCodes.PermitsDiffer, detail: detail);
        }

        if (saga.Step == step.Name)
        {
            return SagaStepMachine.Done(context.With(saga), attempt, new CallOutcome.Done(ResultOf(granted)));
        }

        saga = saga.AddHistory(context.Now, "lock", "done", step.Name, detail: $"The saga has the lock again, with the token {token}.");
        if (saga.Direction == SagaDirection.Forward) return SagaProgress.Arrive(context, saga, DueChange.Keep);
        return context.Continue(saga, DueChange.Keep);
    }

    /// <summary>Gives up a claim whose lock an operator breaks. Others can then change what it protects, so the saga is stuck.</summary>
    public static SagaDecision Lose(DecisionContext context, string claimId, string reason, string? by)
    {
        if (context.Saga is not { } saga) return SagaDecisions.Keep(context.Image);
        if (SagaHolds.Live(saga).FirstOrDefault(one => one.Claim.Id == claimId) is not { } hold) return SagaDecisions.Keep(context.Image);

        var lost = SagaHolds.Release(saga, one => one == hold)
            .AddHistory(context.Now, "lock", "failed", hold.Step, code: SagaErrorCodes.LockBroken, detail: reason, by: by);
        return context.FindStuck(context.Interrupt(lost), new SagaIncident.LockBroken(hold.Claim.Lock))
            ?? SagaDecisions.Write(context.Image, lost, SagaAction.None.Instance, DueChange.Keep);
    }

    /// <summary>
    /// Returns the lock's name and fencing token as JSON. Commands read it as the result of the step that declares the lock.
    /// </summary>
    public static string ResultOf(SagaHold hold) => ActorsJson.Write(new HoldResult(hold.Claim.Lock, hold.Token!.Value));

    /// <summary>Whether the saga still waits for the attempt, and the lock of this step is the next one that it lacks.</summary>
    private static bool IsNeeded(DecisionContext context, SagaAttempt attempt, SagaPlanStep step)
    {
        if (!context.Saga.Phase().HasDriver() || !SagaRounds.IsAwaited(context.Saga, context.Plan, attempt.Request)) return false;

        // The step that declares the lock ends only by a grant, also if the saga has stored one before.
        var saga = context.Saga!;
        return (SagaHolds.FindMissing(saga, context.Plan, context.Image.Epoch)?.Name ?? saga.Step) == step.Name;
    }
}
