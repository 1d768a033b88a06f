using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides in which phases an operator's action is allowed, and what it does.</summary>
internal static class SagaOperatorMachine
{
    private const string UnknownVerb =
        "Unknown action. Use 'cancel', 'compensate', 'retry', 'terminate', 'pause', 'resume' or 'mark-done'.";

    /// <summary>Executes an operator's action.</summary>
    /// <param name="context">The context.</param>
    /// <param name="request">The operator's action.</param>
    /// <param name="by">The operator's name, or null.</param>
    public static SagaDecision Act(DecisionContext context, ActOnSaga request, string? by = null)
    {
        var image = context.Image;
        if (image.State is not { } before) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (before.LastAction == request.RequestId) return SagaDecisions.Keep(image);
        if (CheckVersion(before, request) is { } outdated) return SagaDecisions.Refuse(image, outdated);
        if (request.Verb == SagaVerb.Cancel && IsCancelled(before)) return SagaDecisions.Keep(image);
        if (IsAboutToRetry(before, request)) return SagaDecisions.Keep(image);
        if (CheckNotExecuted(context, before, request) is { } unsure) return SagaDecisions.Refuse(image, unsure);
        if (Check(before, context.KnownPlan, request) is { } refusal) return SagaDecisions.Refuse(image, refusal);
        if (CheckStep(before, request) is { } elsewhere) return SagaDecisions.Refuse(image, elsewhere);

        var item = request.Verb == SagaVerb.MarkDone ? SagaLoops.CurrentItem(before) : null;
        var op = WireNames.Of(request.Verb);
        var outcome = request.NotExecuted is null ? "accepted" : "not-executed";
        var noted = before.AddHistory(context.Now, op, outcome, before.Step, detail: request.Reason, by: by, item: item);
        var saga = context.NewVersion(noted) with { Chain = null, InProgressSince = null, LastAction = request.RequestId };
        var driven = saga with { Driver = context.Process };
        return request.Verb switch
        {
            SagaVerb.Pause => Audit("saga-paused", Pause(context, saga)),
            SagaVerb.Terminate => Audit("saga-terminated", Terminate(context, driven, request.Reason)),
            SagaVerb.Cancel => Audit("saga-cancelled", Cancel(context, saga, request.Reason)),
            SagaVerb.Compensate => Audit("saga-compensation-forced", Cancel(context, saga, request.Reason)),
            SagaVerb.Retry => Audit("saga-retried", SagaRepairs.Continue(context, driven, request)),
            SagaVerb.Resume => Audit("saga-resumed", SagaRepairs.Continue(context, driven, request)),
            SagaVerb.MarkDone => Audit("saga-step-marked-done", SagaRepairs.MarkDone(context, driven, request.Result)),
            _ => SagaDecisions.Refuse(image, new Refusal(ActorsErrorCode.InvalidRequest, UnknownVerb)),
        };

        SagaDecision Audit(string eventType, SagaDecision decision) => AddAuditEvent(decision, eventType, request.Reason);
    }

    private static Refusal? CheckVersion(SagaState saga, ActOnSaga request)
    {
        if (request.IfVersion is not { } expected || expected == saga.Version) return null;

        var detail = $"The saga has version {saga.Version}, but the request expects version {expected}. Read it and decide again.";
        return new Refusal(ActorsErrorCode.PreconditionFailed, detail).With("version", $"{saga.Version}");
    }

    /// <summary>A short delay is not stored. The next attempt is then in flight or seconds away, which is what a retry asks for.</summary>
    private static bool IsAboutToRetry(SagaState saga, ActOnSaga request)
    {
        if (request is not { Verb: SagaVerb.Retry, Input: null, NotExecuted: null, NewKey: false }) return false;
        return saga.Phase().HasDriver() && saga.LastError is not null;
    }

    /// <summary>What an operator has found at the target holds only if the saga has sent nothing since.</summary>
    private static Refusal? CheckNotExecuted(DecisionContext context, SagaState saga, ActOnSaga request)
    {
        if (request.NotExecuted is null)
        {
            const string Rule = "A new key would execute a call twice if it was executed before. "
                + "Look it up at its target. If it was not executed, use 'retry' with 'newKey' and the step in 'notExecuted'.";
            return request.NewKey ? new Refusal(ActorsErrorCode.InvalidRequest, Rule) : null;
        }

        if (!saga.Phase().IsHalted())
        {
            const string Rule = "Only the step of a stuck or paused saga can be confirmed as not executed.";
            return SagaDecisions.Conflict(saga, saga.IsFinal() ? Rule : $"{Rule} Pause it, and then look up the call at its target.");
        }

        if (context.InFlight.Requests is not [_, ..]) return null;
        return SagaDecisions.Conflict(saga, "A call is still in progress. Wait for the step's timeout, and then look it up again.");
    }

    /// <summary>Refuses an action that names another step or item than the current one. The operator has checked only that one.</summary>
    private static Refusal? CheckStep(SagaState saga, ActOnSaga request)
    {
        var item = SagaLoops.CurrentItem(saga);
        var isOtherStep = (request.Step ?? request.NotExecuted ?? saga.Step) != saga.Step;
        var isOtherItem = (request.Item ?? item) != item;
        if (!isOtherStep && !isOtherItem) return null;

        var current = item is null ? $"the step '{saga.Step}'" : $"item {item} of the step '{saga.Step}'";
        return SagaDecisions.Conflict(saga, $"It is at {current}, but the request names another call. Read it and decide again.");
    }

    /// <summary>Whether the saga already compensates or was cancelled, so that a cancellation has nothing left to do.</summary>
    private static bool IsCancelled(SagaState saga)
    {
        if (!saga.IsFinal()) return saga.Direction == SagaDirection.Backward;
        return saga is { Status: SagaStatus.Compensated, Cause.Code: SagaErrorCodes.Cancelled };
    }

    /// <summary>Returns why the action is not allowed now, or null. Only a pause and a termination need no plan.</summary>
    private static Refusal? Check(SagaState saga, SagaPlan? plan, ActOnSaga request)
    {
        var phase = saga.Phase();
        return request.Verb switch
        {
            SagaVerb.Pause when !phase.ContinuesByItself() => Conflict("Only a saga that continues by itself can be paused."),
            SagaVerb.Terminate when phase == SagaPhase.Ended => Conflict("It has already ended."),
            SagaVerb.Resume when phase != SagaPhase.Paused => Conflict("Only a paused saga can be resumed."),
            SagaVerb.Retry when request.NotExecuted is null && phase is not (SagaPhase.Stuck or SagaPhase.Delayed)
                => Conflict("Only a saga that is stuck, or waits for its next attempt, can be retried."),

            SagaVerb.Cancel when phase == SagaPhase.Ended
                => NotCancellable($"The saga is {WireNames.Of(saga.Status)} and cannot be cancelled."),

            SagaVerb.Cancel or SagaVerb.Compensate or SagaVerb.Retry or SagaVerb.Resume or SagaVerb.MarkDone when plan is null
                => SagaDecisions.PlanMissing(saga),

            SagaVerb.Cancel when saga.Cursor >= plan!.Pivot => NotCancellable(
                $"The saga has reached the step '{saga.Step}' and cannot be cancelled after its pivot '{plan.Steps[plan.Pivot].Name}'. "
                + "It can be terminated, which undoes nothing. If it is stuck at a pivot that was not executed, use 'compensate'."),
            SagaVerb.Cancel when SagaLostTime.MayHaveGoneFurther(saga, plan!) => Conflict(
                "The store was restored, and the saga may have done further steps in the lost time. A cancellation would not undo those. "
                + "Compare it with the records of its services. Then 'compensate' undoes the steps that it knows."),
            SagaVerb.Compensate when !CanBeMadeToCompensate(saga, plan!)
                => Conflict("Only a saga that is stuck at its pivot can be made to compensate. Before the pivot, cancel it."),
            SagaVerb.MarkDone when !phase.IsHalted()
                => Conflict("Only the step of a stuck or paused saga can be marked as done. Pause it first."),
            _ => null,
        };

        Refusal Conflict(string rule) => SagaDecisions.Conflict(saga, rule);

        static Refusal NotCancellable(string detail) => new(ActorsErrorCode.SagaNotCancellable, detail);
    }

    private static bool CanBeMadeToCompensate(SagaState saga, SagaPlan plan)
    {
        if (saga.IsFinal() || saga.Direction == SagaDirection.Backward) return false;
        if (saga.Cursor == plan.Pivot) return saga.Phase() == SagaPhase.Stuck;
        return saga.Recovery is not null && saga.Cursor < plan.Pivot;
    }

    /// <summary>Begins the compensation. An open request is undone only if it is in flight or was already in doubt.</summary>
    private static SagaDecision Cancel(DecisionContext context, SagaState saga, string? reason)
    {
        var cause = new SagaError(saga.Step, SagaErrorCodes.Cancelled, reason ?? "The saga was cancelled.");
        saga = SagaLostTime.AddDoubt(context.Interrupt(saga), context.Plan) with { Driver = context.Process };
        return SagaCompensation.Begin(context, saga, cause, context.Lease);
    }

    private static SagaDecision Pause(DecisionContext context, SagaState saga)
    {
        var paused = context.Interrupt(saga) with { Status = SagaStatus.Paused, RetryAt = null };
        return SagaDecisions.Write(context.Image, paused, SagaAction.None.Instance, DueChange.Never);
    }

    private static SagaDecision Terminate(DecisionContext context, SagaState saga, string? reason)
    {
        var terminated = SagaSignals.TakeAll(saga, context.KnownPlan) with
        {
            Step = null,
            RetryAt = null,
            LastError = new SagaError(saga.Step, SagaErrorCodes.Terminated, reason ?? "The saga was terminated by an operator."),
        };
        return context.End(terminated, SagaStatus.Terminated);
    }

    /// <summary>Adds the event of the action before those of the saga's own progress.</summary>
    private static SagaDecision AddAuditEvent(SagaDecision decision, string type, string? reason)
    {
        if (decision is not { Writes: true, Next: { } saga }) return decision;

        var data = new SagaDecisions.SagaActed(WireNames.Of(saga.Status), saga.Step, saga.LastError ?? saga.Cause, reason);
        var progress = decision.Events.Where(other => other.Type != type);
        return decision with { Events = [new RecordEvent(type, data), .. progress] };
    }
}
