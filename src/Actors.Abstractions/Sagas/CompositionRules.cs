namespace Actors.Sagas;

/// <summary>What a definition may declare about children and locks. Definitions in C# and in JSON get the same errors.</summary>
internal static class CompositionRules
{
    /// <summary>The most ancestors that a saga can have.</summary>
    internal const int DepthMax = 8;

    /// <summary>The limit of the numbers of children of a saga and its ancestors, multiplied.</summary>
    internal const int WidthMax = 10_000;

    /// <summary>The most holders that a lock can have.</summary>
    internal const int PermitsMax = 1000;

    /// <summary>Returns what is wrong with a step, as the ends of sentences.</summary>
    internal static IEnumerable<string> Validate(SagaPlanStep step)
    {
        if (step.Permits is < 1 or > PermitsMax) yield return $"has {step.Permits} permits. Use 1 to {PermitsMax}.";
        if (step.LockTimeout < SagaRules.WaitMin || step.LockTimeout > SagaRules.WaitMax)
        {
            yield return $"waits {step.LockTimeout} for its lock. Use 1 s to 365 days.";
        }

        var retriesChild = SagaCommand.IsChild(step.Do) && !step.Retry.RetriedCodes.IsEmpty;
        var retriesUndo = SagaCommand.IsChild(step.Undo) && !step.UndoRetry.RetriedCodes.IsEmpty;
        if (retriesChild || retriesUndo) yield return "retries the codes of a child, which runs once. Retry them in the child's steps.";
        if (!SagaCommand.IsChild(step.Do)) yield break;
        if (step.Class == SagaStepClass.Query) yield return "is a query, but starts a saga. Make it compensatable, a pivot or retriable.";
        if (step.Until is { } signal) yield return $"starts a saga, so '{signal}' cannot end it. Let the child wait for that signal.";
    }

    internal static IEnumerable<string> ValidateHolds(SagaPlan plan)
        => from hold in plan.Steps
           where hold.Class == SagaStepClass.Hold && !plan.Steps.Any(step => step.Hold == hold.Name)
           select $"The step '{hold.Name}' holds its lock for no steps. Add those that need it.";
}
