using Actors.Records;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>Decides what a signal does: it ends a wait or the attempts of a step, or it is kept for a later step.</summary>
internal static class SagaSignalMachine
{
    /// <summary>Stores a signal, recognizes a repeated one, or refuses one that no step can use.</summary>
    /// <param name="context">The context.</param>
    /// <param name="request">The signal.</param>
    /// <param name="by">The sender's name, or null.</param>
    /// <param name="remark">A remark for the history, or null.</param>
    /// <param name="eventHash">The hash of the event or the send that carries the signal, or null.</param>
    public static SagaDecision Signal(
        DecisionContext context, SignalSaga request, string? by = null, string? remark = null, string? eventHash = null)
    {
        var image = context.Image;
        if (image.State is not { } saga) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (context.KnownPlan is not { } plan) return SagaDecisions.Refuse(image, RefuseWithoutPlan(saga));

        if (SagaSignals.Find(saga, request.Name) is { } earlier)
        {
            var difference = WhyNoRepeat(earlier, request, eventHash);
            if (difference is not null) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(saga, difference));
            return LegacySignals.IsLeftStuck(saga, plan, request.Name) ? Wake(context, saga) : SagaDecisions.Keep(image);
        }

        if (WhyUnwanted(saga, plan, request.Name) is { } why) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(saga, why));
        if (saga.CheckSize(request.Payload) is { } full) return SagaDecisions.Refuse(image, full);

        var signalled = SagaSignals.Add(saga, request, context.Now, by, remark, eventHash);
        var decision = Wakes(saga, plan, request.Name)
            ? Wake(context, signalled)
            : SagaDecisions.Write(image, signalled, SagaAction.None.Instance, DueChange.Keep);
        return decision with { Events = [SagaSignals.EventOf(saga, request), .. decision.Events] };
    }

    private static string? WhyNoRepeat(SagaResult earlier, SignalSaga request, string? eventHash)
    {
        if (SagaState.HashOf(earlier.Value.Text) != SagaState.HashOf(request.Payload))
        {
            return $"It has already received the signal '{request.Name}' with another payload.";
        }

        if (earlier.EventId is { } first && request.EventId is { } second)
        {
            return first == second ? null : $"It has already received the signal '{request.Name}' from another event.";
        }

        // Without both ids, the hashes decide. Two events can differ only in members that the signal does not declare.
        if (earlier.EventHash == eventHash) return null;
        if (earlier.EventHash is null) return $"It has already received the signal '{request.Name}' from a caller.";
        if (eventHash is null) return $"It has already received the signal '{request.Name}' from an event, a handler or an outbox.";
        var source = request.Send is null ? "an event with other data" : "another send or event";
        return $"It has already received the signal '{request.Name}' from {source}.";
    }

    /// <summary>Returns why no step can use the signal any more, or null. Such a signal is refused, so that its sender knows.</summary>
    private static string? WhyUnwanted(SagaState saga, SagaPlan plan, string name)
    {
        if (saga.IsFinal() || saga.Direction == SagaDirection.Backward) return "It waits for no signals.";

        var stepsAhead = plan.Steps.Skip(saga.Cursor).Where(step => !SagaPath.IsSkipped(saga, plan, step));
        foreach (var step in stepsAhead.ToList())
        {
            if (step.Signals.Contains(name) && SagaSignals.WinnerOf(saga, step) is null) return null;
            saga = Foresee(saga, step);
        }

        var last = plan.Steps.Last(step => step.Signals.Contains(name));
        if (SagaSignals.WinnerOf(saga, last) is { } winner) return $"The signal '{winner}' has arrived first at the step '{last.Name}'.";
        return SagaPath.IsSkipped(saga, plan, last)
            ? $"It skips the step '{last.Name}' because of a condition."
            : $"It has gone on without the signal '{name}'.";
    }

    /// <summary>Returns the saga as it will be after a wait whose signal has arrived, so that later waits do not count on that.</summary>
    private static SagaState Foresee(SagaState saga, SagaPlanStep step)
    {
        if (SagaSignals.ReplyTo(saga, step) is not { } reply) return saga;
        var taken = SagaSignals.Take(saga, step);
        return taken with
        {
            Results = taken.Results.Add(new SagaResult(step.Name, new JsonText(reply))),
            Signals = taken.Signals.RemoveAll(signal => signal.Step == step.Name),
        };
    }

    /// <summary>Whether the signal moves the saga now. If not, it is kept, and whatever moves the saga next finds it.</summary>
    internal static bool Wakes(SagaState saga, SagaPlan plan, string name)
    {
        var step = plan.Steps[saga.Cursor];
        if (!step.Signals.Contains(name)) return false;

        // After a broken lock, only an operator can tell what others have changed, so no signal continues the saga.
        var phase = saga.Phase();
        if (phase == SagaPhase.Stuck && saga.LastError?.Code == SagaErrorCodes.LockBroken) return false;
        if (step.Class == SagaStepClass.Wait) return phase.IsActive() || phase == SagaPhase.Stuck;

        // A request in doubt needs another attempt before its step is skipped. A saga that sleeps makes it at once, but a stuck one cannot.
        if (phase == SagaPhase.Stuck) return !saga.Round.IsAnyInDoubt;
        return phase.IsAsleep();
    }

    private static SagaDecision Wake(DecisionContext context, SagaState saga)
    {
        var awake = saga with { Status = SagaStatus.Running, Driver = context.Process, RetryAt = null };
        return SagaProgress.Arrive(context, awake, context.Lease);
    }

    /// <summary>Refuses a signal for a saga whose steps this build lacks. Unless the saga has ended, the sender may try again.</summary>
    private static Refusal RefuseWithoutPlan(SagaState saga)
    {
        var missing = SagaDecisions.PlanMissing(saga);
        return saga.IsFinal() ? missing : new Refusal(ActorsErrorCode.Unavailable, $"The signal was not stored. {missing.Detail}");
    }
}
