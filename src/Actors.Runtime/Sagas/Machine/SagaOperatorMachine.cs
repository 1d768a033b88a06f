using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides what operators' actions do. Pure.</summary>
internal static class SagaOperatorMachine
{
    /// <summary>Executes an operator's action.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan; null if this build does not have it.</param>
    /// <param name="request">The operator's action.</param>
    /// <param name="options">The options.</param>
    /// <param name="process">The current process.</param>
    /// <param name="now">The current time.</param>
    /// <param name="by">The operator's name, or null.</param>
    public static Decision<SagaState, SagaOutcome> Act(
        RecordImage<SagaState> image, SagaPlan? plan, ActOnSaga request, SagaOptions options, string process, Moment now, string? by = null)
    {
        if (image.State is not { } state) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (state.LastAction == request.RequestId) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        if (request.IfVersion is { } version && version != state.Version)
        {
            return SagaDecisions.Refuse(image, new Refusal(
                ActorsErrorCode.PreconditionFailed,
                $"The saga has version {state.Version}, but the request expects version {version}. Read it and decide again.").With("version", $"{state.Version}"));
        }

        var item = request.Verb == SagaVerb.MarkDone ? SagaLoops.CurrentItem(state) : null;
        var op = WireNames.Of(request.Verb);
        var acted = state.AddHistory(now, op, "accepted", state.Step, detail: request.Reason, by: by, item: item) with
        {
            Driver = process,
            Chain = null,
            InProgressSince = null,
            LastAction = request.RequestId,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
        };
        return request.Verb switch
        {
            SagaVerb.Cancel => Report("saga-cancelled", Cancel(image, acted, plan, request, options, now), request.Reason),
            SagaVerb.Compensate => Report("saga-compensation-forced", Compensate(image, acted, plan, request, options, now), request.Reason),
            SagaVerb.Retry => Report("saga-retried", Continue(image, acted, plan, request, options, now), request.Reason),
            SagaVerb.Resume => Report("saga-resumed", Continue(image, acted, plan, request, options, now), request.Reason),
            SagaVerb.Pause => Report("saga-paused", Pause(image, acted), request.Reason),
            SagaVerb.MarkDone => Report("saga-step-marked-done", MarkDone(image, acted, plan, request, options, now), request.Reason),
            SagaVerb.Terminate => Report("saga-terminated", Terminate(image, acted, plan, request.Reason), request.Reason),
            _ => SagaDecisions.Refuse(image, new Refusal(ActorsErrorCode.InvalidRequest, "Unknown action. Use 'cancel', 'compensate', 'retry', 'terminate', 'pause', 'resume' or 'mark-done'.")),
        };
    }

    /// <summary>Adds the event of the action, which is for audits, before those of the saga's own progress.</summary>
    private static Decision<SagaState, SagaOutcome> Report(string type, Decision<SagaState, SagaOutcome> decision, string? reason)
    {
        if (!decision.Writes || decision.Next is not { } next) return decision;
        var data = new SagaDecisions.SagaActed(WireNames.Of(next.Status), next.Step, next.LastError ?? next.Cause, reason);
        return decision with { Events = [new RecordEvent(type, data), .. decision.Events.Where(one => one.Type != type)] };
    }

    private static Decision<SagaState, SagaOutcome> Cancel(
        RecordImage<SagaState> image, SagaState state, SagaPlan? plan, ActOnSaga request, SagaOptions options, Moment now)
    {
        if (state.Status == SagaStatus.Compensated && state.Cause?.Code == SagaErrorCodes.Cancelled) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        if (state.IsFinal())
        {
            return SagaDecisions.Refuse(image, new Refusal(
                ActorsErrorCode.SagaNotCancellable, $"The saga is {WireNames.Of(state.Status)} and cannot be cancelled."));
        }

        if (state.Direction == SagaDirection.Backward) return SagaDecisions.Keep(image, SagaAction.None.Instance);
        if (plan is null) return SagaDecisions.Refuse(image, SagaDecisions.PlanMissing(state));
        if (state.Cursor >= plan.Pivot)
        {
            return SagaDecisions.Refuse(image, new Refusal(
                ActorsErrorCode.SagaNotCancellable,
                $"The saga has reached the step '{state.Step}' and cannot be cancelled after its pivot '{plan.Steps[plan.Pivot].Name}'. It can be terminated, which undoes nothing."));
        }

        return TurnBack(image, state, plan, request, options, now);
    }

    private static Decision<SagaState, SagaOutcome> Compensate(
        RecordImage<SagaState> image, SagaState state, SagaPlan? plan, ActOnSaga request, SagaOptions options, Moment now)
    {
        if (plan is null) return SagaDecisions.Refuse(image, SagaDecisions.PlanMissing(state));
        return state is { Status: SagaStatus.Stuck, Direction: SagaDirection.Forward } && state.Cursor == plan.Pivot
            ? TurnBack(image, state, plan, request, options, now)
            : SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, "Only a saga that is stuck at its pivot can be made to compensate. Before the pivot, cancel it."));
    }

    private static Decision<SagaState, SagaOutcome> TurnBack(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, ActOnSaga request, SagaOptions options, Moment now)
    {
        var cause = new SagaError(state.Step, SagaErrorCodes.Cancelled, request.Reason ?? "The saga was cancelled.");

        // A loop that rests has no call in progress, and has stored which of its items are in doubt.
        var rests = !state.InDoubt && (state.RetryAt is not null || state.Status is SagaStatus.Stuck or SagaStatus.Paused);
        var inDoubt = rests && state.LoopOf(state.Step) is not null ? [] : SagaPath.Open(state, plan);
        return SagaDecisions.Compensate(image, state, plan, cause, inDoubt, DueChange.In(options.Lease), now);
    }

    /// <summary>Continues a saga that is stuck or paused, or ends the delay before its next attempt.</summary>
    private static Decision<SagaState, SagaOutcome> Continue(
        RecordImage<SagaState> image, SagaState state, SagaPlan? plan, ActOnSaga request, SagaOptions options, Moment now)
    {
        var rule = (request.Verb, state) switch
        {
            (SagaVerb.Resume, { Status: SagaStatus.Paused }) => null,
            (SagaVerb.Resume, _) => "Only a paused saga can be resumed.",
            (_, { Status: SagaStatus.Stuck } or { Status: not SagaStatus.Waiting, RetryAt: not null, LastError: not null }) => null,
            _ => "Only a saga that is stuck, or waits for its next attempt, can be retried.",
        };
        if (rule is not null) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, rule));
        if (plan is null) return SagaDecisions.Refuse(image, SagaDecisions.PlanMissing(state));

        // A refusal of the changed command would say nothing about the earlier one.
        var actsOnRefusals = state.Direction == SagaDirection.Forward
            && (state.Cursor <= plan.Pivot || plan.Steps[state.Cursor].ExpectsRefusals);
        if (request.Input is not null && state.IsAnyInDoubt() && actsOnRefusals)
        {
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, $"The step '{state.Step}' may have been executed with the current input. Retry it without another one."));
        }

        if (request.Verb == SagaVerb.Resume && SagaRefusalMachine.Rest(image, state, plan, now) is { } resting) return resting;
        var next = state with
        {
            Renewals = SagaNonces.NeedsRenewal(state, plan) ? state.Renewals + 1 : state.Renewals,
            Input = request.Input is { } input ? new JsonText(input) : state.Input,
            Status = SagaPath.StatusOf(state.Direction),
            Attempts = 0,
            TakeOvers = 0,
            LastError = null,
            RetryAt = null,
        };
        if (request.Input is not null && next.CheckSize() is { } full) return SagaDecisions.Refuse(image, full);
        if (state.LastError?.Code == SagaErrorCodes.DoubtExpired)
        {
            // The operator confirms by the retry that the call was not executed. This replaces the expired receipt.
            next = next with { ItemsInDoubt = null };
            if (state.Direction == SagaDirection.Backward && SagaPath.WasInDoubt(state, SagaPath.StepOf(plan, state.Step!)))
            {
                var others = SagaPath.Open(state, plan).Where(i => state.Undo.IndexOf(plan.Steps[i].Name) > state.Undone);
                return SagaDecisions.Compensate(image, next, plan, next.Cause!, others, DueChange.In(options.Lease), now);
            }

            next = next with { InDoubt = false, CallSince = now.Utc };
        }

        return state.Direction == SagaDirection.Forward
            ? SagaWaits.Arrive(image, next, plan, DueChange.In(options.Lease), now)
            : SagaDecisions.Write(image, next, SagaPath.Next(next, plan), DueChange.In(options.Lease));
    }

    private static Decision<SagaState, SagaOutcome> Terminate(
        RecordImage<SagaState> image, SagaState state, SagaPlan? plan, string? reason)
    {
        if (state.IsFinal()) return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, "It has already ended."));
        var next = SagaSignals.TakeAll(state, plan) with
        {
            Step = null,
            RetryAt = null,
            LastError = new SagaError(state.Step, SagaErrorCodes.Terminated, reason ?? "The saga was terminated by an operator."),
        };
        return SagaDecisions.End(image, next, SagaStatus.Terminated, plan);
    }

    /// <summary>The saga stops. A call in progress may still be executed, so it is in doubt.</summary>
    private static Decision<SagaState, SagaOutcome> Pause(RecordImage<SagaState> image, SagaState state)
    {
        if (state.Status is not (SagaStatus.Running or SagaStatus.Compensating or SagaStatus.Waiting))
        {
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, "Only a saga that continues by itself can be paused."));
        }

        var paused = state with
        {
            Status = SagaStatus.Paused,
            Driver = null,
            InDoubt = state.InDoubt || image.State!.MayBeCalling(),
            RetryAt = null,
        };
        return SagaDecisions.Write(image, paused, SagaAction.None.Instance, DueChange.Never);
    }

    /// <summary>Takes the current step, item or undo for done. If an attempt is still in progress, its outcome is ignored.</summary>
    private static Decision<SagaState, SagaOutcome> MarkDone(
        RecordImage<SagaState> image, SagaState state, SagaPlan? plan, ActOnSaga request, SagaOptions options, Moment now)
    {
        if (plan is null) return SagaDecisions.Refuse(image, SagaDecisions.PlanMissing(state));
        if (state.Status is not (SagaStatus.Stuck or SagaStatus.Paused))
        {
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, "Only the step of a stuck or paused saga can be marked as done. Pause it first."));
        }

        var moving = state with
        {
            Status = SagaPath.StatusOf(state.Direction),
            Attempts = 0,
            RetryAt = null,
        };
        var attempt = SagaPath.NextAttempt(state, SagaPath.IndexOf(plan, state.Step!));
        if (attempt.Item is not null) moving = SagaLoopMachine.BeforeMarkDone(moving);
        if (plan.Steps[attempt.Step].Class == SagaStepClass.Condition && request.Result is not ("true" or "false"))
        {
            return SagaDecisions.Refuse(image, SagaDecisions.Conflict(state, $"The step '{state.Step}' is a condition. Add the result true or false."));
        }

        if (request.Result is { } result && state.CheckSize(result) is { } full) return SagaDecisions.Refuse(image, full);

        // A loop without a list is skipped as a whole, and later steps expect an array.
        var none = plan.Steps[attempt.Step].Parallelism is not null && attempt.Item is null ? "[]" : "null";
        var reply = request.Result ?? SagaWaits.Find(state.Signals, state.Step!)?.Value.Text ?? none;
        var done = SagaStepMachine.Done(
            image with { State = moving }, plan, attempt, new CommandReply.Done(reply, Version: 0, Replayed: false), now);
        var isMoving = done.Next is { RetryAt: null, Status: SagaStatus.Running or SagaStatus.Compensating };
        return isMoving ? done with { Due = DueChange.In(options.Lease) } : done;
    }
}
