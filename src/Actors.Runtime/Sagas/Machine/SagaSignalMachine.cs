using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides what a signal does: it ends a wait or the attempts of a step, or it is kept for a later step.</summary>
internal static class SagaSignalMachine
{
    public static SagaDecision Signal(
        RecordImage<SagaState> image,
        SagaPlan? plan,
        SignalSaga request,
        SagaOptions options,
        string process,
        Moment now,
        string? by = null,
        string? remark = null,
        string? eventHash = null)
    {
        if (image.State is not { } saga) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (plan is null) return SagaDecisions.Refuse(image, RefuseWithoutPlan(saga));

        var turn = new SagaTurn(image, plan, now);
        if (SagaSignals.Find(saga, request.Name) is { } earlier)
        {
            if (WhyNoRepeat(earlier, request, eventHash) is not { } difference) return Repeat(turn, request, options, process);
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(saga, difference));
        }

        if (WhyUnwanted(saga, plan, request.Name) is { } why) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(saga, why));
        if (saga.CheckSize(request.Payload) is { } full) return SagaDecisions.Refuse(image, full);

        var signalled = SagaSignals.Add(saga, request, now, by, remark, eventHash);
        var decision = Wakes(saga, plan, request.Name)
            ? Wake(turn, signalled, options, process)
            : SagaDecisions.Write(image, signalled, SagaAction.None.Instance, DueChange.Keep);
        return decision with { Events = [SagaSignals.EventOf(saga, request), .. decision.Events] };
    }

    private static string? WhyNoRepeat(SagaResult earlier, SignalSaga request, string? eventHash)
    {
        if (SagaState.HashOf(earlier.Value.Text) != SagaState.HashOf(request.Payload))
        {
            return $"It has already received the signal '{request.Name}' with another payload.";
        }

        // Two events can differ only in members that the signal does not declare, such as the id of a payment.
        if (earlier.EventHash is null || eventHash is null || earlier.EventHash == eventHash) return null;
        var source = request.Send is null ? "an event with other data" : "another send or event";
        return $"It has already received the signal '{request.Name}' from {source}.";
    }

    private static SagaDecision Repeat(SagaTurn turn, SignalSaga request, SagaOptions options, string process)
    {
        var saga = turn.Image.State!;

        // Earlier releases stored a late signal, and left the saga stuck.
        var isStuckAtStep = saga.Phase() == SagaPhase.Stuck && saga.Direction == SagaDirection.Forward;
        if (isStuckAtStep && Wakes(saga, turn.Plan, request.Name)) return Wake(turn, saga, options, process);
        return SagaDecisions.Keep(turn.Image);
    }

    /// <summary>A signal that no step can use any more is refused, so that its sender knows.</summary>
    private static string? WhyUnwanted(SagaState saga, SagaPlan plan, string name)
    {
        if (saga.IsFinal() || saga.Direction == SagaDirection.Backward) return "It waits for no signals.";

        var stepsAhead = plan.Steps.Skip(saga.Cursor).Where(step => !SagaPath.IsSkipped(saga, plan, step));
        if (stepsAhead.Any(step => step.Signals.Contains(name) && SagaSignals.WinnerOf(saga, step) is null)) return null;

        var last = plan.Steps.Last(step => step.Signals.Contains(name));
        if (SagaSignals.WinnerOf(saga, last) is { } winner) return $"The signal '{winner}' has arrived first at the step '{last.Name}'.";
        return SagaPath.IsSkipped(saga, plan, last)
            ? $"It skips the step '{last.Name}' because of a condition."
            : $"It has gone on without the signal '{name}'.";
    }

    /// <summary>Whether the signal moves the saga now. If not, it is kept, and whatever moves the saga next finds it.</summary>
    private static bool Wakes(SagaState saga, SagaPlan plan, string name)
    {
        var step = plan.Steps[saga.Cursor];
        if (!step.Signals.Contains(name)) return false;

        // Only an operator can tell what has happened without the lock.
        var phase = saga.Phase();
        if (phase == SagaPhase.Stuck && saga.LastError?.Code == SagaErrorCodes.LockBroken) return false;
        if (step.Class == SagaStepClass.Wait) return phase.IsActive() || phase == SagaPhase.Stuck;

        // A doubt must be decided first. The next attempt does that at once, but a stuck saga has none left.
        if (phase == SagaPhase.Stuck) return SagaRequests.OfOpen(saga) is not RequestState.InDoubt;
        return phase.IsAsleep();
    }

    private static SagaDecision Wake(SagaTurn turn, SagaState saga, SagaOptions options, string process)
    {
        var awake = saga with { Status = SagaStatus.Running, Driver = process, RetryAt = null };
        return SagaProgress.Arrive(turn, awake, DueChange.In(options.Lease));
    }

    /// <summary>A conflict tells the sender to give up, but another build may still need the signal.</summary>
    private static Refusal RefuseWithoutPlan(SagaState saga)
    {
        var missing = SagaDecisions.PlanMissing(saga);
        return saga.IsFinal() ? missing : new Refusal(ActorsErrorCode.Unavailable, $"The signal was not stored. {missing.Detail}");
    }
}
