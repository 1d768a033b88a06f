using System.Collections.Immutable;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Begins the compensation of a saga, and moves it from one undo to the next.</summary>
internal static class SagaCompensation
{
    /// <summary>Decides to undo the steps that are done or in doubt. A saga with nothing to undo is compensated at once.</summary>
    /// <param name="context">The context.</param>
    /// <param name="saga">The saga. Its round says which of the open steps are in doubt.</param>
    /// <param name="cause">Why it compensates.</param>
    /// <param name="due">When the saga is due if it has something to undo.</param>
    public static SagaDecision Begin(DecisionContext context, SagaState saga, SagaError cause, DueChange due)
    {
        saga = NoteDoubtsWithoutUndo(context, DecideOpenItems(saga));
        var undo = UndoList(saga, context.Plan);
        var next = context.NewRound(saga) with
        {
            Direction = SagaDirection.Backward,
            Status = SagaStatus.Compensating,
            Step = undo.FirstOrDefault(),
            Undo = undo,
            Undone = 0,
            DeadlineAt = null,
            Cause = cause,
        };
        return UndoNext(context, next, saga.CallSince, due, "saga-compensating");
    }

    /// <summary>Begins the compensation of a saga whose deadline has passed, unless a restore makes it stuck.</summary>
    public static SagaDecision MissDeadline(DecisionContext context, SagaState saga, DueChange due)
    {
        saga = SagaLostTime.AddDoubt(saga, context.Plan);
        if (context.FindStuck(saga, SagaIncident.DeadlinePassed.Instance) is { } stuck) return stuck;

        var detail = $"The saga's deadline, {saga.DeadlineAt - saga.StartedAt} after its start, has passed.";
        var cause = new SagaError(saga.Step, SagaErrorCodes.Deadline, detail);
        var noted = saga.AddHistory(context.Now, "deadline", "accepted", saga.Step);
        return Begin(context, noted, cause, due);
    }

    /// <summary>Stores that the current step is undone, and moves on to the next undo.</summary>
    public static SagaDecision Advance(DecisionContext context, SagaState saga, SagaAttempt attempt)
    {
        var step = context.Plan.Steps[attempt.Step];
        var next = context.NewRound(saga).AddHistory(context.Now, "undo", "done", step.Name, attempt.Number) with
        {
            Undone = saga.Undone + 1,
            Step = saga.Undo.ElementAtOrDefault(saga.Undone + 1),
        };
        return UndoNext(context, next, saga.CallSince, DueChange.Keep, eventType: null);
    }

    /// <summary>
    /// Orders the remaining undos again after a doubt has ended. The steps that are still in doubt come first, and a loop without items to
    /// undo is left out.
    /// </summary>
    public static SagaDecision Reorder(DecisionContext context, SagaState saga)
    {
        if (saga.LoopOf(saga.Step)?.HasOpenItems() is true) return context.Continue(context.NewVersion(saga), DueChange.Keep);

        var left = saga.Undo[saga.Undone..]
            .Where(name => HasWorkLeft(saga, SagaPath.StepOf(context.Plan, name)))
            .OrderBy(name => SagaRequests.OfStep(saga, SagaPath.StepOf(context.Plan, name)) is not RequestState.InDoubt)
            .ToList();
        var next = context.NewRound(saga) with { Undo = [.. saga.Undo[..saga.Undone], .. left], Step = left.FirstOrDefault() };
        return UndoNext(context, next, saga.CallSince, DueChange.Keep, eventType: null);
    }

    /// <summary>
    /// Returns the steps that are still to be undone. While the saga goes forward, a cancellation would undo at most these.
    /// </summary>
    public static ImmutableArray<string> StepsToUndo(SagaState saga, SagaPlan plan)
    {
        if (saga.IsFinal()) return [];
        if (saga.Direction == SagaDirection.Backward) return saga.Undo[saga.Undone..];
        if (saga.Cursor >= plan.Pivot) return [];
        return UndoList(SagaRequests.DoubtInFlight(saga, plan, InFlight.Unknown), plan);
    }

    /// <summary>Whether a step in the list of undos must stay there. One without an undo is only there while a child may run.</summary>
    public static bool HasWorkLeft(SagaState saga, SagaPlanStep step)
    {
        if (step.Undo is null) return SagaRequests.OfStep(saga, step) is RequestState.InDoubt;
        return saga.LoopOf(step.Name)?.HasItemsToUndo() is not false;
    }

    /// <summary>Whether the saga has begun to compensate while a step without an undo was in doubt.</summary>
    public static bool WasLeftInDoubt(SagaState saga, SagaPlanStep step)
        => IsNeverDecided(step) && saga.History.Any(entry => entry is { Op: "undo", Outcome: "skipped" } && entry.Step == step.Name);

    private static SagaDecision UndoNext(
        DecisionContext context, SagaState saga, DateTimeOffset doubtSince, DueChange due, string? eventType)
    {
        if (saga.Step is not { } name) return context.End(saga, SagaStatus.Compensated);

        // The undo of a step in doubt needs that step's receipt, which is as old as the doubt.
        var request = SagaRequests.OfStep(saga, SagaPath.StepOf(context.Plan, name));
        if (request is RequestState.InDoubt) saga = saga with { CallSince = doubtSince };
        return context.Continue(saga, due, eventType);
    }

    /// <summary>
    /// Returns the steps to undo, last one first. Those in doubt come before all others, because their undo needs a receipt, which expires.
    /// </summary>
    private static ImmutableArray<string> UndoList(SagaState saga, SagaPlan plan)
    {
        var done = plan.Steps.Where((step, index) => step switch
        {
            { Do: null } => index < saga.Cursor && !SagaPath.IsSkipped(saga, plan, step),
            { Parallelism: not null } => saga.LoopOf(step.Name)?.HasItemsToUndo() is true,
            _ => SagaRequests.OfStep(saga, step) is RequestState.Done,
        });

        // A child that may run must be cancelled, also if its step has no undo.
        var inDoubt = StepsInDoubt(saga, plan).Where(step => step.Undo is not null || SagaCommand.IsChild(step.Do));
        var steps = done.Where(step => step.Undo is not null).Union(inDoubt);
        return [.. steps.Reverse().Select(step => step.Name)];
    }

    /// <summary>Returns the open steps that may have been executed. For a loop, its items say that.</summary>
    private static IEnumerable<SagaPlanStep> StepsInDoubt(SagaState saga, SagaPlan plan)
    {
        return SagaPath.OpenSteps(saga, plan).Where(IsInDoubt).Select(index => plan.Steps[index]);

        bool IsInDoubt(int index) => plan.Steps[index].Parallelism is null
            ? saga.Round.IsInDoubt(new SagaRequest(index, Undo: false))
            : saga.LoopOf(plan.Steps[index].Name)?.HasOpenItems() is true;
    }

    /// <summary>No undo depends on the outcome of such a step, and a repeat could cause the effect that the saga no longer wants.</summary>
    private static bool IsNeverDecided(SagaPlanStep step)
        => step is { Class: SagaStepClass.Compensatable, Undo: null } && !SagaCommand.IsChild(step.Do);

    private static SagaState NoteDoubtsWithoutUndo(DecisionContext context, SagaState saga)
    {
        const string Detail = "It is unknown whether the step was executed. It has nothing to undo.";
        var steps = StepsInDoubt(saga, context.Plan).Where(IsNeverDecided);
        return steps.Aggregate(saga, (before, step) => before.AddHistory(context.Now, "undo", "skipped", step.Name, detail: Detail));
    }

    /// <summary>Marks the open items that are not in doubt as not done, so that the saga does not undo them.</summary>
    private static SagaState DecideOpenItems(SagaState saga)
    {
        if (saga.LoopOf(saga.Step) is not { } loop) return saga;

        var notSent = loop.Batch(SagaDirection.Forward).Where(item => !saga.Round.IsItemInDoubt(item));
        return saga.WithLoop(saga.Step!, notSent.Aggregate(loop, (before, item) => before.With(item, ItemStatus.NotDone)));
    }
}
