using Actors.Sagas;

namespace Actors.Attempts;

/// <summary>Says how long a step or a job waits before its next attempt.</summary>
internal static class RetryPolicy
{
    /// <summary>Returns the delay after a number of failures. One above an hour is a promise to somebody, so it has no jitter.</summary>
    /// <param name="retry">The retries.</param>
    /// <param name="failures">How many attempts have failed.</param>
    /// <param name="atLeast">The delay that the target has asked for.</param>
    /// <param name="jitter">A random number from 0 to 1, which shortens the delay by up to a half.</param>
    internal static TimeSpan DelayAfter(SagaRetry retry, int failures, TimeSpan atLeast, double jitter)
    {
        var delay = retry.Delays is { } listed ? listed[Math.Clamp(failures, 1, listed.Length) - 1] : Grow(retry, failures, jitter);
        return delay > atLeast ? delay : atLeast;
    }

    private static TimeSpan Grow(SagaRetry retry, int failures, double jitter)
    {
        var backoff = new Backoff(retry.Delay, retry.DelayMax, retry.DelayFactor);
        var isLong = backoff.After(failures) > SagaRules.DurationMax;
        return backoff.After(failures, isLong ? 0 : jitter);
    }
}
