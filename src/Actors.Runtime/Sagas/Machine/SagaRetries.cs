using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Plans the next attempt: a repeat of the same requests, or a new request after a refusal.</summary>
internal static class SagaRetries
{
    /// <summary>Even if the delays are short, an attempt is in the history if it has a new code, or a multiple of this number.</summary>
    private const int NotedAttempts = 5;

    /// <summary>Sends the failed requests of a round again, after the longest of their delays.</summary>
    public static SagaDecision Repeat(DecisionContext context, SagaState saga, List<FailedAttempt> round, double jitter)
    {
        var plan = context.Plan;
        var polled = round.FindAll(failed => failed.Failure.Notifier is null);
        if (polled.Count == 0) return SagaNews.Await(context, saga, round);

        // The saga shows one failure. A stuck child needs an operator, so it comes before requests that only need time.
        var stuckChild = round.Find(failed => failed.Failure is { Code: SagaErrorCodes.ChildStuck, Notifier: not null });
        var shown = polled.Find(failed => !failed.Failure.Kind.IsPending()) ?? stuckChild ?? polled[0];
        var step = plan.Steps[shown.Attempt.Step];
        var noted = SagaRequests.NoteFailures(saga, plan, round);
        var counted = shown.Failure.Kind.IsPending() ? shown.Attempt with { Number = shown.Attempt.Number - 1 } : shown.Attempt;

        var delay = polled.Max(failed => SagaDelays.BeforeRepeat(plan, failed, waited: context.Now.Utc - saga.CallSince, jitter));
        var isStored = SagaDelays.IsStored(delay, step);
        var wait = new SagaAction.Delay(delay);

        var inProgressSince = NoteInProgress(context, saga.InProgressSince, polled);
        var isNoteworthy = isStored || IsNoteworthy(saga, shown) || inProgressSince != saga.InProgressSince;

        // A change of the doubts is always written, because the driver forgets what was in flight after this decision.
        var hasOtherDoubts = !SagaRequests.HaveSameDoubts(saga, noted, plan);
        if (!isNoteworthy && !hasOtherDoubts && counted.Number == saga.Attempts) return SagaDecisions.Keep(context.Image, wait);

        var outcome = SagaRequests.LeavesDoubt(plan, shown) ? "in-doubt" : "failed";
        if (isNoteworthy) noted = noted.AddFailure(context.Now, step, shown with { Attempt = counted }, outcome);
        var next = noted with
        {
            Step = step.Name,
            Attempts = counted.Number,
            InProgressSince = inProgressSince,
            LastError = (stuckChild ?? shown).ErrorIn(plan),
            RetryAt = null,
        };

        if (isStored) return context.Sleep(next, until: context.Now.Utc + delay);
        return SagaDecisions.Write(context.Image, next, wait, DueChange.Keep);
    }

    /// <summary>Plans a new request after a refusal that the saga has counted. That count is in the id, so it is stored first.</summary>
    public static SagaDecision SendNewRequest(DecisionContext context, SagaState saga, FailedAttempt refused, double jitter)
    {
        var step = context.Plan.Steps[refused.Attempt.Step];
        var delay = RetryPolicy.DelayAfter(step.Retry, saga.RefusalsOf(step.Name).Count, refused.Failure.RetryAfter, jitter);
        var next = saga with
        {
            Attempts = 0,
            Round = Round.NotSent,
            CallSince = context.Now.Utc,
            InProgressSince = null,
            TakeOvers = 0,
            LastError = refused.ErrorIn(context.Plan),
        };

        // A new version refuses an operator's retry that was meant for the previous request, and would end a delay of days.
        if (step.Retry.SpansDays) next = context.NewVersion(next);

        // A restored saga always sleeps. Only the take-over after it checks whether the new request was sent in the lost time.
        if (SagaDelays.IsStored(delay, step) || saga.Recovery is not null) return context.Sleep(next, until: context.Now.Utc + delay);

        return SagaDecisions.Write(context.Image, next, new SagaAction.Delay(delay), DueChange.Keep);
    }

    /// <summary>Returns the end of the delay that a paused saga was in after a refusal; null if it was in no such delay.</summary>
    public static DateTimeOffset? EndOfInterruptedDelay(SagaState saga, SagaPlan plan)
    {
        if (!saga.IsAfterRefusal()) return null;

        var step = plan.Steps[saga.Cursor];
        var refusals = saga.RefusalsOf(step.Name).Count;
        if (!step.Retry.RetriedCodes.Contains(saga.LastError!.Code)) return null;
        if (SagaSignals.EndsAttempts(saga, step)) return null;

        // The next request has had no attempt, so CallSince is still the time of the refusal.
        return saga.CallSince + RetryPolicy.DelayAfter(step.Retry, refusals, atLeast: TimeSpan.Zero, jitter: 0);
    }

    private static bool IsNoteworthy(SagaState saga, FailedAttempt failed)
    {
        if (saga.LastError?.Code != failed.Failure.Code) return true;
        if (failed.Failure.Kind.IsPending()) return false;
        return failed.Attempt.Number == 1 || failed.Attempt.Number % NotedAttempts == 0;
    }

    /// <summary>Adds the steps that are in progress for the first time. Returns the same instance if there are none.</summary>
    private static ImmutableDictionary<string, DateTimeOffset>? NoteInProgress(
        DecisionContext context, ImmutableDictionary<string, DateTimeOffset>? since, List<FailedAttempt> round)
    {
        foreach (var failed in round.Where(failed => failed.Failure.Kind == FailureKind.InProgress))
        {
            var step = context.Plan.Steps[failed.Attempt.Step].Name;
            if (since?.ContainsKey(step) is true) continue;
            since = (since ?? []).Add(step, context.Now.Utc);
        }

        return since;
    }
}
