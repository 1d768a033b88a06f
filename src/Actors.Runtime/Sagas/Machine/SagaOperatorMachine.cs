using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Decides in which phases an operator's action is allowed, and what it does.</summary>
internal static class SagaOperatorMachine
{
    private const string UnknownVerb =
        "Unknown action. Use 'cancel', 'compensate', 'retry', 'terminate', 'pause', 'resume' or 'mark-done'.";

    /// <summary>Executes an operator's action.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan; null if this build does not have it.</param>
    /// <param name="request">The operator's action.</param>
    /// <param name="options">The options.</param>
    /// <param name="process">The current process.</param>
    /// <param name="now">The current time.</param>
    /// <param name="by">The operator's name, or null.</param>
    public static SagaDecision Act(
        RecordImage<SagaState> image, SagaPlan? plan, ActOnSaga request, SagaOptions options, string process, Moment now, string? by = null)
    {
        if (image.State is not { } before) return SagaDecisions.Refuse(image, SagaDecisions.NotFound());
        if (before.LastAction == request.RequestId) return SagaDecisions.Keep(image);
        if (CheckVersion(before, request) is { } outdated) return SagaDecisions.Refuse(image, outdated);
        if (request.Verb == SagaVerb.Cancel && IsCancelled(before)) return SagaDecisions.Keep(image);
        if (Check(before, plan, request.Verb) is { } refusal) return SagaDecisions.Refuse(image, refusal);
        if (CheckPlace(before, request) is { } elsewhere) return SagaDecisions.Refuse(image, elsewhere);

        var item = request.Verb == SagaVerb.MarkDone ? SagaLoops.CurrentItem(before) : null;
        var op = WireNames.Of(request.Verb);
        var outcome = request.NotExecuted is null ? "accepted" : "not-executed";
        var saga = before.AddHistory(now, op, outcome, before.Step, detail: request.Reason, by: by, item: item) with
        {
            Chain = null,
            InProgressSince = null,
            LastAction = request.RequestId,
            UpdatedAt = now.Utc,
            Version = image.VersionAfter(),
        };
        var driven = saga with { Driver = process };
        var lease = DueChange.In(options.Lease);
        return request.Verb switch
        {
            SagaVerb.Pause => Audit("saga-paused", Pause(image, saga)),
            SagaVerb.Terminate => Audit("saga-terminated", Terminate(image, driven, plan, request.Reason)),
            SagaVerb.Cancel => Audit("saga-cancelled", TurnBack(Turn(), driven, request.Reason, lease)),
            SagaVerb.Compensate => Audit("saga-compensation-forced", TurnBack(Turn(), driven, request.Reason, lease)),
            SagaVerb.Retry => Audit("saga-retried", SagaRepairs.Continue(Turn(), driven, request, lease)),
            SagaVerb.Resume => Audit("saga-resumed", SagaRepairs.Continue(Turn(), driven, request, lease)),
            SagaVerb.MarkDone => Audit("saga-step-marked-done", SagaRepairs.MarkDone(Turn(), driven, request.Result, lease)),
            _ => SagaDecisions.Refuse(image, new Refusal(ActorsErrorCode.InvalidRequest, UnknownVerb)),
        };

        SagaTurn Turn() => new(image, plan!, now);

        SagaDecision Audit(string eventType, SagaDecision decision) => AddAuditEvent(decision, eventType, request.Reason);
    }

    private static Refusal? CheckVersion(SagaState saga, ActOnSaga request)
    {
        if (request.IfVersion is not { } expected || expected == saga.Version) return null;

        var detail = $"The saga has version {saga.Version}, but the request expects version {expected}. Read it and decide again.";
        return new Refusal(ActorsErrorCode.PreconditionFailed, detail).With("version", $"{saga.Version}");
    }

    /// <summary>What an operator has found out about one call must not apply to another.</summary>
    private static Refusal? CheckPlace(SagaState saga, ActOnSaga request)
    {
        if (request.NotExecuted is not null && saga.Phase() != SagaPhase.Stuck)
        {
            return SagaDecisions.Conflict(saga, "Only the step of a stuck saga can be confirmed as not executed.");
        }

        var item = SagaLoops.CurrentItem(saga);
        var isOtherStep = (request.Step ?? request.NotExecuted ?? saga.Step) != saga.Step;
        var isOtherItem = (request.Item ?? item) != item;
        if (!isOtherStep && !isOtherItem) return null;

        var place = item is null ? $"the step '{saga.Step}'" : $"item {item} of the step '{saga.Step}'";
        return SagaDecisions.Conflict(saga, $"It is at {place}, but the request names another call. Read it and decide again.");
    }

    /// <summary>Whether a cancellation has nothing left to do.</summary>
    private static bool IsCancelled(SagaState saga)
    {
        if (!saga.IsFinal()) return saga.Direction == SagaDirection.Backward;
        return saga is { Status: SagaStatus.Compensated, Cause.Code: SagaErrorCodes.Cancelled };
    }

    /// <summary>Returns why the action is not allowed now, or null. Only a pause and a termination need no plan.</summary>
    private static Refusal? Check(SagaState saga, SagaPlan? plan, SagaVerb verb)
    {
        var phase = saga.Phase();
        return verb switch
        {
            SagaVerb.Pause when !phase.ContinuesByItself() => Conflict("Only a saga that continues by itself can be paused."),
            SagaVerb.Terminate when phase == SagaPhase.Ended => Conflict("It has already ended."),
            SagaVerb.Resume when phase != SagaPhase.Paused => Conflict("Only a paused saga can be resumed."),
            SagaVerb.Retry when phase is not (SagaPhase.Stuck or SagaPhase.Delayed)
                => Conflict("Only a saga that is stuck, or waits for its next attempt, can be retried."),
            SagaVerb.Cancel when phase == SagaPhase.Ended
                => NotCancellable($"The saga is {WireNames.Of(saga.Status)} and cannot be cancelled."),

            SagaVerb.Cancel or SagaVerb.Compensate or SagaVerb.Retry or SagaVerb.Resume or SagaVerb.MarkDone when plan is null
                => SagaDecisions.PlanMissing(saga),

            SagaVerb.Cancel when saga.Cursor >= plan!.Pivot => NotCancellable(
                $"The saga has reached the step '{saga.Step}' and cannot be cancelled after its pivot '{plan.Steps[plan.Pivot].Name}'. "
                + "It can be terminated, which undoes nothing."),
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

    private static SagaDecision TurnBack(SagaTurn turn, SagaState saga, string? reason, DueChange lease)
    {
        if (turn.Image.State.Phase().HasDriver()) saga = SagaRequests.PutInDoubt(saga);
        saga = SagaLostTime.AddDoubt(saga, turn.Plan);
        var cause = new SagaError(saga.Step, SagaErrorCodes.Cancelled, reason ?? "The saga was cancelled.");
        return SagaCompensation.Begin(turn, saga, cause, SagaRequests.StepsInDoubt(saga, turn.Plan), lease);
    }

    private static SagaDecision Pause(RecordImage<SagaState> image, SagaState saga)
    {
        var paused = SagaRequests.Interrupt(saga) with { Status = SagaStatus.Paused, RetryAt = null };
        return SagaDecisions.Write(image, paused, SagaAction.None.Instance, DueChange.Never);
    }

    private static SagaDecision Terminate(RecordImage<SagaState> image, SagaState saga, SagaPlan? plan, string? reason)
    {
        var terminated = SagaSignals.TakeAll(saga, plan) with
        {
            Step = null,
            RetryAt = null,
            LastError = new SagaError(saga.Step, SagaErrorCodes.Terminated, reason ?? "The saga was terminated by an operator."),
        };
        return SagaDecisions.End(image, terminated, SagaStatus.Terminated, plan);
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
