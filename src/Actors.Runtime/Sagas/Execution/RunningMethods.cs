using Actors.Sagas.Targets;

namespace Actors.Sagas;

/// <summary>Refuses an operator's word that a method was not executed, if this silo knows that it still runs or has succeeded.</summary>
internal sealed class RunningMethods(string id, SagaBlueprint? blueprint, AbandonedAttempts? abandoned)
{
    internal Refusal? Refuse(ActOnSaga action, SagaState? saga)
    {
        var deniesEffect = action.NotExecuted is not null || action.Verb == SagaVerb.Compensate;
        var skipsUndo = action.Verb == SagaVerb.MarkDone && saga?.Direction == SagaDirection.Backward;
        if (!deniesEffect && !skipsUndo) return null;
        if (!saga.Phase().IsHalted()) return null;
        if (blueprint is null || abandoned is null) return null;

        var attempts = RequestIdsOf(saga!).Select(abandoned.Find).OfType<Task>().ToList();
        if (attempts.Count == 0) return null;

        // An operator can undo by hand what a method has finished.
        var haveEnded = attempts.TrueForAll(attempt => attempt.IsCompleted);
        if (haveEnded && skipsUndo) return null;

        var rule = haveEnded
            ? "The step's method has succeeded after its timeout. Let the saga go on with 'resume' or a plain 'retry'."
            : "The step's method still runs, and can still take effect. Wait for its end or restart its silo, and look it up again.";
        return SagaDecisions.Conflict(saga!, rule);
    }

    private IEnumerable<string> RequestIdsOf(SagaState saga)
    {
        foreach (var attempt in SagaRounds.NextAttempts(saga, blueprint!.Plan))
        {
            var call = new StepCall(id, blueprint, saga, attempt, saga.UpdatedAt);
            yield return call.RequestId;
            if (call.UndoneRequest is RequestState.InDoubt) yield return call.Undone().RequestId;
        }
    }
}
