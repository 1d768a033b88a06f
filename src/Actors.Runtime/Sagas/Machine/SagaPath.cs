namespace Actors.Sagas;

/// <summary>Finds out where a saga is in its plan.</summary>
internal static class SagaPath
{
    /// <summary>Moves the cursor to the first step that is still to be done; behind the last step if there is none.</summary>
    public static SagaState Advance(SagaState saga, SagaPlan plan)
    {
        for (var cursor = saga.Cursor; cursor < plan.Steps.Length; cursor++)
        {
            var step = plan.Steps[cursor];
            if (IsToBeDone(saga, plan, step)) return saga with { Cursor = cursor, Step = step.Name };
        }

        return saga with { Cursor = plan.Steps.Length, Step = null };
    }

    /// <summary>The steps that the saga has reached and that have no result: the one at the cursor, and those of its group.</summary>
    public static IEnumerable<int> OpenSteps(SagaState saga, SagaPlan plan)
    {
        for (var step = saga.Cursor; step < plan.Steps.Length; step++)
        {
            var isReached = step == saga.Cursor || AreParallel(plan, saga.Cursor, step);
            if (!isReached) yield break;
            if (saga.ResultOf(plan.Steps[step].Name) is null) yield return step;
        }
    }

    /// <summary>The step whose undo is next. Only for a saga that compensates.</summary>
    public static int StepToUndo(SagaState saga, SagaPlan plan) => IndexOf(plan, saga.Undo[saga.Undone]);

    public static bool AreParallel(SagaPlan plan, int one, int other)
        => plan.Steps[one].Group is { } group && plan.Steps[other].Group == group;

    /// <summary>Whether a condition that the step depends on was decided the other way.</summary>
    public static bool IsSkipped(SagaState saga, SagaPlan plan, SagaPlanStep step)
    {
        if (step.When is not { } condition) return false;
        if (saga.ResultOf(condition) is { } decision) return bool.Parse(decision) == step.IsOtherwise;
        return IsSkipped(saga, plan, StepOf(plan, condition));
    }

    public static SagaPlanStep StepOf(SagaPlan plan, string step) => plan.Steps[IndexOf(plan, step)];

    public static int IndexOf(SagaPlan plan, string step)
    {
        for (var i = 0; i < plan.Steps.Length; i++)
        {
            if (plan.Steps[i].Name == step) return i;
        }

        throw new InvalidOperationException($"The plan has no step '{step}'.");
    }

    private static bool IsToBeDone(SagaState saga, SagaPlan plan, SagaPlanStep step)
    {
        if (step.Do is null) return false;
        if (saga.ResultOf(step.Name) is not null) return false;
        return !IsSkipped(saga, plan, step);
    }
}
