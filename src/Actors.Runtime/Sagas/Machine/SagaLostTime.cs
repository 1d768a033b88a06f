namespace Actors.Sagas;

/// <summary>
/// Says what a restored saga may have done in the lost time, which is the time between its backup and the restore. An outside request
/// goes to a service or a method, which the restore has not taken back. restore.md has the rules.
/// </summary>
internal static class SagaLostTime
{
    /// <summary>Puts the open requests in doubt if the saga may have sent them in the lost time.</summary>
    public static SagaState AddDoubt(SagaState saga, SagaPlan plan)
    {
        if (FirstChanceOfRound(saga, plan) is not { } since) return saga;
        return SagaRequests.DoubtAll(saga) with { CallSince = since < saga.CallSince ? since : saga.CallSince };
    }

    public static bool MayHaveSentRound(SagaState saga, SagaPlan plan) => FirstChanceOfRound(saga, plan) is not null;

    /// <summary>Whether an outside request after the open ones may have been sent. A compensation would not undo that.</summary>
    public static bool MayHaveGoneFurther(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery: { } recovery, Direction: SagaDirection.Forward, Step: not null }) return false;
        var current = plan.Steps[saga.Cursor];
        var sendsNewRequests = SagaRecovery.CallsOutside(current) && current.ExpectsRefusals && !current.Retry.RetriedCodes.IsEmpty;
        var nextRequest = saga.RefusalsOf(saga.Step).Count + 1;
        if (sendsNewRequests && recovery.FirstChanceOf(plan, saga.Cursor, nextRequest) is not null) return true;

        // The later batches of a loop come after the open requests too.
        var hasItemsLeft = current.Parallelism is not null && !HasStartedAllItems(saga.LoopOf(saga.Step));
        var next = hasItemsLeft ? saga.Cursor : SagaPath.OpenSteps(saga, plan).Last() + 1;
        return StepsFrom(next, saga, plan)
            .Where(step => SagaRecovery.CallsOutside(plan.Steps[step]))
            .Any(step => recovery.FirstChanceOf(plan, step) is not null);
    }

    /// <summary>Whether an operator must look at the saga before it goes forward.</summary>
    public static bool NeedsReview(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery.IsReviewed: false, Direction: SagaDirection.Forward, Step: not null }) return false;

        // A repeat tells only the outcomes of the open requests. Other replies and signals can now lead to other later requests.
        return MayHaveUndoneAny(saga, plan) || MayHaveGoneFurther(saga, plan);
    }

    /// <summary>Whether the saga may have compensated instead of reaching its pivot, and no operator has ruled that out.</summary>
    public static bool MayBeUndone(SagaState saga, SagaPlan plan)
        => saga.Recovery is { IsReviewed: false } && saga.Cursor < plan.Pivot && MayHaveUndoneAny(saga, plan);

    /// <summary>Updates the saga's recovery after an operator has confirmed that the open requests were not executed.</summary>
    public static SagaState NotExecuted(SagaState saga, SagaPlan plan)
    {
        if (saga.Recovery is not { } recovery) return saga;
        if (saga.Direction == SagaDirection.Backward) return saga with { Recovery = null };

        // If the step must be executed and was not, the saga did not get past it in the lost time. It may still have undone earlier steps.
        var step = plan.Steps[saga.Cursor];
        var hasStoppedHere = SagaRecovery.CallsOutside(step) && !step.ExpectsRefusals;
        if (hasStoppedHere && (recovery.IsReviewed || !MayHaveUndoneAny(saga, plan))) return saga with { Recovery = null };
        return saga with { Recovery = recovery with { NotExecuted = NameOfRound(saga) } };
    }

    /// <summary>
    /// Whether the signal that ends the current step has arrived, and the step may have run in the lost time. A repeat could then execute
    /// the step despite its signal, and to skip the step could hide that it was executed.
    /// </summary>
    public static bool MayHaveRunBeforeSignal(SagaState saga, SagaPlan plan)
    {
        if (saga.Direction != SagaDirection.Forward) return false;
        return SagaSignals.EndsAttempts(saga, plan.Steps[saga.Cursor]) && MayHaveSentRound(saga, plan);
    }

    /// <summary>
    /// Returns the earliest moment of the lost time at which the open requests can have been sent; null if there is none.
    /// </summary>
    private static DateTimeOffset? FirstChanceOfRound(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery: { } recovery, Step: not null }) return null;
        if (saga.Direction == SagaDirection.Backward)
        {
            var mayHaveUndone = !recovery.IsReviewed && MayHaveUndone(saga, plan, SagaPath.StepToUndo(saga, plan));
            return mayHaveUndone ? recovery.Since : null;
        }

        if (recovery.NotExecuted == NameOfRound(saga)) return null;
        var callsOutside = SagaPath.OpenSteps(saga, plan).Any(step => SagaRecovery.CallsOutside(plan.Steps[step]));
        return callsOutside ? recovery.FirstChanceOf(plan, saga.Cursor, saga.RefusalsOf(saga.Step).Count) : null;
    }

    private static string NameOfRound(SagaState saga) => $"{saga.Step}~{saga.RefusalsOf(saga.Step).Count}";

    /// <summary>Whether the saga may have undone a step in the lost time. A repeat would still get the step's first reply.</summary>
    private static bool MayHaveUndoneAny(SagaState saga, SagaPlan plan)
        => saga.Cursor <= plan.Pivot && StepsFrom(0, saga, plan).Any(step => MayHaveUndone(saga, plan, step));

    /// <summary>Whether the step has an outside undo, and may have run. A cancellation can then have undone it at any time.</summary>
    private static bool MayHaveUndone(SagaState saga, SagaPlan plan, int step)
        => SagaRecovery.IsOutside(plan.Steps[step].Undo) && saga.Recovery!.FirstChanceOf(plan, step) is not null;

    private static bool HasStartedAllItems(SagaLoop? loop) => loop is not null && loop.Statuses.Length == loop.Count;

    private static IEnumerable<int> StepsFrom(int first, SagaState saga, SagaPlan plan)
        => Enumerable.Range(first, plan.Steps.Length - first).Where(step => !SagaPath.IsSkipped(saga, plan, plan.Steps[step]));
}
