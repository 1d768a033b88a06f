using System.Collections.Immutable;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Turns a saga back, and moves it from one undo to the next.</summary>
internal static class SagaCompensation
{
    /// <summary>Decides which steps are undone. A saga with nothing to undo is compensated at once.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="saga">The saga.</param>
    /// <param name="cause">Why it compensates.</param>
    /// <param name="stepsInDoubt">The steps that are undone although they have no result.</param>
    /// <param name="due">When the saga is due if it has something to undo.</param>
    public static SagaDecision Begin(SagaTurn turn, SagaState saga, SagaError cause, ImmutableArray<int> stepsInDoubt, DueChange due)
    {
        saga = DecideOpenItems(saga, turn.Plan, stepsInDoubt);
        var undo = UndoList(saga, turn.Plan, stepsInDoubt);
        var next = turn.NewRound(saga) with
        {
            Direction = SagaDirection.Backward,
            Status = SagaStatus.Compensating,
            Step = undo.FirstOrDefault(),
            Undo = undo,
            Undone = 0,
            DeadlineAt = null,
            Cause = cause,
        };
        return UndoNext(turn, next, saga.CallSince, due, "saga-compensating");
    }

    public static SagaDecision MissDeadline(SagaTurn turn, SagaState saga, DueChange due)
    {
        saga = SagaLostTime.AddDoubt(saga, turn.Plan);
        if (SagaLostTime.WhyReview(saga, turn.Plan) is { } restored) return turn.Stuck(saga, restored);
        if (SagaLostTime.MayHaveGoneFurther(saga, turn.Plan))
        {
            return turn.Stuck(saga, SagaLostTime.ExplainTurnBack(saga, SagaErrorCodes.Deadline));
        }

        var detail = $"The saga's deadline, {saga.DeadlineAt - saga.StartedAt} after its start, has passed.";
        var cause = new SagaError(saga.Step, SagaErrorCodes.Deadline, detail);
        var noted = saga.AddHistory(turn.Now, "deadline", "accepted", saga.Step);
        return Begin(turn, noted, cause, SagaRequests.StepsInDoubt(saga, turn.Plan), due);
    }

    /// <summary>A step is undone. Moves on to the next one.</summary>
    public static SagaDecision Advance(SagaTurn turn, SagaState saga, SagaAttempt attempt)
    {
        var step = turn.Plan.Steps[attempt.Step];
        var next = turn.NewRound(saga).AddHistory(turn.Now, "undo", "done", step.Name, attempt.Number) with
        {
            Undone = saga.Undone + 1,
            Step = saga.Undo.ElementAtOrDefault(saga.Undone + 1),
        };
        return UndoNext(turn, next, saga.CallSince, DueChange.Keep, eventType: null);
    }

    /// <summary>A doubt has ended. Those that are left still come first, and a loop without items to undo is left out.</summary>
    public static SagaDecision Reorder(SagaTurn turn, SagaState saga)
    {
        if (saga.LoopOf(saga.Step)?.HasOpenItems() is true) return turn.Continue(turn.NewVersion(saga), DueChange.Keep);

        var left = saga.Undo[saga.Undone..]
            .Where(name => saga.LoopOf(name)?.HasItemsToUndo() is not false)
            .OrderBy(name => SagaRequests.OfStep(saga, SagaPath.StepOf(turn.Plan, name)) is not RequestState.InDoubt)
            .ToList();
        var next = turn.NewRound(saga) with { Undo = [.. saga.Undo[..saga.Undone], .. left], Step = left.FirstOrDefault() };
        return UndoNext(turn, next, saga.CallSince, DueChange.Keep, eventType: null);
    }

    /// <summary>The steps that are still to be undone; while the saga goes forward, those that a cancellation would undo.</summary>
    public static ImmutableArray<string> StepsToUndo(SagaState saga, SagaPlan plan)
    {
        if (saga.IsFinal()) return [];
        if (saga.Direction == SagaDirection.Backward) return saga.Undo[saga.Undone..];
        if (saga.Cursor >= plan.Pivot) return [];
        return UndoList(saga, plan, SagaRequests.StepsInDoubt(SagaRequests.Interrupt(saga), plan));
    }

    private static SagaDecision UndoNext(SagaTurn turn, SagaState saga, DateTimeOffset doubtSince, DueChange due, string? eventType)
    {
        if (saga.Step is not { } name) return turn.End(saga, SagaStatus.Compensated);

        // The undo of a step in doubt needs that step's receipt, which is as old as the doubt.
        var request = SagaRequests.OfStep(saga, SagaPath.StepOf(turn.Plan, name));
        if (request is RequestState.InDoubt) saga = saga with { CallSince = doubtSince };
        return turn.Continue(saga, due, eventType);
    }

    /// <summary>Last step first. Those in doubt come before all others, because their undo needs a receipt, which expires.</summary>
    private static ImmutableArray<string> UndoList(SagaState saga, SagaPlan plan, ImmutableArray<int> stepsInDoubt)
    {
        var done = plan.Steps.Where((step, index) => step switch
        {
            { Do: null } => index < saga.Cursor && !SagaPath.IsSkipped(saga, plan, step),
            { Parallelism: not null } => saga.LoopOf(step.Name)?.HasItemsToUndo() is true,
            _ => SagaRequests.OfStep(saga, step) is RequestState.Done,
        });

        // The items of a loop say whether it has anything to undo.
        var inDoubt = stepsInDoubt.Order().Select(index => plan.Steps[index]).Where(step => step.Parallelism is null);
        var steps = done.Concat(inDoubt).Where(step => step.Undo is not null);
        return [.. steps.Reverse().Select(step => step.Name)];
    }

    /// <summary>
    /// An open item that was certainly not executed is left out of the undo. If the loop is in doubt, so are all of them.
    /// </summary>
    private static SagaState DecideOpenItems(SagaState saga, SagaPlan plan, ImmutableArray<int> stepsInDoubt)
    {
        if (saga.LoopOf(saga.Step) is not { } loop) return saga;
        if (stepsInDoubt.Any(step => plan.Steps[step].Name == saga.Step)) return saga;

        var notSent = loop.Batch(SagaDirection.Forward).Where(item => !SagaRequests.IsItemInDoubt(saga, item));
        return saga.WithLoop(saga.Step!, notSent.Aggregate(loop, (before, item) => before.With(item, ItemStatus.NotDone)));
    }
}
