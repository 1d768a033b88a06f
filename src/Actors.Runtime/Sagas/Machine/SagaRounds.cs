namespace Actors.Sagas;

/// <summary>
/// Finds the open requests of a saga, which are sent together as one round: the request of one step or undo, those of the members of a
/// group that have no result, or those of a batch of items.
/// </summary>
internal static class SagaRounds
{
    /// <summary>Returns what a driver that has nothing in flight does next.</summary>
    public static SagaAction Next(SagaState? saga, SagaPlan plan)
    {
        // A stored delay is ended by a take-over, not by this driver.
        if (!saga.Phase().IsReady()) return SagaAction.None.Instance;
        return new SagaAction.Call(NextAttempt(saga!, CurrentStep(saga!, plan)));
    }

    /// <summary>Returns the open requests of a saga that has not ended.</summary>
    public static IEnumerable<SagaRequest> Open(SagaState saga, SagaPlan plan)
    {
        var step = CurrentStep(saga, plan);
        var isUndo = saga.Direction == SagaDirection.Backward;
        if (SagaLoops.Batch(saga) is [_, ..] items) return items.Select(item => new SagaRequest(step, isUndo, item));
        if (isUndo || plan.Steps[step].Group is null) return [new SagaRequest(step, isUndo)];
        return SagaPath.OpenSteps(saga, plan).Select(member => new SagaRequest(member, Undo: false));
    }

    /// <summary>Returns the next attempt of each open request.</summary>
    public static IEnumerable<SagaAttempt> NextAttempts(SagaState saga, SagaPlan plan)
        => Open(saga, plan).Select(request => NextAttempt(saga, request));

    /// <summary>
    /// Returns the next attempt of a step, or of its undo if the saga compensates. In a loop, it is that of the current item.
    /// </summary>
    public static SagaAttempt NextAttempt(SagaState saga, int step)
        => NextAttempt(saga, new SagaRequest(step, Undo: saga.Direction == SagaDirection.Backward, SagaLoops.CurrentItem(saga)));

    /// <summary>Whether the saga is active, and the request is open.</summary>
    public static bool IsAwaited(SagaState? saga, SagaPlan plan, SagaRequest request)
        => saga.Phase().IsActive() && IsOpen(saga!, plan, request);

    /// <summary>Whether the request is in the current round of a saga that has not ended.</summary>
    public static bool IsOpen(SagaState saga, SagaPlan plan, SagaRequest request)
        => IsAtStep(saga, plan, request) && IsAtItem(saga, request.Item);

    private static SagaAttempt NextAttempt(SagaState saga, SagaRequest request)
        => new(request.Step, request.Undo, saga.Attempts + 1, saga.Round.IsInDoubt(request)) { Item = request.Item };

    private static int CurrentStep(SagaState saga, SagaPlan plan)
        => saga.Direction == SagaDirection.Forward ? saga.Cursor : SagaPath.StepToUndo(saga, plan);

    private static bool IsAtStep(SagaState saga, SagaPlan plan, SagaRequest request)
    {
        if (saga.Direction == SagaDirection.Backward) return request.Undo && request.Step == SagaPath.StepToUndo(saga, plan);
        return !request.Undo && SagaPath.OpenSteps(saga, plan).Contains(request.Step);
    }

    private static bool IsAtItem(SagaState saga, int? item)
        => item is { } index ? SagaLoops.Batch(saga).Contains(index) : saga.LoopOf(saga.Step) is null;
}
