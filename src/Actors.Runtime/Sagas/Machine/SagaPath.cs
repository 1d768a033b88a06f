using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>Finds out where a saga is in its plan, and what comes next.</summary>
internal static class SagaPath
{
    /// <summary>Moves the cursor to the first step that is still to be done; behind the last step if there is none.</summary>
    public static SagaState Advance(SagaState state, SagaPlan plan)
    {
        var cursor = state.Cursor;
        while (cursor < plan.Steps.Length && plan.Steps[cursor] is var step
            && (step.Do is null || state.ResultOf(step.Name) is not null || IsSkipped(state, plan, step)))
        {
            cursor++;
        }

        return state with { Cursor = cursor, Step = cursor < plan.Steps.Length ? plan.Steps[cursor].Name : null };
    }

    /// <summary>The steps that may have been executed but have no result: the one at the cursor, and those of its group.</summary>
    public static IEnumerable<int> Open(SagaState state, SagaPlan plan)
    {
        for (var i = state.Cursor; i < plan.Steps.Length && (i == state.Cursor || AreParallel(plan, state.Cursor, i)); i++)
        {
            if (state.ResultOf(plan.Steps[i].Name) is null) yield return i;
        }
    }

    public static bool AreParallel(SagaPlan plan, int one, int other) => plan.Steps[one].Group is { } group && plan.Steps[other].Group == group;

    /// <summary>The status of a saga that moves in this direction.</summary>
    public static SagaStatus StatusOf(SagaDirection direction) => direction == SagaDirection.Forward ? SagaStatus.Running : SagaStatus.Compensating;

    /// <summary>The next action of a saga that has no call in progress in this activation.</summary>
    public static SagaAction Next(SagaState? state, SagaPlan plan) => state?.Status switch
    {
        // A stored delay is ended by a take-over, not by this activation.
        _ when state?.RetryAt is not null => SagaAction.None.Instance,
        SagaStatus.Running => new SagaAction.Call(NextAttempt(state, state.Cursor)),
        SagaStatus.Compensating => new SagaAction.Call(NextAttempt(state, IndexOf(plan, state.Undo[state.Undone]))),
        _ => SagaAction.None.Instance,
    };

    /// <summary>The next attempt of the current step, or of its undo.</summary>
    public static SagaAttempt NextAttempt(SagaState state, int step)
        => new(step, state.Direction == SagaDirection.Backward, state.Attempts + 1, state.InDoubt) { Item = SagaLoops.CurrentItem(state) };

    /// <summary>The action after a delay: the attempt, unless the saga has moved on.</summary>
    public static SagaAction Resume(SagaState? state, SagaPlan plan, SagaAttempt attempt)
        => IsAt(state, plan, attempt) ? new SagaAction.Call(attempt) : Next(state, plan);

    /// <summary>Whether the saga is still at the step of the attempt. If not, the outcome of the attempt is ignored.</summary>
    public static bool IsAt(SagaState? state, SagaPlan plan, SagaAttempt attempt) => state?.Status switch
    {
        SagaStatus.Running => !attempt.Undo && Open(state, plan).Contains(attempt.Step) && IsInBatch(state, attempt),
        SagaStatus.Compensating => attempt.Undo && plan.Steps[attempt.Step].Name == state.Undo[state.Undone] && IsInBatch(state, attempt),
        _ => false,
    };

    /// <summary>
    /// Whether a step to undo was in doubt when the saga began to compensate. The saga's state says of all other steps that they were done.
    /// </summary>
    public static bool WasInDoubt(SagaState state, SagaPlanStep step) => step.Parallelism is null
        ? step.Do is not null && state.ResultOf(step.Name) is null
        : state.LoopOf(step.Name)?.HasOpenItems() is true;

    /// <summary>The steps to undo, last step first. Those in doubt come before all others, because their undo needs a receipt, which expires.</summary>
    public static ImmutableArray<string> UndoList(SagaState state, SagaPlan plan, IEnumerable<int> inDoubt)
    {
        var done = plan.Steps.Where((step, i) => step switch
        {
            { Do: null } => i < state.Cursor && !IsSkipped(state, plan, step),
            { Parallelism: not null } => state.LoopOf(step.Name)?.HasItemsToUndo() is true,
            _ => state.ResultOf(step.Name) is not null,
        });

        // The items of a loop say whether it has anything to undo.
        inDoubt = inDoubt.Where(i => plan.Steps[i].Parallelism is null);
        var steps = done.Concat(inDoubt.Order().Select(i => plan.Steps[i]));
        return [.. steps.Reverse().Where(step => step.Undo is not null).Select(step => step.Name)];
    }

    /// <summary>The steps that are still to be undone; while the saga goes forward, those that a cancellation would undo.</summary>
    public static ImmutableArray<string> StepsToUndo(SagaState state, SagaPlan plan)
        => state.IsFinal() || (state.Direction == SagaDirection.Forward && state.Cursor >= plan.Pivot) ? []
            : state.Direction == SagaDirection.Backward ? state.Undo[state.Undone..]
            : UndoList(state, plan, Open(state, plan));

    /// <summary>Returns the plan with how far the saga is with each step.</summary>
    public static SagaPlan Describe(SagaState state, SagaPlan plan)
    {
        var open = Open(state, plan).ToHashSet();
        var steps = plan.Steps.Select((step, i) => step with
        {
            Status = StatusOf(step, i),
            Items = SagaLoops.Describe(state, step.Name, withStatuses: true),
        });
        return plan with { Steps = [.. steps] };

        SagaStepStatus StatusOf(SagaPlanStep step, int i) => state.Undo.IndexOf(step.Name) switch
        {
            >= 0 and var place => place < state.Undone ? SagaStepStatus.Undone : SagaStepStatus.ToUndo,
            _ when state.ResultOf(step.Name) is not null => SagaStepStatus.Done,
            _ when step.Do is null || IsSkipped(state, plan, step) => SagaStepStatus.Skipped,
            _ when state.Direction == SagaDirection.Backward || i < state.Cursor => SagaStepStatus.NotDone,
            _ => open.Contains(i) ? SagaStepStatus.Current : SagaStepStatus.Pending,
        };
    }

    /// <summary>Whether a condition that the step depends on was decided the other way.</summary>
    public static bool IsSkipped(SagaState state, SagaPlan plan, SagaPlanStep step) => step.When is { } condition && (state.ResultOf(condition) is { } decision
        ? bool.Parse(decision) == step.IsOtherwise
        : IsSkipped(state, plan, StepOf(plan, condition)));

    public static SagaPlanStep StepOf(SagaPlan plan, string step) => plan.Steps[IndexOf(plan, step)];

    public static int IndexOf(SagaPlan plan, string step)
    {
        for (var i = 0; i < plan.Steps.Length; i++)
        {
            if (plan.Steps[i].Name == step) return i;
        }

        throw new InvalidOperationException($"The plan has no step '{step}'.");
    }

    private static bool IsInBatch(SagaState state, SagaAttempt attempt)
        => attempt.Item is { } item ? SagaLoops.Batch(state).Contains(item) : state.LoopOf(state.Step) is null;
}
