using System.Text.Json;
using Actors.Storage;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>The actions with which an operator makes a saga go on: retry, resume and mark-done.</summary>
internal static class SagaRepairs
{
    /// <summary>Continues a saga that is stuck or paused, or ends the delay before its next attempt.</summary>
    public static SagaDecision Continue(SagaTurn turn, SagaState saga, ActOnSaga request, DueChange lease)
    {
        if (request is { Input: not null, NotExecuted: null } && NeedsItsInput(saga, turn.Plan))
        {
            var rule = $"The step '{saga.Step}' may have been executed with the current input. Retry it without another one.";
            return SagaDecisions.Refuse(turn.Image, SagaDecisions.Conflict(saga, rule));
        }

        var delayEnd = request.Verb == SagaVerb.Resume ? SagaRetries.EndOfInterruptedDelay(saga, turn.Plan) : null;
        if (delayEnd > turn.Now.Utc) return turn.Sleep(saga with { Status = SagaStatus.Running }, until: delayEnd.Value);

        var next = SagaRequests.StartClock(saga, turn.Plan, turn.Now.Utc) with
        {
            Renewals = SagaNonces.NeedsRenewal(saga, turn.Plan) ? saga.Renewals + 1 : saga.Renewals,
            Input = request.Input is { } input ? new JsonText(input) : saga.Input,
            Status = saga.Direction.ActiveStatus(),
            Attempts = 0,
            TakeOvers = 0,
            LastError = null,
            RetryAt = null,
        };
        if (request.Input is not null && next.CheckSize() is { } full) return SagaDecisions.Refuse(turn.Image, full);

        if (WaitsAgain(saga, turn)) next = next with { CallSince = turn.Now.Utc, WaitTime = null };
        var isConfirmed = request.NotExecuted is not null || LegacyRetries.ConfirmsNotExecuted(saga);
        if (isConfirmed) return ConfirmNotExecuted(turn, next, lease);

        // A deadline that has passed would turn the saga back without the steps that it does not know as its own.
        var code = saga.LastError?.Code;
        if (code is SagaErrorCodes.Restored or SagaErrorCodes.KeyTaken && next.IsLate(turn.Now)) next = next with { DeadlineAt = null };
        if (code == SagaErrorCodes.Restored && next.Recovery is { } past) next = next with { Recovery = past with { IsReviewed = true } };
        return GoOn(turn, next, lease);
    }

    /// <summary>Takes the current step, item or undo for done. If an attempt is still in progress, its outcome is ignored.</summary>
    public static SagaDecision MarkDone(SagaTurn turn, SagaState saga, string? result, DueChange lease)
    {
        var attempt = SagaRounds.NextAttempt(saga, SagaPath.IndexOf(turn.Plan, saga.Step!));
        var step = turn.Plan.Steps[attempt.Step];
        if (CheckResult(saga, step, result) is { } refusal) return SagaDecisions.Refuse(turn.Image, refusal);

        if (step.AnyOf is not null && result is not null)
        {
            var signal = JsonElement.Parse(result).EnumerateObject().Single();
            saga = saga with { Signals = saga.Signals.Add(new SagaResult(signal.Name, new JsonText(signal.Value.GetRawText()))) };
            result = null;
        }

        var reply = new CallOutcome.Done(result ?? DefaultResult(saga, step, attempt));
        saga = SagaRequests.StartClock(saga, turn.Plan, turn.Now.Utc);
        var active = turn.Image with { State = saga with { Status = saga.Direction.ActiveStatus(), Attempts = 0, RetryAt = null } };
        var done = attempt.Item is null
            ? SagaStepMachine.Done(active, turn.Plan, attempt, reply, turn.Now)
            : SagaLoopMachine.MarkDone(active, turn.Plan, new DoneAttempt(attempt, reply), turn.Now);

        if (done.Next?.Status == SagaStatus.Completed && SagaLostTime.MayBeUndone(saga, turn.Plan))
        {
            const string Rule = "This would complete it, but it may have undone its steps in the time that a restore has lost. "
                + "If it has not, let it go on first. If it has, use 'terminate'.";
            return SagaDecisions.Refuse(turn.Image, SagaDecisions.Conflict(saga, Rule));
        }

        // The saga had no due time, and the outcome of a call keeps the one that there is.
        return done.Next.Phase().IsReady() ? done with { Due = lease } : done;
    }

    /// <summary>
    /// Whether a request in doubt must stay as it is. A refusal of a changed one would say nothing about the earlier one.
    /// </summary>
    private static bool NeedsItsInput(SagaState saga, SagaPlan plan)
    {
        if (!SagaRequests.IsAnyInDoubt(saga)) return false;
        if (saga.Direction == SagaDirection.Backward) return false;
        if (plan.Steps[saga.Cursor].Class == SagaStepClass.Condition) return false;
        return saga.Cursor <= plan.Pivot || plan.Steps[saga.Cursor].ExpectsRefusals;
    }

    /// <summary>Whether the saga is stuck without a signal that it needs, and its time for that is over or unknown.</summary>
    private static bool WaitsAgain(SagaState saga, SagaTurn turn)
    {
        if (saga.Phase() != SagaPhase.Stuck || saga.Direction == SagaDirection.Backward) return false;
        var step = turn.Plan.Steps[saga.Cursor];
        if (step.HasComputedTime && saga.WaitTime is null) return true;
        if (step is not { Do: SagaCommand.SignalKind, ContinueOn: null }) return false;
        return saga.LastError?.Code == SagaErrorCodes.NoSignal || saga.CallSince + saga.WaitTimeOf(step) <= turn.Now.Utc;
    }

    /// <summary>The operator confirms that the request in doubt was not executed.</summary>
    private static SagaDecision ConfirmNotExecuted(SagaTurn turn, SagaState saga, DueChange lease)
    {
        var plan = turn.Plan;
        saga = saga with { ItemsInDoubt = null };
        var undoesDoubt = SagaRequests.OfStep(saga, SagaPath.StepOf(plan, saga.Step!)) is RequestState.InDoubt;
        if (!undoesDoubt)
        {
            var unsent = SagaRequests.EndDoubt(SagaLostTime.NotExecuted(saga, plan));
            return GoOn(turn, SagaRequests.StartClock(unsent, plan, turn.Now.Utc), lease);
        }

        // The step needs no undo, so the list is made again. The other members of its group stay in doubt.
        var others = SagaPath.OpenSteps(saga, plan).Where(step => saga.Undo.IndexOf(plan.Steps[step].Name) > saga.Undone);
        return SagaCompensation.Begin(turn, saga, saga.Cause!, [.. others], lease);
    }

    private static SagaDecision GoOn(SagaTurn turn, SagaState saga, DueChange lease)
        => saga.Direction == SagaDirection.Forward ? SagaProgress.Arrive(turn, saga, lease) : turn.Continue(saga, lease);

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
