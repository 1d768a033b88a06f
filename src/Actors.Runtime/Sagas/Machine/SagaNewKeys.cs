using System.Collections.Immutable;

namespace Actors.Sagas;

/// <summary>Gives open requests new ids, after an operator has confirmed that they were not executed. See Targets/README.md.</summary>
internal static class SagaNewKeys
{
    /// <summary>Returns why a new key would have no effect, or null.</summary>
    public static Refusal? Check(SagaState saga, SagaPlan plan)
    {
        if (SagaRequests.OfStep(saga, SagaPath.StepOf(plan, saga.Step!)) is RequestState.InDoubt)
        {
            return SagaDecisions.Conflict(saga, "A step that was not executed needs no undo, so no call follows. Leave out 'newKey'.");
        }

        if (Renewable(saga, plan).Any()) return null;
        return SagaDecisions.Conflict(saga, "Only the call of a service, a method or a grain can get a new key. Leave out 'newKey'.");
    }

    public static SagaState Raise(SagaState saga, SagaPlan plan)
    {
        var numbers = saga.NewKeys ?? ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal);
        foreach (var name in Renewable(saga, plan)) numbers = numbers.SetItem(name, numbers.GetValueOrDefault(name) + 1);
        return saga with { NewKeys = numbers };
    }

    /// <summary>An entity or a child stores no error under a key, so it keeps its request id.</summary>
    private static IEnumerable<string> Renewable(SagaState saga, SagaPlan plan)
        => from attempt in SagaRounds.NextAttempts(saga, plan)
           let step = plan.Steps[attempt.Step]
           where (attempt.Undo ? step.Undo : step.Do) is SagaCommand.HttpKind or SagaCommand.MethodKind
           select attempt.RequestNameOf(step);
}
