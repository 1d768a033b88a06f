using System.Collections.Immutable;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Plans the next attempt: a repeat of the same requests, or a new request after a refusal.</summary>
internal static class SagaRetries
{
    /// <summary>Even if the delays are short, an attempt is in the history if it has a new code, or a multiple of this number.</summary>
    private const int NotedAttempts = 5;

    /// <summary>Sends the failed requests of a round again, after the longest of their delays.</summary>
    public static SagaDecision Repeat(SagaTurn turn, SagaState saga, List<FailedAttempt> round, double jitter)
    {
        var plan = turn.Plan;
        var polled = round.FindAll(failed => failed.Failure.Notifier is null);
        if (polled.Count == 0) return SagaNews.Await(turn, saga, round);

        // A stuck child needs an operator, and the other requests only time.
        var stuckChild = round.Find(failed => failed.Failure is { Code: SagaErrorCodes.ChildStuck, Notifier: not null });
        var shown = polled.Find(failed => !failed.Failure.Kind.IsPending()) ?? stuckChild ?? polled[0];
        var step = plan.Steps[shown.Attempt.Step];
        var noted = SagaRequests.NoteDoubts(saga, plan, round);
        var counted = shown.Attempt with
        {
            Number = shown.Failure.Kind.IsPending() ? shown.Attempt.Number - 1 : shown.Attempt.Number,
            InDoubt = noted.InDoubt,
        };

        var delay = polled.Max(failed => SagaDelays.BeforeRepeat(plan, failed, waited: turn.Now.Utc - saga.CallSince, jitter));
        var isStored = SagaDelays.IsStored(delay, step);
        var wait = new SagaAction.Delay(delay, Then: counted with { Number = counted.Number + 1 });

        var inProgressSince = NoteInProgress(turn, saga.InProgressSince, polled);
        var isNoteworthy = isStored || IsNoteworthy(saga, shown) || inProgressSince != saga.InProgressSince;

        // A driver that stops relies on the row for its doubts.
        var hasOtherDoubts = noted.InDoubt != saga.InDoubt || !SameSteps(noted.StepsWithoutDoubt, saga.StepsWithoutDoubt);
        if (!isNoteworthy && !hasOtherDoubts && counted.Number == saga.Attempts) return SagaDecisions.Keep(turn.Image, wait);

        var outcome = SagaRequests.LeavesDoubt(plan, shown) ? "in-doubt" : "failed";
        if (isNoteworthy) noted = noted.AddFailure(turn.Now, step, shown with { Attempt = counted }, outcome);
        var next = noted with
        {
            Step = step.Name,
            Attempts = counted.Number,
            InProgressSince = inProgressSince,
            LastError = (stuckChild ?? shown).ErrorIn(plan),
            RetryAt = null,
        };
        return isStored ? turn.Sleep(next, until: turn.Now.Utc + delay) : SagaDecisions.Write(turn.Image, next, wait, DueChange.Keep);
    }

    /// <summary>Tries a step again after its refusal, which the saga has counted. So the new id is stored before it is sent.</summary>
    public static SagaDecision SendNewRequest(SagaTurn turn, SagaState saga, FailedAttempt refused, double jitter)
    {
        var step = turn.Plan.Steps[refused.Attempt.Step];
        var delay = SagaDelays.After(step.Retry, saga.RefusalsOf(step.Name).Count, refused.Failure.RetryAfter, jitter);
        var next = saga with
        {
            Attempts = 0,
            InDoubt = false,
            CallSince = turn.Now.Utc,
            InProgressSince = null,
            TakeOvers = 0,
            LastError = refused.ErrorIn(turn.Plan),
        };

        // An action that was meant for the request before must not end a delay of days.
        if (step.Retry.SpansDays) next = turn.NewVersion(next);

        // Only a take-over asks whether the lost time of a restore has sent the new request.
        if (SagaDelays.IsStored(delay, step) || saga.Recovery is not null) return turn.Sleep(next, until: turn.Now.Utc + delay);

        var first = refused.Attempt with { Number = 1, InDoubt = false };
        return SagaDecisions.Write(turn.Image, next, new SagaAction.Delay(delay, first), DueChange.Keep);
    }

    /// <summary>When the delay after a refusal ends that a pause has interrupted; null if the saga was in no such delay.</summary>
    public static DateTimeOffset? EndOfInterruptedDelay(SagaState saga, SagaPlan plan)
    {
        if (!saga.IsAfterRefusal()) return null;

        var step = plan.Steps[saga.Cursor];
        var refusals = saga.RefusalsOf(step.Name).Count;
        if (!step.Retry.RetriedCodes.Contains(saga.LastError!.Code)) return null;
        if (SagaSignals.EndsAttempts(saga, step)) return null;

        // No attempt of the next request has been made, so the call's time is still that of the refusal.
        return saga.CallSince + SagaDelays.After(step.Retry, refusals, atLeast: TimeSpan.Zero, jitter: 0);
    }

    private static bool SameSteps(ImmutableSortedSet<int>? one, ImmutableSortedSet<int>? other) => (one ?? []).SetEquals(other ?? []);

    private static bool IsNoteworthy(SagaState saga, FailedAttempt failed)
    {
        if (saga.LastError?.Code != failed.Failure.Code) return true;
        if (failed.Failure.Kind.IsPending()) return false;
        return failed.Attempt.Number == 1 || failed.Attempt.Number % NotedAttempts == 0;
    }

    /// <summary>Adds the steps that are in progress for the first time. Returns the same instance if there are none.</summary>
    private static ImmutableDictionary<string, DateTimeOffset>? NoteInProgress(
        SagaTurn turn, ImmutableDictionary<string, DateTimeOffset>? since, List<FailedAttempt> round)
    {
        foreach (var failed in round.Where(failed => failed.Failure.Kind == FailureKind.InProgress))
        {
            var step = turn.Plan.Steps[failed.Attempt.Step].Name;
            if (since?.ContainsKey(step) is true) continue;
            since = (since ?? []).Add(step, turn.Now.Utc);
        }

        return since;
    }
}
