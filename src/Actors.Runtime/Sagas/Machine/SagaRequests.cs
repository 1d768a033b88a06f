namespace Actors.Sagas;

/// <summary>
/// Says what a saga knows about each of its requests, and changes that. An open request has its state in the saga's <see cref="Round"/>.
/// The state of any other request follows from the saga's results, its refusals and its list of steps to undo.
/// </summary>
internal static class SagaRequests
{
    /// <summary>
    /// Returns the state of a step's own request, when that is no longer open. A loop is in doubt if one of its items is. A refused step
    /// counts as not sent, unless the saga went on without it.
    /// </summary>
    public static RequestState OfStep(SagaState saga, SagaPlanStep step)
    {
        if (saga.FindResult(step.Name) is { } result) return new RequestState.Done(result.Value.Text, result.Unchanged);
        if (saga.RefusalsOf(step.Name).Code is { } code) return new RequestState.Refused(code);
        return RequestState.Open(IsUndoneInDoubt(saga, step));
    }

    /// <summary>Returns the state of an item's own request, while the saga compensates and has not undone the item.</summary>
    public static RequestState OfItem(SagaState saga, string step, int item)
    {
        var status = saga.LoopOf(step)!.Statuses[item];
        if (!SagaLoop.IsDone(status)) return RequestState.Open(isInDoubt: status == ItemStatus.Open);
        return new RequestState.Done(SagaLoops.ResultOf(saga, step, item), Unchanged: status == ItemStatus.Unchanged);
    }

    /// <summary>Returns the state of a request after one of its attempts.</summary>
    public static RequestState After(SagaPlan plan, SagaAttempt attempt, CallOutcome outcome) => outcome switch
    {
        CallOutcome.Done done => new RequestState.Done(done.Result, done.Unchanged),
        CallOutcome.Failed failed when failed.Kind.MayHaveRun() => RequestState.InDoubt.Instance,
        CallOutcome.Failed { Kind: FailureKind.Refused } refusal when RefusalLasts(plan, attempt) => new RequestState.Refused(refusal.Code),

        // An earlier attempt can still arrive, and be executed.
        _ when attempt.InDoubt => RequestState.InDoubt.Instance,
        CallOutcome.Failed { Kind: FailureKind.Refused } refusal => new RequestState.Refused(refusal.Code),
        _ => RequestState.NotSent.Instance,
    };

    public static bool LeavesDoubt(SagaPlan plan, FailedAttempt failed)
        => After(plan, failed.Attempt, failed.Failure) is RequestState.InDoubt;

    /// <summary>Whether a failure proves that its request has had no effect. A service that redirects may have executed it.</summary>
    public static bool RulesOutEffect(SagaPlan plan, FailedAttempt failed)
        => !LeavesDoubt(plan, failed) && !SagaNonces.IsRedirect(failed.Failure.Code);

    /// <summary>Puts the requests that are in flight in doubt. Call it before the saga stops waiting for their outcomes.</summary>
    /// <param name="saga">The saga.</param>
    /// <param name="plan">Its plan; null if this build does not have it.</param>
    /// <param name="inFlight">What this activation knows about the requests.</param>
    public static SagaState DoubtInFlight(SagaState saga, SagaPlan? plan, InFlight inFlight)
    {
        if (!saga.Phase().HasDriver() || inFlight.Requests is []) return saga;
        if (plan is null || inFlight.Requests is not { } left) return DoubtAll(saga);
        return Narrow(saga, plan, request => left.Contains(request) || saga.Round.IsInDoubt(request));
    }

    /// <summary>Puts all open requests in doubt.</summary>
    public static SagaState DoubtAll(SagaState saga) => saga with { Round = saga.Round.WithAllInDoubt() };

    /// <summary>Ends the doubt of open requests that are proved to have had no effect.</summary>
    public static SagaState EndDoubts(SagaState saga, SagaPlan plan, IReadOnlyList<SagaRequest> withoutEffect)
        => Narrow(saga, plan, request => saga.Round.IsInDoubt(request) && !withoutEffect.Contains(request));

    /// <summary>
    /// Stores which open steps are in doubt after the failures of a round. A member of the group that has no failure stays in doubt: its
    /// reply was ignored, because the saga was paused. The doubts of items are stored by the loop's machine.
    /// </summary>
    public static SagaState NoteFailures(SagaState saga, SagaPlan plan, IReadOnlyList<FailedAttempt> failures)
    {
        if (failures[0].Attempt.Item is not null) return saga;
        var withoutEffect = failures.Where(failed => !LeavesDoubt(plan, failed)).Select(failed => failed.Attempt.Request).ToList();
        return Narrow(saga, plan, request => !withoutEffect.Contains(request));
    }

    /// <summary>Whether two states of a saga in the same round have the same requests in doubt.</summary>
    public static bool HaveSameDoubts(SagaState one, SagaState other, SagaPlan plan)
        => SagaRounds.Open(one, plan).All(request => one.Round.IsInDoubt(request) == other.Round.IsInDoubt(request));

    /// <summary>
    /// Sets <see cref="SagaState.CallSince"/> to now, before the open requests are sent. If one of them is in doubt, the time stays,
    /// because its target has needed to keep the receipt since then.
    /// </summary>
    public static SagaState StartClock(SagaState saga, SagaPlan plan, DateTimeOffset now)
    {
        var step = SagaPath.StepOf(plan, saga.Step!);
        if (step.Class == SagaStepClass.Wait) return saga;
        var hasDoubt = saga.Round.IsAnyInDoubt || OfStep(saga, step) is RequestState.InDoubt;
        return hasDoubt ? saga : saga with { CallSince = now };
    }

    /// <summary>Whether the request is that of a step or an item which is in doubt, and which the saga has still to undo.</summary>
    public static bool AwaitsUndoInDoubt(SagaState saga, SagaPlan plan, SagaRequest request)
    {
        var step = plan.Steps[request.Step];
        if (request.Undo || saga.Undo.IndexOf(step.Name) < saga.Undone) return false;
        if (request.Item is { } item) return OfItem(saga, step.Name, item) is RequestState.InDoubt;
        return step.Parallelism is null && OfStep(saga, step) is RequestState.InDoubt;
    }

    /// <summary>
    /// Whether the target is asked to refuse later attempts too, once it has refused one. No undo follows such a refusal.
    /// </summary>
    public static bool RefusalLasts(SagaPlan plan, SagaAttempt attempt)
    {
        if (attempt.Undo) return false;
        var step = plan.Steps[attempt.Step];
        return attempt.Step == plan.Pivot || step.ExpectsRefusals || SagaCommand.IsChild(step.Do);
    }

    /// <summary>Gives each open request its own state.</summary>
    private static SagaState Narrow(SagaState saga, SagaPlan plan, Func<SagaRequest, bool> isInDoubt)
    {
        var open = SagaRounds.Open(saga, plan).ToList();
        if (open.TrueForAll(request => isInDoubt(request))) return DoubtAll(saga);
        return saga with { Round = Round.Of(open, isInDoubt) };
    }

    /// <summary>Whether the step was in doubt when the saga began to compensate. Only then is it undone without a result.</summary>
    private static bool IsUndoneInDoubt(SagaState saga, SagaPlanStep step)
    {
        if (!saga.Undo.Contains(step.Name)) return false;
        if (step.Parallelism is null) return step.Do is not null;
        return saga.LoopOf(step.Name)?.HasOpenItems() is true;
    }
}
