using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides what a signal does: it ends a wait or the attempts of a step, or it is kept for a later step. Pure.</summary>
internal static class SagaSignals
{
    internal static Decision<SagaState, SagaOutcome> Signal(
        RecordImage<SagaState> image,
        SagaPlan? plan,
        SignalSaga request,
        SagaOptions options,
        string process,
        Moment now,
        string? by = null)
    {
        if (image.State is not { } state) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (plan is null) return SagaDecisions.Refuse(image, WithoutPlan(state));
        if (Find(state, request.Name) is { } earlier)
        {
            if (SagaState.HashOf(earlier.Value.Text) != SagaState.HashOf(request.Payload))
            {
                var rule = $"It has already received the signal '{request.Name}' with another payload.";
                return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, rule));
            }

            // Earlier releases stored a late signal, and left the saga stuck.
            var isFreed = state is { Status: SagaStatus.Stuck, Direction: SagaDirection.Forward } && Resumes(state, plan, request.Name);
            return isFreed ? Resume(image, state, plan, options, process, now) : SagaDecisions.Keep(image, SagaAction.None.Instance);
        }

        if (WhyUnwanted(state, plan, request.Name) is { } why) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, why));
        if (state.CheckSize(request.Payload) is { } full) return SagaDecisions.Refuse(image, full);

        var signalled = Add(state, request, now, by);
        var decision = Resumes(state, plan, request.Name)
            ? Resume(image, signalled, plan, options, process, now)
            : SagaDecisions.Write(image, signalled, SagaAction.None.Instance, DueChange.Keep);
        return decision with { Events = [EventOf(state, request), .. decision.Events] };
    }

    internal static SagaState Add(SagaState state, SignalSaga signal, Moment now, string? by)
        => state.AddHistory(now, "signal", "accepted", signal.Name, by: by) with
        {
            Signals = state.Signals.Add(new SagaResult(signal.Name, new JsonText(signal.Payload))),
        };

    internal static RecordEvent EventOf(SagaState before, SignalSaga signal)
        => new("saga-signalled", new SagaSignalled(WireNames.Of(before.Status), before.Step, signal.Name));

    /// <summary>The signal, whether or not a step has used it; null if it has not arrived.</summary>
    internal static SagaResult? Find(SagaState state, string name)
        => SagaWaits.Find(state.Signals, name) ?? SagaWaits.Find(state.Results, name);

    /// <summary>Whether the signal that ends the attempts of a step has arrived.</summary>
    internal static bool Ends(SagaState state, SagaPlanStep step) => step.Until is { } name && Find(state, name) is not null;

    /// <summary>
    /// Makes a result of the signal of a step that is over. Commands see only results, so no signal changes one between two attempts.
    /// </summary>
    internal static SagaState Take(SagaState state, SagaPlanStep step)
    {
        if (step.Until is not { } name || SagaWaits.Find(state.Signals, name) is not { } signal) return state;
        return state with { Results = state.Results.Add(signal), Signals = state.Signals.Remove(signal) };
    }

    /// <summary>At its end, a saga shows the signals that would have ended a step. One may tell of a second payment.</summary>
    internal static SagaState TakeAll(SagaState state, SagaPlan? plan) => plan?.Steps.Aggregate(state, Take) ?? state;

    /// <summary>A signal that no step can use any more is refused, so that its sender knows.</summary>
    private static string? WhyUnwanted(SagaState state, SagaPlan plan, string name)
    {
        if (state.IsFinal() || state.Direction == SagaDirection.Backward) return "It waits for no signals.";
        if (plan.Steps.Skip(state.Cursor).Any(step => step.Signal == name && !SagaPath.IsSkipped(state, plan, step))) return null;

        var last = plan.Steps.Last(step => step.Signal == name);
        return SagaPath.IsSkipped(state, plan, last)
            ? $"It skips the step '{last.Name}' because of a condition."
            : $"It has gone on without the signal '{name}'.";
    }

    /// <summary>Whether the signal moves the saga. If not, whoever executes the saga continues to do so.</summary>
    private static bool Resumes(SagaState state, SagaPlan plan, string name)
    {
        var step = plan.Steps[state.Cursor];
        if (step.Signal != name) return false;
        if (step.Class == SagaStepClass.Wait) return state.Status is SagaStatus.Running or SagaStatus.Stuck;

        // A doubt must be decided first. The next attempt does that at once, but a stuck saga has none left.
        return state is { Status: SagaStatus.Running, RetryAt: not null } or { Status: SagaStatus.Stuck, InDoubt: false };
    }

    private static Decision<SagaState, SagaOutcome> Resume(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, SagaOptions options, string process, Moment now)
    {
        var moving = state with { Status = SagaStatus.Running, Driver = process, RetryAt = null };
        return SagaWaits.Arrive(image, moving, plan, DueChange.In(options.Lease), now);
    }

    /// <summary>A conflict tells the sender to give up, but another build may still need the signal.</summary>
    private static Refusal WithoutPlan(SagaState state)
    {
        var missing = SagaDecisions.PlanMissing(state);
        return state.IsFinal() ? missing : new Refusal(ActorsErrorCode.Unavailable, $"The signal was not stored. {missing.Detail}");
    }

    /// <summary>The data of a signal's event, with where the saga was when it arrived.</summary>
    private sealed record SagaSignalled(string Status, string? Step, string Signal) : SagaDecisions.SagaChanged(Status, Step, Error: null);
}
