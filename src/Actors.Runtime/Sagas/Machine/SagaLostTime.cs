using System.Globalization;

namespace Actors.Sagas;

/// <summary>What a restored saga may have done in the lost time, and so what it may do by itself. restore.md has the rules.</summary>
internal static class SagaLostTime
{
    private const string Remedies = "Compare it with the records of its services. "
        + "Then use 'retry' to let it go on, 'compensate' to undo the steps that it knows, or 'terminate' if it has ended. "
        + "Its later requests can differ from the lost ones if queries or signals now tell it something else.";

    /// <summary>Puts the open requests in doubt if the lost time can have sent them. A repeat then asks for their outcomes.</summary>
    public static SagaState AddDoubt(SagaState saga, SagaPlan plan)
    {
        if (FirstChanceOfRound(saga, plan) is not { } since) return saga;
        return SagaRequests.PutInDoubt(saga) with { CallSince = since < saga.CallSince ? since : saga.CallSince };
    }

    public static bool MayHaveSentRound(SagaState saga, SagaPlan plan) => FirstChanceOfRound(saga, plan) is not null;

    /// <summary>Whether an outside request after the open ones may have been sent. A compensation would not undo that.</summary>
    public static bool MayHaveGoneFurther(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery: { } recovery, Direction: SagaDirection.Forward, Step: not null }) return false;
        var current = plan.Steps[saga.Cursor];
        var sendsAnew = SagaRecovery.CallsOutside(current) && current.ExpectsRefusals && !current.Retry.RetriedCodes.IsEmpty;
        if (sendsAnew && recovery.FirstChanceOf(plan, saga.Cursor, saga.RefusalsOf(saga.Step).Count + 1) is not null) return true;

        // The later batches of a loop come after the open requests too.
        var hasItemsLeft = current.Parallelism is not null && !HasStartedAllItems(saga.LoopOf(saga.Step));
        var next = hasItemsLeft ? saga.Cursor : SagaPath.OpenSteps(saga, plan).Last() + 1;
        return StepsFrom(next, saga, plan)
            .Where(step => SagaRecovery.CallsOutside(plan.Steps[step]))
            .Any(step => recovery.FirstChanceOf(plan, step) is not null);
    }

    /// <summary>Returns why the saga may not go forward before an operator has looked at it, or null.</summary>
    public static SagaError? WhyReview(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery.IsReviewed: false, Direction: SagaDirection.Forward, Step: not null }) return null;

        // A repeat asks only about the open requests. Later ones can follow from other replies and signals than in the lost time.
        var isUnsure = MayHaveUndoneAny(saga, plan) || MayHaveGoneFurther(saga, plan);
        return isUnsure ? Explain(saga, $"The saga may have done or undone steps in the lost time. {Remedies}") : null;
    }

    /// <summary>Whether the saga may have compensated instead of reaching its pivot, and no operator has ruled that out.</summary>
    public static bool MayBeUndone(SagaState saga, SagaPlan plan)
        => saga.Recovery is { IsReviewed: false } && saga.Cursor < plan.Pivot && MayHaveUndoneAny(saga, plan);

    /// <summary>An operator has confirmed that the open requests were not executed.</summary>
    public static SagaState NotExecuted(SagaState saga, SagaPlan plan)
    {
        if (saga.Recovery is not { } recovery) return saga;
        if (saga.Direction == SagaDirection.Backward) return saga with { Recovery = null };

        // The lost time cannot have passed a step that must be executed. It can have passed any other, and undone earlier ones.
        var step = plan.Steps[saga.Cursor];
        var hasStoppedHere = SagaRecovery.CallsOutside(step) && !step.ExpectsRefusals;
        if (hasStoppedHere && (recovery.IsReviewed || !MayHaveUndoneAny(saga, plan))) return saga with { Recovery = null };
        return saga with { Recovery = recovery with { NotExecuted = NameOfRound(saga) } };
    }

    /// <summary>Returns why the saga may not send its next round, or null.</summary>
    public static SagaError? WhyNotSend(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Recovery: not null, Direction: SagaDirection.Forward }) return null;
        var step = plan.Steps[saga.Cursor];

        // A repeat could execute the step although its signal has arrived, and to skip it could hide that it was executed.
        if (!SagaSignals.EndsAttempts(saga, step) || !MayHaveSentRound(saga, plan)) return WhyReview(saga, plan);
        return Explain(
            saga,
            $"The signal '{step.Until}' has arrived, but the step may have been executed in the lost time. "
            + $"If it was, use 'mark-done'. If not, use 'retry' with notExecuted '{step.Name}'.");
    }

    /// <summary>Why a saga that may have gone further does not compensate.</summary>
    public static SagaError ExplainTurnBack(SagaState saga, string cause)
        => Explain(saga, $"The saga would compensate ({cause}), but it may have done further steps in the lost time. {Remedies}");

    private static SagaError Explain(SagaState saga, string detail)
    {
        var time = saga.Recovery!.EndOfLostTime().UtcDateTime.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
        return new SagaError(saga.Step, SagaErrorCodes.Restored, $"The store was restored at {time} UTC. {detail}");
    }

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

    /// <summary>A repeat gets the step's first response, also if the step was undone since.</summary>
    private static bool MayHaveUndoneAny(SagaState saga, SagaPlan plan)
        => saga.Cursor <= plan.Pivot && StepsFrom(0, saga, plan).Any(step => MayHaveUndone(saga, plan, step));

    /// <summary>A cancellation can have come at any time.</summary>
    private static bool MayHaveUndone(SagaState saga, SagaPlan plan, int step)
        => SagaRecovery.IsOutside(plan.Steps[step].Undo) && saga.Recovery!.FirstChanceOf(plan, step) is not null;

    private static bool HasStartedAllItems(SagaLoop? loop) => loop is not null && loop.Statuses.Length == loop.Count;

    private static IEnumerable<int> StepsFrom(int first, SagaState saga, SagaPlan plan)
        => Enumerable.Range(first, plan.Steps.Length - first).Where(step => !SagaPath.IsSkipped(saga, plan, plan.Steps[step]));
}
