namespace Actors.RateLimits;

/// <summary>What clients, the HTTP API and silos agree on.</summary>
internal static class RateLimitRules
{
    internal const string GrainType = "rate-limit";

    /// <summary>Never change it: clients with different numbers would give a key two buckets.</summary>
    internal const int Shards = 8;

    internal const int LimitMax = 1_000_000;

    internal static readonly TimeSpan PeriodMin = TimeSpan.FromMilliseconds(100);
    internal static readonly TimeSpan PeriodMax = TimeSpan.FromDays(1);
}
