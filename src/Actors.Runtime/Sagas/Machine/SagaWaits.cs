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
    /// <summary>The saga is at the next step. If its signal has already arrived, the saga moves on.</summary>
    /// <param name="image">The record.</param>
    /// <param name="state">The state, with the cursor at the step.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="due">When the saga is due if the step does not wait.</param>
    /// <param name="now">The current time.</param>
    internal static Decision<SagaState, SagaOutcome> Arrive(
        RecordImage<SagaState> image, SagaState state, SagaPlan plan, DueChange due, Moment now)
    {
        state = UseSignals(image, state, plan, now);
        if (state.Step is null) return SagaDecisions.End(image, SagaSignals.TakeAll(state, plan), SagaStatus.Completed, plan);
        if (state.DeadlineAt <= now.Utc) return SagaDecisions.MissDeadline(image, state, plan, due, now);
        if (state.DeadlineAt is not null && state.Cursor >= plan.Pivot) state = state with { DeadlineAt = null };
        if (state.Cursor > plan.Pivot) state = SagaLoops.DropLists(state);
        if (plan.Steps[state.Cursor] is not { Class: SagaStepClass.Wait } wait)
        {
            return SagaDecisions.Write(image, state, SagaPath.Next(state, plan), due);
        }

        var waiting = state with { Driver = null, RetryAt = now.Utc + wait.Timeout, Chain = null };
        return SagaDecisions.Write(image, waiting, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(waiting, now));
    }

    internal static SagaResult? Find(ImmutableArray<SagaResult> results, string step)
        => results.FirstOrDefault(result => result.Step == step);

    /// <summary>Moves past the steps whose signals have already arrived.</summary>
    private static SagaState UseSignals(RecordImage<SagaState> image, SagaState state, SagaPlan plan, Moment now)
    {
        while (state.Step is { } name)
        {
            if (Find(state.Signals, name) is { } signal)
            {
                state = SagaStepMachine.Progress(SagaStepMachine.Move(state, plan, signal, attempt: 0, now), image, now);
                continue;
            }

            if (state.InDoubt || !SagaSignals.Ends(state, plan.Steps[state.Cursor])) break;
            state = SagaRefusalMachine.Pass(state, plan, image, now);
        }

        return state;
    }
}
