namespace Actors.RateLimits;

/// <summary>Whether a request may go on.</summary>
[GenerateSerializer, Immutable, Alias("Actors.RateLimits.RateLimitDecision")]
public sealed record RateLimitDecision
{
    /// <summary>Whether the request may go on.</summary>
    [Id(0)]
    public bool IsAllowed { get; init; }

    /// <summary>The permits that the key has left; 0 if the cluster did not decide.</summary>
    [Id(1)]
    public int Remaining { get; init; }

    /// <summary>For a refusal, the time until the key has the permits, unless others take them first. Otherwise zero.</summary>
    [Id(2)]
    public TimeSpan RetryAfter { get; init; }

    /// <summary>
    /// Why the cluster did not decide, or null if it did. <see cref="IsAllowed"/> is then <see cref="RateLimit.AllowWhenUnavailable"/>,
    /// or false if too many requests of this process are waiting.
    /// </summary>
    [Id(3)]
    public Refusal? Failure { get; init; }
}
