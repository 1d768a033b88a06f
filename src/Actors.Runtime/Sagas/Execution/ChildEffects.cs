namespace Actors.Sagas;

/// <summary>Decides whether a child that has completed has certainly changed nothing. In any doubt, its parent undoes it.</summary>
internal static class ChildEffects
{
    /// <param name="child">The child.</param>
    /// <param name="plan">Its plan; null if this build does not have it.</param>
    internal static bool IsUnchanged(SagaState child, SagaPlan? plan)
    {
        if (plan is null) return !child.Results.IsEmpty && child.Results.All(result => result.Unchanged);
        if (child.Results.Any(result => MayHaveEffect(child, result, plan))) return false;

        // A target must have said so. If a child only reads and waits, its parent's undo is meant for something else.
        return plan.Steps.Any(step => HasFoundNothingToDo(child, step));
    }

    private static bool MayHaveEffect(SagaState child, SagaResult result, SagaPlan plan)
    {
        // A result that belongs to no step is a signal. Like that of a wait, it can report an effect, such as a payment.
        if (plan.Steps.FirstOrDefault(step => step.Name == result.Step) is not { } step) return true;
        if (step.Parallelism is not null) return child.LoopOf(step.Name)?.Statuses.All(item => item == ItemStatus.Unchanged) is not true;
        return step switch
        {
            { Do: SagaCommand.ConditionKind or SagaCommand.DelayKind or SagaCommand.LockKind or SagaCommand.FailKind } => false,

            // Only an entity says whether a query has really changed nothing.
            { Class: SagaStepClass.Query, Do: SagaCommand.HttpKind or SagaCommand.MethodKind } => false,
            _ => !result.Unchanged,
        };
    }

    private static bool HasFoundNothingToDo(SagaState child, SagaPlanStep step)
    {
        if (step.Class is SagaStepClass.Query or SagaStepClass.Wait) return false;
        if (child.LoopOf(step.Name) is { } loop) return loop.Count > 0;
        return SagaRequests.OfStep(child, step) is RequestState.Done { Unchanged: true } or RequestState.Refused;
    }
}
