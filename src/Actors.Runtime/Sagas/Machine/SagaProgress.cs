using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Moves a saga forward, from one step to the next.</summary>
internal static class SagaProgress
{
    /// <summary>The cursor is at the next step. The saga calls it, waits there, or ends.</summary>
    /// <param name="turn">The turn.</param>
    /// <param name="saga">The saga, with the cursor at the step.</param>
    /// <param name="due">When the saga is due if the step does not wait.</param>
    public static SagaDecision Arrive(SagaTurn turn, SagaState saga, DueChange due)
    {
        var plan = turn.Plan;
        if (SagaLostTime.WhyReview(saga, plan) is { } restored) return turn.Stuck(SagaLostTime.AddDoubt(saga, plan), restored);
        saga = UseSignals(turn, saga);
        if (saga.Step is null) return turn.End(SagaSignals.TakeAll(saga, plan), SagaStatus.Completed);

        // An event belongs to the step before it, which is done however late it is.
        var step = plan.Steps[saga.Cursor];
        var endsEarlierStep = step.Event is not null && saga.Cursor > 0;
        if (saga.IsLate(turn.Now) && !endsEarlierStep) return SagaCompensation.MissDeadline(turn, saga, due);

        // The pivot is called only after this write, so a deadline can never undo it.
        if (saga.Cursor >= plan.Pivot) saga = saga with { DeadlineAt = null };
        if (saga.Cursor > plan.Pivot) saga = SagaLoops.DropLists(saga);

        var needsLock = SagaHolds.FindMissing(saga, plan, turn.Image.Epoch) is not null;
        if (step.Class != SagaStepClass.Wait || needsLock) return turn.Continue(saga, due);

        // The time is computed in this same write, as a local step.
        if (step.HasComputedTime && saga.WaitTime is null) return turn.Continue(saga, due);
        return turn.Sleep(saga with { Chain = null }, until: saga.CallSince + saga.WaitTimeOf(step));
    }

    /// <summary>Stores the result of a step, and moves the cursor to the next one.</summary>
    public static SagaState AddResult(SagaTurn turn, SagaState saga, SagaResult result, int attempt)
    {
        var done = saga.AddHistory(turn.Now, "do", "done", result.Step, attempt) with
        {
            Results = saga.Results.Add(result with { EventHash = SagaSignals.FindPending(saga, result.Step)?.EventHash }),
            Signals = saga.Signals.RemoveAll(signal => signal.Step == result.Step),
        };
        return SagaPath.Advance(done, turn.Plan);
    }

    /// <summary>Moves the cursor past a step that was certainly not executed, and never will be.</summary>
    public static SagaState Skip(SagaTurn turn, SagaState saga)
    {
        var step = turn.Plan.Steps[saga.Cursor];
        var detail = SagaSignals.EndsAttempts(saga, step)
            ? $"The signal '{step.Until}' has arrived."
            : "The saga goes on without this step.";
        var noted = saga.AddHistory(turn.Now, "do", "skipped", step.Name, detail: detail);
        var skipped = SagaSignals.Take(noted, step) with { Cursor = saga.Cursor + 1 };
        return turn.NewRound(SagaPath.Advance(skipped, turn.Plan));
    }

    /// <summary>Moves past the steps whose signals have already arrived.</summary>
    private static SagaState UseSignals(SagaTurn turn, SagaState saga)
    {
        while (saga.Step is { } name)
        {
            var step = turn.Plan.Steps[saga.Cursor];
            if (SagaSignals.ReplyTo(saga, step) is { } reply)
            {
                var result = new SagaResult(name, new JsonText(reply));
                saga = turn.NewRound(AddResult(turn, SagaSignals.Take(saga, step), result, attempt: 0));
                continue;
            }

            // A request in doubt is repeated also after its signal.
            if (SagaRequests.OfOpen(saga) is RequestState.InDoubt) break;
            if (SagaLostTime.MayHaveSentRound(saga, turn.Plan)) break;
            if (!SagaSignals.EndsAttempts(saga, step)) break;
            saga = Skip(turn, saga);
        }

        return saga;
    }
}
