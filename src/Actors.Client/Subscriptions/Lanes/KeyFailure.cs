namespace Actors.Subscriptions;

/// <summary>The failure of a key's first event. Without <paramref name="RetryAt"/>, the event is a dead letter.</summary>
internal sealed record KeyFailure(Guid EventId, string Error, int Attempts, DateTimeOffset? RetryAt)
{
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60));

    /// <summary>Short, so that delivery resumes soon after an outage.</summary>
    private static readonly Backoff OutageRetries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(10));

    internal bool IsRetriedByOperator { get; init; }

    /// <summary>The retry comes after the events that were read before the failure, so slow failures cannot starve other keys.</summary>
    internal long Sequence { get; init; }

    private int Outages { get; init; }

    /// <summary>Returns the failure after one more attempt.</summary>
    internal static KeyFailure After(KeyFailure? earlier, Guid eventId, DeliveryOutcome.Failed outcome, int attemptsMax, DateTimeOffset now)
    {
        var error = Shorten(outcome.Error);
        var attempts = earlier?.Attempts ?? 0;
        if (outcome.IsOutage)
        {
            var outages = earlier?.Outages ?? 0;
            var delay = outcome.RetryAfter ?? OutageRetries.After(outages + 1);
            return new KeyFailure(eventId, error, attempts, now + delay) { Outages = outages + 1 };
        }

        var isDead = attempts + 1 >= attemptsMax;
        return new KeyFailure(eventId, error, attempts + 1, isDead ? null : now + Retries.After(attempts + 1));
    }

    private static string Shorten(string error)
    {
        // A backlog without an error has not failed.
        if (error.Length == 0) return "The attempt has failed.";

        var kept = error[..Math.Min(error.Length, SubscriptionRules.ErrorLengthMax)];

        // Replaces half a surrogate pair, which the store would not return as it was.
        return string.Concat(kept.EnumerateRunes());
    }
}
