using System.Collections.Immutable;
using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>
/// Decides what the outcome of a call does to a saga. Pure. The outcome is ignored if the saga is no longer at the step of the call: its
/// undo list then already includes the step, because it may have been executed.
/// </summary>
internal static class SagaStepMachine
{
    /// <summary>Even if the delays are short, an attempt is stored if it has a new code, or a multiple of this number.</summary>
    public const int StoredAttempts = 5;

    /// <summary>The command was executed. Its result and the next step are stored in one write.</summary>
    public static Decision<SagaState, SagaOutcome> Done(
        RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, CommandReply.Done reply, Moment now)
    {
        if (!SagaPath.IsAt(image.State, plan, attempt)) return Ignore(image, plan);
        if (attempt.Item is not null) return SagaLoopMachine.Record(image, plan, [new DoneAttempt(attempt, reply)], [], now);
        return attempt.Undo ? Undone(image, plan, attempt, now) : Advanced(image, plan, attempt, reply, now);
    }

    /// <summary>The attempt failed: it is retried, the saga compensates, or the saga is stuck.</summary>
    /// <param name="image">The record.</param>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="attempts">The attempt. In a group or a loop, one for each step or item that is not done.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens the delay by up to a half.</param>
    /// <param name="now">The current time.</param>
    public static Decision<SagaState, SagaOutcome> Failed(
        RecordImage<SagaState> image, SagaPlan plan, IReadOnlyList<FailedAttempt> attempts, double jitter, Moment now)
    {
        var failed = attempts.Where(one => SagaPath.IsAt(image.State, plan, one.Attempt)).ToList();
        if (failed.Count == 0) return Ignore(image, plan);
        return failed is [{ Attempt.Undo: false } only] && plan.Steps[only.Attempt.Step].ExpectsRefusals
            ? SagaRefusalMachine.Failed(image, plan, only, jitter, now)
            : RetryOrEnd(image, plan, failed, jitter, now);
    }

    /// <summary>Sends the same requests again, if all can be retried. Otherwise the saga compensates or is stuck.</summary>
    public static Decision<SagaState, SagaOutcome> RetryOrEnd(
        RecordImage<SagaState> image, SagaPlan plan, List<FailedAttempt> failed, double jitter, Moment now)
    {
        var last = failed.Find(call => call.Failure.NeedsOperator) ?? failed.Find(call => !IsRetried(plan, call));
        if (last is null) return Retry(image, plan, failed, jitter, now);

        // A batch of items could push everything else out of the history.
        var noted = last.Attempt.Item is null ? failed : [last];
        var state = noted.Aggregate(
            image.State!, (before, one) => AddHistory(before, plan, one, one.Failure.MayHaveRun ? "in-doubt" : "refused", now));
        var inDoubt = InDoubt(state, plan, failed);
        state = state with { Attempts = last.Attempt.Number, InDoubt = inDoubt.Count > 0 };

        // A step that would have been tried for days does not end its saga because its target was down for an hour.
        var isOutage = last.Failure.Retryable && plan.Steps[last.Attempt.Step].Retry.SpansDays;
        return !last.Failure.NeedsOperator && !isOutage && Compensates(plan, last.Attempt, last.Failure)
            ? SagaDecisions.Compensate(image, state, plan, ErrorOf(plan, last), inDoubt, DueChange.Keep, now)
            : SagaDecisions.Stuck(image, state, ErrorOf(plan, last), now);
    }

    private static bool IsRetried(SagaPlan plan, FailedAttempt one)
        => one.Failure.IsPending || (one.Failure.Retryable && one.Attempt.Number < SagaDelays.RetryOf(plan, one.Attempt).Attempts);

    /// <summary>
    /// Whether the saga compensates after a failed call. If the pivot fails, the saga compensates only if the pivot was certainly not
    /// executed: its target refused it, or no attempt reached the target. If an undo or a later step fails, the saga never compensates.
    /// </summary>
    private static bool Compensates(SagaPlan plan, SagaAttempt attempt, SagaFailure failure)
        => !attempt.Undo && (attempt.Step < plan.Pivot || (attempt.Step == plan.Pivot && !failure.MayHaveRun && (!failure.Retryable || !attempt.InDoubt)));

    /// <summary>The steps that may have been executed. That includes a step of the group whose reply was ignored because the saga was paused.</summary>
    private static List<int> InDoubt(SagaState state, SagaPlan plan, List<FailedAttempt> failed)
    {
        // SagaLoopMachine has stored the doubts of single items.
        if (failed[0].Attempt.Item is not null) return state.InDoubt ? [failed[0].Attempt.Step] : [];
        var called = failed[0].Attempt.Undo ? [failed[0].Attempt.Step] : SagaPath.Open(state, plan);
        return [.. called.Except(failed.Where(one => !one.MayHaveRun).Select(one => one.Attempt.Step))];
    }

    /// <summary>The state of a saga that has just done or undone a step.</summary>
    public static SagaState Progress(SagaState state, RecordImage<SagaState> image, Moment now) => state with
    {
        Attempts = 0,
        InDoubt = false,
        ItemsInDoubt = null,
        CallSince = now.Utc,
        InProgressSince = null,
        TakeOvers = 0,
        LastError = null,
        RetryAt = null,
        UpdatedAt = now.Utc,
        Version = image.VersionAfter(),
    };

    /// <summary>Stores the result of a step, and moves the cursor to the next one.</summary>
    public static SagaState Move(SagaState state, SagaPlan plan, SagaResult result, int attempt, Moment now) => SagaPath.Advance(
        state.AddHistory(now, "do", "done", result.Step, attempt) with
        {
            Results = state.Results.Add(result),
            Signals = state.Signals.RemoveAll(signal => signal.Step == result.Step),
        },
        plan);

    private static Decision<SagaState, SagaOutcome> Advanced(RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, CommandReply.Done reply, Moment now)
    {
        var result = new SagaResult(plan.Steps[attempt.Step].Name, new JsonText(reply.Body)) { Unchanged = reply.Unchanged };
        var state = Move(SagaSignals.Take(image.State!, plan.Steps[attempt.Step]), plan, result, attempt.Number, now);

        // A step without a result always fits, so an operator can mark this one as done.
        if (reply.Body != "null" && state.CheckSize() is { } full) return SagaMachine.Stop(image, new SagaError(result.Step, SagaErrorCodes.TooLarge, full.Detail), now);
        var next = Progress(state, image, now);
        if (state.Step is null || !SagaPath.AreParallel(plan, attempt.Step, state.Cursor)) return SagaWaits.Arrive(image, next, plan, DueChange.Keep, now);

        // The other steps of the group were called too.
        next = next with
        {
            Attempts = state.Attempts,
            InDoubt = true,
            CallSince = state.CallSince,
            InProgressSince = state.InProgressSince,
        };
        return SagaDecisions.Write(image, next, SagaPath.Next(next, plan), DueChange.Keep);
    }

    /// <summary>Moves on to the next step to undo.</summary>
    internal static Decision<SagaState, SagaOutcome> Undone(RecordImage<SagaState> image, SagaPlan plan, SagaAttempt attempt, Moment now)
    {
        var state = image.State!;
        var next = Progress(state, image, now).AddHistory(now, "undo", "done", plan.Steps[attempt.Step].Name, attempt.Number) with
        {
            Undone = state.Undone + 1,
            Step = state.Undo.ElementAtOrDefault(state.Undone + 1),
        };
        if (next.Step is null) return SagaDecisions.End(image, next, SagaStatus.Compensated, plan);
        if (SagaPath.WasInDoubt(next, SagaPath.StepOf(plan, next.Step))) next = next with { CallSince = state.CallSince };
        return SagaDecisions.Write(image, next, SagaPath.Next(next, plan), DueChange.Keep);
    }

    private static Decision<SagaState, SagaOutcome> Retry(RecordImage<SagaState> image, SagaPlan plan, List<FailedAttempt> failed, double jitter, Moment now)
    {
        var state = image.State!;
        var shown = failed.Find(one => !one.Failure.IsPending) ?? failed[0];
        var attempt = shown.Attempt with { Number = shown.Attempt.Number - (shown.Failure.IsPending ? 1 : 0), InDoubt = InDoubt(state, plan, failed).Count > 0 };
        var delay = failed.Max(one => DelayOf(SagaDelays.RetryOf(plan, one.Attempt), one, now.Utc - state.CallSince, jitter));
        var stored = SagaDelays.IsStored(delay, plan.Steps[attempt.Step]);
        SagaAction action = stored ? SagaAction.None.Instance : new SagaAction.Delay(delay, attempt with { Number = attempt.Number + 1 });
        var isMilestone = attempt.Number == 1 || attempt.Number % StoredAttempts == 0;
        var isNews = state.LastError?.Code != shown.Failure.Code || (isMilestone && !shown.Failure.IsPending);
        var inProgress = NoteInProgress(state.InProgressSince, plan, failed, now);
        if (!stored && !isNews && inProgress == state.InProgressSince) return SagaDecisions.Keep(image, action);
        var next = AddHistory(state, plan, shown with { Attempt = attempt }, shown.MayHaveRun ? "in-doubt" : "failed", now) with
        {
            Step = plan.Steps[attempt.Step].Name,
            Attempts = attempt.Number,
            InDoubt = attempt.InDoubt,
            InProgressSince = inProgress,
            LastError = ErrorOf(plan, shown),
            Driver = stored ? null : state.Driver,
            RetryAt = stored ? now.Utc + delay : null,
        };
        return SagaDecisions.Write(image, next, action, stored ? SagaDecisions.DueAfterDelay(next, now) : DueChange.Keep);
    }

    /// <summary>Adds the steps that are in progress for the first time. Returns the same instance if there are none.</summary>
    private static ImmutableDictionary<string, DateTimeOffset>? NoteInProgress(
        ImmutableDictionary<string, DateTimeOffset>? since, SagaPlan plan, List<FailedAttempt> failed, Moment now)
    {
        foreach (var one in failed.Where(one => one.Failure.Code == SagaErrorCodes.UnderWay))
        {
            var step = plan.Steps[one.Attempt.Step].Name;
            if (since?.ContainsKey(step) is not true) since = (since ?? []).Add(step, now.Utc);
        }

        return since;
    }

    private static TimeSpan DelayOf(SagaRetry retry, FailedAttempt one, TimeSpan waited, double jitter) => one.Failure.IsPending
        ? SagaDelays.WhilePending(retry, waited, one.Failure)
        : SagaDelays.After(retry, one.Attempt.Number, one.Failure, jitter);

    private static SagaError ErrorOf(SagaPlan plan, FailedAttempt one)
        => new(plan.Steps[one.Attempt.Step].Name, one.Failure.Code, one.Failure.Detail) { Item = one.Attempt.Item };

    private static SagaState AddHistory(SagaState state, SagaPlan plan, FailedAttempt one, string outcome, Moment now)
    {
        var (attempt, failure) = one;
        var (op, step) = (attempt.Undo ? "undo" : "do", plan.Steps[attempt.Step].Name);
        return state.AddHistory(now, op, outcome, step, attempt.Number, failure.Code, failure.Detail, item: attempt.Item);
    }

    /// <summary>The outcome changes nothing.</summary>
    internal static Decision<SagaState, SagaOutcome> Ignore(RecordImage<SagaState> image, SagaPlan plan)
        => SagaDecisions.Keep(image, SagaPath.Next(image.State, plan));
}
