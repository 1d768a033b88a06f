using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Decides what a failure does to a step that expects refusals: it is tried again as a new request, or the saga goes on without it. Pure.
/// The README has the safety argument.
/// </summary>
internal static class SagaRefusalMachine
{
    public static Decision<SagaState, SagaOutcome> Failed(
        RecordImage<SagaState> image, SagaPlan plan, FailedAttempt failed, double jitter, Moment now)
    {
        var (state, step, failure) = (image.State!, plan.Steps[failed.Attempt.Step], failed.Failure);

        // A final refusal also settles the earlier attempts of its request.
        if (failure.IsRefusal) failed = failed with { Attempt = failed.Attempt with { InDoubt = false } };
        if (!failed.MayHaveRun && SagaSignals.Ends(state, step)) return GoOn(image, Note(state, step, failure, now), plan, now);
        if (!failure.IsRefusal) return SagaStepMachine.RetryOrEnd(image, plan, [failed], jitter, now);

        var isRetried = step.Retry.RetriedCodes.Contains(failure.Code);
        var refusals = new StepRefusals(state.RefusalsOf(step.Name).Count + (isRetried ? 1 : 0), Code: null);
        if (isRetried && refusals.Count < step.Retry.Attempts)
        {
            return TryAgain(image, With(Note(state, step, failure, now), step, refusals), step, failed, jitter, now);
        }

        if (step.ContinueOn?.Contains(failure.Code) is true)
        {
            return GoOn(image, With(Note(state, step, failure, now), step, refusals with { Code = failure.Code }), plan, now);
        }

        // An operator's retry must be a new request too.
        if (isRetried) image = image with { State = With(state, step, refusals) };
        return SagaStepMachine.RetryOrEnd(image, plan, [failed], jitter, now);
    }

    /// <summary>Moves the cursor past a step that was certainly not executed, and never will be.</summary>
    public static SagaState Pass(SagaState state, SagaPlan plan, RecordImage<SagaState> image, Moment now)
    {
        var step = plan.Steps[state.Cursor];
        var detail = SagaSignals.Ends(state, step) ? $"The signal '{step.Until}' has arrived." : "The saga goes on without this step.";
        var passed = SagaSignals.Take(state.AddHistory(now, "do", "skipped", step.Name, detail: detail), step);
        return SagaStepMachine.Progress(SagaPath.Advance(passed with { Cursor = state.Cursor + 1 }, plan), image, now);
    }

    /// <summary>Continues the delay after a refusal that a pause has interrupted. Returns null if there is none left.</summary>
    public static Decision<SagaState, SagaOutcome>? Rest(RecordImage<SagaState> image, SagaState state, SagaPlan plan, Moment now)
    {
        // No attempt of the next request has been made, so the call's time is still that of the refusal.
        if (state is not { Direction: SagaDirection.Forward, InDoubt: false, Attempts: 0, LastError: { } error }) return null;
        var step = plan.Steps[state.Cursor];
        var refusals = state.RefusalsOf(step.Name).Count;
        if (refusals == 0 || !step.Retry.RetriedCodes.Contains(error.Code) || SagaSignals.Ends(state, step)) return null;

        var end = state.CallSince + SagaDelays.After(step.Retry, refusals, last: default, jitter: 0);
        return end > now.Utc ? RestUntil(image, state with { Status = SagaStatus.Running }, end, now) : null;
    }

    private static Decision<SagaState, SagaOutcome> RestUntil(RecordImage<SagaState> image, SagaState state, DateTimeOffset end, Moment now)
    {
        var resting = state with { Driver = null, RetryAt = end };
        return SagaDecisions.Write(image, resting, SagaAction.None.Instance, SagaDecisions.DueAfterDelay(resting, now));
    }

    private static Decision<SagaState, SagaOutcome> GoOn(RecordImage<SagaState> image, SagaState state, SagaPlan plan, Moment now)
        => SagaWaits.Arrive(image, Pass(state, plan, image, now), plan, DueChange.Keep, now);

    /// <summary>The number of the next request is stored before that is sent.</summary>
    private static Decision<SagaState, SagaOutcome> TryAgain(
        RecordImage<SagaState> image, SagaState state, SagaPlanStep step, FailedAttempt failed, double jitter, Moment now)
    {
        var delay = SagaDelays.After(step.Retry, state.RefusalsOf(step.Name).Count, failed.Failure, jitter);
        var next = state with
        {
            Attempts = 0,
            InDoubt = false,
            CallSince = now.Utc,
            InProgressSince = null,
            TakeOvers = 0,
            LastError = new SagaError(step.Name, failed.Failure.Code, failed.Failure.Detail),
        };
        if (SagaDelays.IsStored(delay, step)) return RestUntil(image, next, now.Utc + delay, now);
        return SagaDecisions.Write(image, next, new SagaAction.Delay(delay, failed.Attempt with { Number = 1 }), DueChange.Keep);
    }

    private static SagaState With(SagaState state, SagaPlanStep step, StepRefusals refusals)
        => state with { Refusals = (state.Refusals ?? []).SetItem(step.Name, refusals) };

    private static SagaState Note(SagaState state, SagaPlanStep step, SagaFailure failure, Moment now)
    {
        var (outcome, attempt) = (failure.IsRefusal ? "refused" : "failed", state.RefusalsOf(step.Name).Count + 1);
        return state.AddHistory(now, "do", outcome, step.Name, attempt, failure.Code, failure.Detail);
    }
}
