using Actors.Attempts;

namespace Actors.Sagas;

/// <summary>Whether a saga makes another attempt, how long it waits before it, and whether it waits in memory.</summary>
internal static class SagaDelays
{
    /// <summary>The shortest delay that is stored. It belongs to no activation: a sweeper finds the saga when the delay ends.</summary>
    internal static readonly TimeSpan StoredMin = TimeSpan.FromSeconds(5);

    /// <summary>A signal can only end a delay that is stored, because only then does the record say that no call is in progress.</summary>
    internal static bool IsStored(TimeSpan delay, SagaPlanStep step) => delay >= StoredMin || step.Until is not null;

    /// <summary>The retry that repeats a request after a failure.</summary>
    internal static SagaRetry RetryOf(SagaPlan plan, FailedAttempt failed)
    {
        var step = plan.Steps[failed.Attempt.Step];
        var retry = failed.Attempt.Undo ? step.UndoRetry : step.Retry;
        if (!failed.Attempt.Undo && retry.SpansDays) return DefaultRetries.Outage;
        if (retry.DeclaresAttempts) return retry;

        var isForOtherFailures = !retry.RetriedCodes.IsEmpty && !retry.RetriedCodes.Contains(failed.Failure.Code);
        return isForOtherFailures ? DefaultRetries.Outage : retry;
    }

    /// <summary>
    /// Whether a request may be sent again. If the definition declares no attempts, those of a retried refusal count from the last failure
    /// of another kind. Otherwise an outage would use them up.
    /// </summary>
    internal static bool HasAttemptsLeft(SagaState saga, SagaPlan plan, FailedAttempt failed)
    {
        var retry = RetryOf(plan, failed);
        var countsRefusals = !retry.DeclaresAttempts && retry.RetriedCodes.Contains(failed.Failure.Code);
        if (!countsRefusals) return failed.Attempt.Number < retry.Attempts;

        // The history has each attempt whose code differs from the one before. A signal that arrives between two does not part them.
        var calls = Enumerable.Reverse(saga.History).Where(entry => entry.Op != "signal");
        var refusals = calls.TakeWhile(entry => entry.Code is { } code && retry.RetriedCodes.Contains(code));
        var first = refusals.LastOrDefault()?.Attempt ?? failed.Attempt.Number;
        return failed.Attempt.Number - first + 1 < retry.Attempts;
    }

    /// <summary>The delay before the same request is sent again.</summary>
    /// <param name="plan">The saga's plan.</param>
    /// <param name="failed">The last attempt.</param>
    /// <param name="waited">The time since the first attempt.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens the delay by up to a half.</param>
    internal static TimeSpan BeforeRepeat(SagaPlan plan, FailedAttempt failed, TimeSpan waited, double jitter)
    {
        // With the delays of its retry, which can be hours, the request would leave its rate limit unused.
        if (failed.Failure.WaitsForPermit) return failed.Failure.RetryAfter;

        var retry = RetryOf(plan, failed);
        var (number, atLeast) = (failed.Attempt.Number, failed.Failure.RetryAfter);
        if (!failed.Failure.Kind.IsPending()) return RetryPolicy.DelayAfter(retry, number, atLeast, jitter);

        // A target that works on the request has no outage, so it is asked more often.
        return WhilePending(ReferenceEquals(retry, DefaultRetries.Outage) ? SagaRetry.Patient : retry, waited, atLeast);
    }

    /// <summary>The longer a target works on the command, the less often it is asked. This needs no count of the attempts.</summary>
    private static TimeSpan WhilePending(SagaRetry retry, TimeSpan waited, TimeSpan atLeast)
    {
        var ticks = Math.Clamp(waited.Ticks, retry.Delay.Ticks, retry.DelayMax.Ticks);
        return Longer(TimeSpan.FromTicks(Math.Min(ticks, SagaRules.DurationMax.Ticks)), atLeast);
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
