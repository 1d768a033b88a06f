using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Stores a saga's claims and their grants, and stops a saga whose lock is broken.</summary>
internal static class SagaHoldMachine
{
    /// <summary>Stores a claim before it is sent, unless the saga no longer needs it.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="attempt">The attempt that needs the lock.</param>
    /// <param name="step">The step that declares the lock.</param>
    /// <param name="key">The saga's own key.</param>
    /// <param name="name">The lock's name.</param>
    public static SagaDecision Claim(SagaTurn turn, SagaAttempt attempt, SagaPlanStep step, RecordKey key, string name)
    {
        if (!IsNeeded(turn, attempt, step) || SagaHolds.Find(turn.Image.State!, step.Name) is not null) return turn.Ignore();

        // The version of a record never repeats, also not after a deletion or a restore.
        var saga = turn.Image.State!;
        var id = RequestIdentity.HashOf($"{key}/{saga.Start}/{turn.Image.VersionAfter()}", body: null).ToString("N");
        var claim = new LockClaim(name, id, key.Kind, key.Key, turn.Now.Utc, step.Permits);
        var next = saga with { Holds = (saga.Holds ?? []).Add(new SagaHold(step.Name, claim)) };
        return SagaDecisions.Write(turn.Image, next, new SagaAction.Call(attempt), DueChange.Keep);
    }

    /// <summary>Stores a grant. At the step that declares the lock, that is the step's result.</summary>
    public static SagaDecision Grant(SagaTurn turn, SagaAttempt attempt, SagaPlanStep step, string claimId, long token)
    {
        if (!IsNeeded(turn, attempt, step)) return turn.Ignore();
        var saga = turn.Image.State!;
        if (SagaHolds.Find(saga, step.Name) is not { } hold || hold.Claim.Id != claimId) return turn.Ignore();

        var granted = hold with { Token = token, Epoch = turn.Image.Epoch };
        saga = saga with { Holds = saga.Holds!.Value.Replace(hold, granted), AwaitedNews = null };
        if (saga.Step == step.Name)
        {
            var active = turn.Image with { State = saga };
            return SagaStepMachine.Done(active, turn.Plan, attempt, new CallOutcome.Done(ResultOf(granted)), turn.Now);
        }

        saga = saga.AddHistory(turn.Now, "lock", "done", step.Name, detail: $"The saga has the lock again, with the token {token}.");
        if (saga.Direction == SagaDirection.Forward) return SagaProgress.Arrive(turn, saga, DueChange.Keep);
        return turn.Continue(saga, DueChange.Keep);
    }

    /// <summary>An operator breaks the lock. Others can change what it has protected, so the saga does not go on by itself.</summary>
    public static SagaDecision Lose(RecordImage<SagaState> image, string claimId, string reason, Moment now, string? by)
    {
        if (image.State is not { } saga) return SagaDecisions.Keep(image);
        if (SagaHolds.Live(saga).FirstOrDefault(one => one.Claim.Id == claimId) is not { } hold) return SagaDecisions.Keep(image);

        var lost = SagaHolds.Release(saga, one => one == hold)
            .AddHistory(now, "lock", "failed", hold.Step, code: SagaErrorCodes.LockBroken, detail: reason, by: by);

        // The saga's own error still decides which actions can help it.
        if (saga.Phase() == SagaPhase.Stuck) return SagaDecisions.Write(image, lost, SagaAction.None.Instance, DueChange.Keep);

        var detail = $"The lock '{hold.Claim.Lock}' was broken, so others can have changed what it protects. "
            + "After 'retry' or 'cancel', the saga waits for the lock again before it does or undoes a step that needs it.";
        return SagaDecisions.Stuck(image, SagaRequests.Interrupt(lost), new SagaError(saga.Step, SagaErrorCodes.LockBroken, detail), now);
    }

    /// <summary>What commands read as the result of the step that declares a granted lock.</summary>
    public static string ResultOf(SagaHold hold) => ActorsJson.Write(new HoldResult(hold.Claim.Lock, hold.Token!.Value));

    private static bool IsNeeded(SagaTurn turn, SagaAttempt attempt, SagaPlanStep step)
    {
        if (!turn.Image.State.Phase().HasDriver() || !SagaRounds.IsAwaited(turn.Image.State, turn.Plan, attempt)) return false;

        // The step that declares the lock ends only by a grant, also if the saga has stored one before.
        var saga = turn.Image.State!;
        return (SagaHolds.FindMissing(saga, turn.Plan, turn.Image.Epoch)?.Name ?? saga.Step) == step.Name;
    }
}
