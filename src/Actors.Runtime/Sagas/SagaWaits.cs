using System.Collections.Immutable;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Decides how sagas wait for signals and times. Pure. A wait is a stored delay: it belongs to no activation, and a sweeper ends it. So sagas that wait cost
/// nothing. If the delay ends, there was no signal in time.
/// </summary>
internal static class SagaWaits
{
    /// <summary>The saga is at the next step. If that waits for a signal that has already arrived, the saga moves on.</summary>
    /// <param name="image">The record.</param>
    /// <param name="state">The state, with the cursor at the step.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="due">When the saga is due if the step does not wait.</param>
    /// <param name="now">The current time.</param>
    /// <param name="event">The event to write.</param>
    /// <param name="created">Whether the saga is new.</param>
    internal static Decision<SagaState, SagaOutcome> Arrive(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, DueChange due, Moment now, string? @event = null, bool created = false)
    {
        while (state.Step is { } name && Find(state.Signals, name) is { } signal)
        {
            state = SagaStepMachine.Progress(SagaStepMachine.Move(state, plan, signal, attempt: 0, now), image, now);
        }

        if (state.Step is null) return SagaDecisions.End(image, state, SagaStatus.Completed, plan);
        if (state.DeadlineAt <= now.Utc) return SagaDecisions.MissDeadline(image, state, plan, due, now);
        if (state.DeadlineAt is not null && state.Cursor >= plan.Pivot) state = state with { DeadlineAt = null };
        if (state.Cursor > plan.Pivot) state = SagaLoops.DropLists(state);
        if (plan.Steps[state.Cursor] is not { Class: SagaStepClass.Wait } wait) return SagaDecisions.Write(image, state, SagaPath.Next(state, plan), due, @event, created);
        var waiting = state with { Driver = null, RetryAt = now.Utc + wait.Timeout };
        return SagaDecisions.Write(image, waiting, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(waiting, now), @event, created);
    }

    /// <summary>A signal has arrived. If the saga waits for it, it continues; otherwise the signal is kept.</summary>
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
        if (plan is null) return SagaDecisions.Refuse(image, SagaDecisions.PlanMissing(state));
        if ((Find(state.Signals, request.Name) ?? Find(state.Results, request.Name)) is { } earlier)
        {
            return SagaState.HashOf(earlier.Value.Text) == SagaState.HashOf(request.Payload)
                ? SagaDecisions.Keep(image, SagaAction.None.Instance)
                : SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, $"It has already received the signal '{request.Name}' with another payload."));
        }

        if (state.IsFinal() || state.Direction == SagaDirection.Backward) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, "It waits for no signals."));
        if (SagaPath.IsSkipped(state, plan, SagaPath.StepOf(plan, request.Name)))
        {
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, $"It skips the step '{request.Name}' because of a condition."));
        }

        if (state.CheckSize(request.Payload) is { } full) return SagaDecisions.Refuse(image, full);
        var signalled = state.AddHistory(now, "signal", "accepted", request.Name, by: by) with
        {
            Signals = state.Signals.Add(new SagaResult(request.Name, new JsonText(request.Payload))),
        };
        var audit = new RecordEvent("saga-signalled", new SagaSignalled(WireNames.Of(state.Status), state.Step, request.Name));
        if (state.Status != SagaStatus.Running || plan.Steps[state.Cursor].Name != request.Name)
        {
            // Who executes the saga continues to do so.
            return SagaDecisions.Write(image, signalled, SagaAction.None.Instance, DueChange.Keep) with { Events = [audit] };
        }

        var moving = SagaStepMachine.Progress(signalled, image, now) with { Driver = process };
        var arrived = Arrive(image, moving, plan, DueChange.In(options.Lease), now);
        return arrived with { Events = [audit, .. arrived.Events] };
    }

    internal static SagaResult? Find(ImmutableArray<SagaResult> results, string step) => results.FirstOrDefault(result => result.Step == step);

    /// <summary>The data of a signal's event, with where the saga was when it arrived.</summary>
    private sealed record SagaSignalled(string Status, string? Step, string Signal) : SagaDecisions.SagaChanged(Status, Step, Error: null);
}
