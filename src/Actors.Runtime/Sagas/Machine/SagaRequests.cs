using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>
/// The one place that says what a saga knows about its requests. The row keeps one doubt for all open requests
/// (<see cref="SagaState.InDoubt"/>), and one for each item of a loop (<see cref="SagaState.ItemsInDoubt"/>).
/// </summary>
internal static class SagaRequests
{
    /// <summary>
    /// What the row says about an open request: that of the current step, item or undo. An attempt that a driver has in flight is not in
    /// the row; see <see cref="Interrupt"/>.
    /// </summary>
    public static RequestState OfOpen(SagaState saga, int? item = null)
    {
        var hasOwnDoubt = item is { } index && IsItemInDoubt(saga, index);
        return saga.InDoubt || hasOwnDoubt ? RequestState.InDoubt.Instance : RequestState.NotSent.Instance;
    }

    /// <summary>
    /// What the row says about the own request of a step that is no longer open. A loop is in doubt if one of its items is. The row keeps
    /// the code of a refusal only if the saga went on without the step. Other refused steps count as not sent.
    /// </summary>
    public static RequestState OfStep(SagaState saga, SagaPlanStep step)
    {
        if (saga.FindResult(step.Name) is { } result) return new RequestState.Done(result.Value.Text, result.Unchanged);
        if (saga.RefusalsOf(step.Name).Code is { } code) return new RequestState.Refused(code);
        return IsUndoneInDoubt(saga, step) ? RequestState.InDoubt.Instance : RequestState.NotSent.Instance;
    }

    /// <summary>What the row says about the own request of an item that is still to be undone.</summary>
    public static RequestState OfItem(SagaState saga, string step, int item)
    {
        var status = saga.LoopOf(step)!.Statuses[item];
        if (status == ItemStatus.Open) return RequestState.InDoubt.Instance;
        if (!SagaLoop.IsDone(status)) return RequestState.NotSent.Instance;
        return new RequestState.Done(SagaLoops.ResultOf(saga, step, item), Unchanged: status == ItemStatus.Unchanged);
    }

    /// <summary>What is known about a request after one of its attempts.</summary>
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

    /// <summary>Whether any open request is in doubt.</summary>
    public static bool IsAnyInDoubt(SagaState saga) => saga.InDoubt || saga.ItemsInDoubt is { IsEmpty: false };

    /// <summary>Whether an item is in doubt because of its own attempts.</summary>
    public static bool IsItemInDoubt(SagaState saga, int item) => saga.ItemsInDoubt?.Contains(item) is true;

    /// <summary>
    /// The saga loses its driver. The outcome of what that has in flight will be missing, so the open requests are in doubt.
    /// </summary>
    public static SagaState Interrupt(SagaState saga) => (saga.Phase().HasDriver() ? PutInDoubt(saga) : saga) with { Driver = null };

    /// <summary>The open requests were sent, and the row will not have their outcomes.</summary>
    public static SagaState PutInDoubt(SagaState saga) => saga with { InDoubt = true, StepsWithoutDoubt = null };

    /// <summary>None of the open requests has had an effect, or will have one.</summary>
    public static SagaState EndDoubt(SagaState saga) => saga with { InDoubt = false, ItemsInDoubt = null, StepsWithoutDoubt = null };

    /// <summary>Stores which of the open steps a round has left in doubt.</summary>
    public static SagaState NoteDoubts(SagaState saga, SagaPlan plan, IReadOnlyList<FailedAttempt> round)
    {
        var inDoubt = StepsInDoubtAfter(saga, plan, round);
        var others = round.Select(failed => failed.Attempt.Step).Except(inDoubt).ToImmutableSortedSet();
        var isMixed = !inDoubt.IsEmpty && !others.IsEmpty;
        return saga with { InDoubt = !inDoubt.IsEmpty, StepsWithoutDoubt = isMixed ? others : null };
    }

    /// <summary>The saga is about to send its open requests. If no target has seen them, no receipt or key is older than now.</summary>
    public static SagaState StartClock(SagaState saga, SagaPlan plan, DateTimeOffset now)
    {
        var step = SagaPath.StepOf(plan, saga.Step!);
        if (step.Class == SagaStepClass.Wait) return saga;
        var hasDoubt = IsAnyInDoubt(saga) || OfStep(saga, step) is RequestState.InDoubt;
        return hasDoubt ? saga : saga with { CallSince = now };
    }

    /// <summary>
    /// The steps whose open requests are in doubt after a round. That includes a member of the group whose reply was ignored because the
    /// saga was paused.
    /// </summary>
    public static ImmutableArray<int> StepsInDoubtAfter(SagaState saga, SagaPlan plan, IReadOnlyList<FailedAttempt> round)
    {
        var first = round[0].Attempt;

        // The doubts of single items are in the row by now.
        if (first.Item is not null) return saga.InDoubt ? [first.Step] : [];

        var called = first.Undo ? [first.Step] : SagaPath.OpenSteps(saga, plan);
        var withoutEffect = round.Where(failed => !LeavesDoubt(plan, failed)).Select(failed => failed.Attempt.Step);
        return [.. called.Except(withoutEffect)];
    }

    /// <summary>The open steps that are in doubt as a whole. A compensation undoes them although they have no result.</summary>
    public static ImmutableArray<int> StepsInDoubt(SagaState saga, SagaPlan plan)
        => [.. SagaPath.OpenSteps(saga, plan).Where(step => IsStepInDoubt(saga, step))];

    public static bool IsStepInDoubt(SagaState saga, int step) => saga.InDoubt && saga.StepsWithoutDoubt?.Contains(step) is not true;

    /// <summary>Whether the attempt is of a step or an item that is in doubt, and still to be undone.</summary>
    public static bool AwaitsUndoInDoubt(SagaState saga, SagaPlan plan, SagaAttempt attempt)
    {
        var step = plan.Steps[attempt.Step];
        if (attempt.Undo || saga.Undo.IndexOf(step.Name) < saga.Undone) return false;
        if (attempt.Item is { } item) return OfItem(saga, step.Name, item) is RequestState.InDoubt;
        return step.Parallelism is null && OfStep(saga, step) is RequestState.InDoubt;
    }

    /// <summary>No undo follows a refusal of these requests, so their targets are asked to refuse attempts that arrive later too.</summary>
    public static bool RefusalLasts(SagaPlan plan, SagaAttempt attempt)
    {
        if (attempt.Undo) return false;
        var step = plan.Steps[attempt.Step];
        return attempt.Step == plan.Pivot || step.ExpectsRefusals || SagaCommand.IsChild(step.Do);
    }

    /// <summary>A step without a result is in the list of steps to undo only if it was in doubt when that list was made.</summary>
    private static bool IsUndoneInDoubt(SagaState saga, SagaPlanStep step)
    {
        if (!saga.Undo.Contains(step.Name)) return false;
        if (step.Parallelism is null) return step.Do is not null;
        return saga.LoopOf(step.Name)?.HasOpenItems() is true;
    }
}
