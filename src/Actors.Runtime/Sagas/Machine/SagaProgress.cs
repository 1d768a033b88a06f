using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Moves a saga forward, from one step to the next.</summary>
internal static class SagaProgress
{
    /// <summary>Decides what the saga does at the step that its cursor has reached: it calls the step, waits there, or ends.</summary>
    /// <param name="context">The context.</param>
    /// <param name="saga">The saga, with the cursor at the step.</param>
    /// <param name="due">When the saga is due if the step does not wait.</param>
    public static SagaDecision Arrive(DecisionContext context, SagaState saga, DueChange due)
    {
        var plan = context.Plan;
        if (FindStuck(context, saga) is { } stuck) return stuck;
        saga = UseSignals(context, saga);
        if (saga.Step is null) return context.End(SagaSignals.TakeAll(saga, plan), SagaStatus.Completed);

        // A step that emits an event reports the step before it, which is done. So the event is emitted even after the deadline.
        var step = plan.Steps[saga.Cursor];
        var endsEarlierStep = step.Event is not null && saga.Cursor > 0;
        if (saga.IsLate(context.Now) && !endsEarlierStep) return SagaCompensation.MissDeadline(context, saga, due);

        // The pivot is called only after this write, so a deadline can never undo it.
        if (saga.Cursor >= plan.Pivot) saga = saga with { DeadlineAt = null };
        if (saga.Cursor > plan.Pivot) saga = SagaLoops.DropLists(saga);

        var needsLock = SagaHolds.FindMissing(saga, plan, context.Image.Epoch) is not null;
        if (step.Class != SagaStepClass.Wait || needsLock) return context.Continue(saga, due);

        // The length of the wait is computed as a local step, which joins this write.
        if (step.HasComputedTime && saga.WaitTime is null) return context.Continue(saga, due);
        return context.Sleep(saga with { Chain = null }, until: saga.CallSince + saga.WaitTimeOf(step));
    }

    /// <summary>Stores the result of a step, and moves the cursor to the next one.</summary>
    public static SagaState AddResult(DecisionContext context, SagaState saga, SagaResult result, int attempt)
    {
        var signal = SagaSignals.FindPending(saga, result.Step);
        var done = saga.AddHistory(context.Now, "do", "done", result.Step, attempt) with
        {
            Results = saga.Results.Add(result with { EventHash = signal?.EventHash, EventId = signal?.EventId }),
            Signals = saga.Signals.RemoveAll(pending => pending.Step == result.Step),
        };
        return SagaPath.Advance(done, context.Plan);
    }

    /// <summary>Moves the cursor past a step that was certainly not executed, and never will be.</summary>
    public static SagaState Skip(DecisionContext context, SagaState saga)
    {
        var step = context.Plan.Steps[saga.Cursor];
        var detail = SagaSignals.EndsAttempts(saga, step)
            ? $"The signal '{step.Until}' has arrived."
            : "The saga goes on without this step.";
        var noted = saga.AddHistory(context.Now, "do", "skipped", step.Name, detail: detail);
        var skipped = SagaSignals.Take(noted, step) with { Cursor = saga.Cursor + 1 };
        return context.NewRound(SagaPath.Advance(skipped, context.Plan));
    }

    /// <summary>Returns the write that makes a restored saga stuck at the step which it has reached; null if it may go on.</summary>
    private static SagaDecision? FindStuck(DecisionContext context, SagaState saga)
    {
        // The pivot may have run in the lost time, so a deadline must not undo the earlier steps.
        if (saga.Cursor >= context.Plan.Pivot) saga = saga with { DeadlineAt = null };
        return context.FindStuck(SagaLostTime.AddDoubt(saga, context.Plan), SagaIncident.StepReached.Instance);
    }

    /// <summary>Moves past the steps whose signals have already arrived.</summary>
    private static SagaState UseSignals(DecisionContext context, SagaState saga)
    {
        while (saga.Step is { } name)
        {
            var step = context.Plan.Steps[saga.Cursor];
            if (SagaSignals.ReplyTo(saga, step) is { } reply)
            {
                var result = new SagaResult(name, new JsonText(reply));
                saga = context.NewRound(AddResult(context, SagaSignals.Take(saga, step), result, attempt: 0));
                continue;
            }

            // A request in doubt must be repeated to find its outcome, even if the signal that ends its step has arrived.
            if (saga.Round.IsAnyInDoubt) break;
            if (SagaLostTime.MayHaveSentRound(saga, context.Plan)) break;
            if (!SagaSignals.EndsAttempts(saga, step)) break;
            saga = Skip(context, saga);
        }

        return saga;
    }
}
