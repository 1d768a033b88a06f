namespace Actors.Subscriptions;

/// <summary>
/// Thrown by a subscriber when it could not handle an event because a system that it needs is unavailable. The event is retried until the outage is
/// over: the attempt does not count towards <see cref="SubscriberOptions.Attempts"/>.
/// </summary>
public sealed class OutageException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="message">What is unavailable. It is shown with the failed event.</param>
    /// <param name="retryAfter">How long to wait before the next attempt, up to 1 day. Default: null, 1 s growing to 10 s.</param>
    /// <param name="inner">The cause.</param>
    public OutageException(string message, TimeSpan? retryAfter = null, Exception? inner = null)
        : base(message, inner)
    {
        if (retryAfter is { } delay) RetryAfter = TimeSpan.FromTicks(Math.Clamp(delay.Ticks, 0, TimeSpan.TicksPerDay));
    }

    /// <summary>How long to wait before the next attempt. Null: 1 s at first, doubling up to 10 s.</summary>
    public TimeSpan? RetryAfter { get; }
}
