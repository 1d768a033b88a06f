using System.Text.Json;
using Actors.Records;

namespace Actors.Sagas;

/// <summary>Decides the actions with which an operator makes a saga go on: retry, resume and mark-done.</summary>
internal static class SagaRepairs
{
    /// <summary>Continues a saga that is stuck or paused, or ends the delay before its next attempt.</summary>
    public static SagaDecision Continue(DecisionContext context, SagaState saga, ActOnSaga request)
    {
        if (request is { Input: not null, NotExecuted: null } && NeedsItsInput(saga, context.Plan))
        {
            var rule = $"The step '{saga.Step}' may have been executed with the current input. Retry it without another one.";
            return SagaDecisions.Refuse(context.Image, SagaDecisions.Conflict(saga, rule));
        }

        if (request.NewKey && SagaNewKeys.Check(saga, context.Plan) is { } useless) return SagaDecisions.Refuse(context.Image, useless);
        if (request.NewKey) saga = SagaNewKeys.Raise(saga, context.Plan);

        var delayEnd = request.Verb == SagaVerb.Resume ? SagaRetries.EndOfInterruptedDelay(saga, context.Plan) : null;
        if (delayEnd > context.Now.Utc) return context.Sleep(saga with { Status = SagaStatus.Running }, until: delayEnd.Value);

        var next = SagaRequests.StartClock(saga, context.Plan, context.Now.Utc) with
        {
            Renewals = SagaNonces.NeedsRenewal(saga, context.Plan) ? saga.Renewals + 1 : saga.Renewals,
            Input = request.Input is { } input ? new JsonText(input) : saga.Input,
            Status = saga.Direction.ActiveStatus(),
            Attempts = 0,
            TakeOvers = 0,
            LastError = null,
            RetryAt = null,
        };
        if (request.Input is not null && next.CheckSize() is { } full) return SagaDecisions.Refuse(context.Image, full);

        if (WaitsAgain(saga, context)) next = next with { CallSince = context.Now.Utc, WaitTime = null };
        if (request.NotExecuted is not null) return ConfirmNotExecuted(context, next);

        // A deadline that has passed is dropped. It would make the saga compensate, and miss the steps that a restore has lost.
        var code = saga.LastError?.Code;
        if (code is SagaErrorCodes.Restored or SagaErrorCodes.KeyTaken && next.IsLate(context.Now)) next = next with { DeadlineAt = null };
        if (code == SagaErrorCodes.Restored && next.Recovery is { } past) next = next with { Recovery = past with { IsReviewed = true } };
        return GoOn(context, next);
    }

    /// <summary>Takes the current step, item or undo for done. If an attempt is still in progress, its outcome is ignored.</summary>
    public static SagaDecision MarkDone(DecisionContext context, SagaState saga, string? result)
    {
        var attempt = SagaRounds.NextAttempt(saga, SagaPath.IndexOf(context.Plan, saga.Step!));
        var step = context.Plan.Steps[attempt.Step];
        if (CheckResult(saga, step, result) is { } refusal) return SagaDecisions.Refuse(context.Image, refusal);

        if (step.AnyOf is not null && result is not null)
        {
            var signal = JsonElement.Parse(result).EnumerateObject().Single();
            saga = saga with { Signals = saga.Signals.Add(new SagaResult(signal.Name, new JsonText(signal.Value.GetRawText()))) };
            result = null;
        }

        var reply = new CallOutcome.Done(result ?? DefaultResult(saga, step, attempt));
        saga = SagaRequests.StartClock(saga, context.Plan, context.Now.Utc);
        var active = context.With(saga with { Status = saga.Direction.ActiveStatus(), Attempts = 0, RetryAt = null });
        var done = attempt.Item is null
            ? SagaStepMachine.Done(active, attempt, reply)
            : SagaLoopMachine.MarkDone(active, new DoneAttempt(attempt, reply));

        if (done.Next?.Status == SagaStatus.Completed && SagaLostTime.MayBeUndone(saga, context.Plan))
        {
            const string Rule = "This would complete it, but it may have undone its steps in the time that a restore has lost. "
                + "If it has not, let it go on first. If it has, use 'terminate'.";
            return SagaDecisions.Refuse(context.Image, SagaDecisions.Conflict(saga, Rule));
        }

        // A paused or stuck saga has no due time, and the decision about a result sets none.
        return done.Next.Phase().IsReady() ? done with { Due = context.Lease } : done;
    }

    /// <summary>
    /// Whether a retry must keep the saga's input, because a request in doubt was made from it. If the target refused a changed request,
    /// that would say nothing about the earlier one.
    /// </summary>
    private static bool NeedsItsInput(SagaState saga, SagaPlan plan)
    {
        if (!saga.Round.IsAnyInDoubt) return false;
        if (saga.Direction == SagaDirection.Backward) return false;
        if (plan.Steps[saga.Cursor].Class == SagaStepClass.Condition) return false;
        return saga.Cursor <= plan.Pivot || plan.Steps[saga.Cursor].ExpectsRefusals;
    }

    /// <summary>Whether the saga is stuck without a signal that it needs, and its time for that is over or unknown.</summary>
    private static bool WaitsAgain(SagaState saga, DecisionContext context)
    {
        if (saga.Phase() != SagaPhase.Stuck || saga.Direction == SagaDirection.Backward) return false;
        var step = context.Plan.Steps[saga.Cursor];
        if (step.HasComputedTime && saga.WaitTime is null) return true;
        if (step is not { Do: SagaCommand.SignalKind, ContinueOn: null }) return false;
        return saga.LastError?.Code == SagaErrorCodes.NoSignal || saga.CallSince + saga.WaitTimeOf(step) <= context.Now.Utc;
    }

    /// <summary>Ends the doubt of the current step, which an operator has confirmed as not executed, and lets the saga go on.</summary>
    private static SagaDecision ConfirmNotExecuted(DecisionContext context, SagaState saga)
    {
        var plan = context.Plan;
        var undoesDoubt = SagaRequests.OfStep(saga, SagaPath.StepOf(plan, saga.Step!)) is RequestState.InDoubt;
        if (!undoesDoubt)
        {
            var unsent = SagaLostTime.NotExecuted(saga, plan) with { Round = Round.NotSent };
            return GoOn(context, SagaRequests.StartClock(unsent, plan, context.Now.Utc));
        }

        // The step needs no undo, so the list of undos is made again. The other members of its group stay in doubt.
        var steps = SagaPath.OpenSteps(saga, plan).Select(step => new SagaRequest(step, Undo: false));
        var round = Round.Of(steps, isInDoubt: request => saga.Undo.IndexOf(plan.Steps[request.Step].Name) > saga.Undone);
        return SagaCompensation.Begin(context, saga with { Round = round }, saga.Cause!, context.Lease);
    }

    private static SagaDecision GoOn(DecisionContext context, SagaState saga) => saga.Direction == SagaDirection.Forward
        ? SagaProgress.Arrive(context, saga, context.Lease)
        : context.Continue(saga, context.Lease);

    private static Refusal? CheckResult(SagaState saga, SagaPlanStep step, string? result)
    {
        if (step.Class == SagaStepClass.Condition && result is not ("true" or "false"))
        {
            return SagaDecisions.Conflict(saga, $"The step '{saga.Step}' is a condition. Add the result true or false.");
        }

        var winner = SagaSignals.WinnerOf(saga, step);
        if (winner is not null && result is not null)
        {
            return SagaDecisions.Conflict(saga, $"The signal '{winner}' has arrived first. Leave out the result.");
        }

        if (step.AnyOf is { } signals && (winner ?? result) is null)
        {
            return SagaDecisions.Conflict(saga, $"Later steps ask which signal came. Add a result such as {{\"{signals[0]}\": payload}}.");
        }

        return result is null ? null : saga.CheckSize(result);
    }

    private static string DefaultResult(SagaState saga, SagaPlanStep step, SagaAttempt attempt)
    {
        if (SagaSignals.ReplyTo(saga, step) is { } reply) return reply;

        // A loop without a list is skipped as a whole, and later steps expect an array.
        var isWholeLoop = step.Parallelism is not null && attempt.Item is null;
        return isWholeLoop ? "[]" : CallOutcome.Done.NoResult;
    }
}
