namespace Actors.Sagas;

/// <summary>
/// Finds the requests that a saga sends next. A round has those that are sent together: the request of one step or undo, those of the open
/// members of a group, or those of a batch of items.
/// </summary>
internal static class SagaRounds
{
    /// <summary>The next action of a driver that has nothing in flight.</summary>
    public static SagaAction Next(SagaState? saga, SagaPlan plan)
    {
        // A stored delay is ended by a take-over, not by this driver.
        if (!saga.Phase().IsReady()) return SagaAction.None.Instance;

        var step = saga!.Direction == SagaDirection.Forward ? saga.Cursor : SagaPath.StepToUndo(saga, plan);
        return new SagaAction.Call(NextAttempt(saga, step));
    }

    /// <summary>The action after a wait in memory: the attempt that was planned, unless the saga has moved on.</summary>
    public static SagaAction Resume(SagaState? saga, SagaPlan plan, SagaAttempt planned)
        => IsAwaited(saga, plan, planned) ? new SagaAction.Call(planned) : Next(saga, plan);

    /// <summary>Whether the saga is active, and has the request of the attempt in its current round.</summary>
    public static bool IsAwaited(SagaState? saga, SagaPlan plan, SagaAttempt attempt)
        => saga.Phase().IsActive() && IsOpen(saga!, plan, attempt);

    /// <summary>Whether an attempt that has waited for its turn is still to be sent.</summary>
    public static bool IsWanted(SagaState? saga, SagaPlan plan, SagaAttempt attempt)
    {
        if (!IsAwaited(saga, plan, attempt)) return false;
        if (attempt.Undo || attempt.InDoubt) return true;
        return !SagaSignals.EndsAttempts(saga!, plan.Steps[attempt.Step]);
    }

    /// <summary>The next attempt of a step, or of its undo if the saga compensates.</summary>
    public static SagaAttempt NextAttempt(SagaState saga, int step)
    {
        var isUndo = saga.Direction == SagaDirection.Backward;
        var isInDoubt = SagaRequests.IsStepInDoubt(saga, step);
        return new SagaAttempt(step, isUndo, saga.Attempts + 1, isInDoubt) { Item = SagaLoops.CurrentItem(saga) };
    }

    /// <summary>One attempt for each request of the round that <paramref name="first"/> belongs to.</summary>
    public static IEnumerable<SagaAttempt> AttemptsOf(SagaState saga, SagaPlan plan, SagaAttempt first) => first switch
    {
        { Item: not null } => AttemptsOfBatch(saga, first),
        { Undo: true } => [first],
        _ when plan.Steps[first.Step].Group is null => [first],
        _ => SagaPath.OpenSteps(saga, plan).Select(step => first with { Step = step, InDoubt = SagaRequests.IsStepInDoubt(saga, step) }),
    };

    /// <summary>One attempt for each item of the current batch. Each has its own doubt.</summary>
    public static IEnumerable<SagaAttempt> AttemptsOfBatch(SagaState saga, SagaAttempt first)
        => SagaLoops.Batch(saga).Select(item => first with
        {
            Item = item,
            InDoubt = SagaRequests.OfOpen(saga, item) is RequestState.InDoubt,
        });

    /// <summary>Puts the requests of the current round in doubt, except those that are known to have had no effect.</summary>
    public static SagaState DoubtAllBut(SagaState saga, SagaPlan plan, IReadOnlyList<SagaAttempt> withoutEffect)
    {
        var spared = withoutEffect.Where(attempt => IsOpen(saga, plan, attempt)).ToList();
        if (spared is not [var first, ..]) return SagaRequests.PutInDoubt(saga);

        var others = AttemptsOf(saga, plan, first)
            .Where(attempt => !spared.Exists(one => one.Step == attempt.Step && one.Item == attempt.Item))
            .ToList();
        var certain = SagaRequests.EndDoubt(saga);
        if (others.Count == 0) return certain;
        return first.Item is null
            ? certain with { InDoubt = true, StepsWithoutDoubt = [.. spared.Select(attempt => attempt.Step)] }
            : certain with { ItemsInDoubt = [.. others.Select(attempt => attempt.Item!.Value)] };
    }

    /// <summary>Whether the request of the attempt is in the current round of a saga that has not ended.</summary>
    public static bool IsOpen(SagaState saga, SagaPlan plan, SagaAttempt attempt)
        => IsAtStep(saga, plan, attempt) && IsAtItem(saga, attempt.Item);

    private static bool IsAtStep(SagaState saga, SagaPlan plan, SagaAttempt attempt) => saga.Direction == SagaDirection.Forward
        ? !attempt.Undo && SagaPath.OpenSteps(saga, plan).Contains(attempt.Step)
        : attempt.Undo && attempt.Step == SagaPath.StepToUndo(saga, plan);

    private static bool IsAtItem(SagaState saga, int? item)
        => item is { } index ? SagaLoops.Batch(saga).Contains(index) : saga.LoopOf(saga.Step) is null;
}
