namespace Actors.Sagas;

/// <summary>How long a saga waits between two attempts, and whether it waits in memory.</summary>
internal static class SagaDelays
{
    /// <summary>The shortest delay that is stored. It belongs to no activation: a sweeper finds the saga when the delay ends.</summary>
    internal static readonly TimeSpan StoredMin = TimeSpan.FromSeconds(5);

    /// <summary>A signal can only end a delay that is stored, because only then does the record say that no call is in progress.</summary>
    internal static bool IsStored(TimeSpan delay, SagaPlanStep step) => delay >= StoredMin || step.Until is not null;

    /// <summary>The retry that repeats a request.</summary>
    internal static SagaRetry RetryOf(SagaPlan plan, SagaAttempt attempt)
    {
        var step = plan.Steps[attempt.Step];
        if (attempt.Undo) return step.UndoRetry;
        return step.Retry.SpansDays ? SagaRetry.Patient : step.Retry;
    }

    /// <summary>The delay after a number of failures. One above an hour is a promise to somebody, so it has no jitter.</summary>
    internal static TimeSpan After(SagaRetry retry, int failures, SagaFailure last, double jitter)
    {
        var backoff = new Backoff(retry.Delay, retry.DelayMax, retry.DelayFactor);
        return AtLeast(backoff.After(failures, backoff.After(failures) > SagaRules.DurationMax ? 0 : jitter), last);
    }

    /// <summary>The longer a target works on the command, the less often it is asked. This needs no count of the attempts.</summary>
    internal static TimeSpan WhilePending(SagaRetry retry, TimeSpan waited, SagaFailure last)
    {
        var ticks = Math.Clamp(waited.Ticks, retry.Delay.Ticks, retry.DelayMax.Ticks);
        return AtLeast(TimeSpan.FromTicks(Math.Min(ticks, SagaRules.DurationMax.Ticks)), last);
    }

    private static TimeSpan AtLeast(TimeSpan delay, SagaFailure last) => delay > last.RetryAfter ? delay : last.RetryAfter;
}
