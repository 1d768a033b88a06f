using System.Threading.RateLimiting;

namespace Actors.RateLimits;

/// <summary>One bucket behind .NET's interface. It holds no permits, so it works after a partitioned limiter has disposed it.</summary>
internal sealed class ClusterRateLimiter(RateLimitClient client, RateLimit limit, string key, TimeProvider time) : RateLimiter
{
    internal static readonly RateLimitLease NotAsked = new Lease(
        isAcquired: false, reason: "A cluster-wide rate limit needs AcquireAsync.");

    private static readonly Lease Acquired = new(isAcquired: true);

    [ThreadStatic]
    private static int _attemptsOnThread;

    private long _lastUsed = time.GetTimestamp();

    /// <summary>Changes with each call of <c>AttemptAcquire</c>, so a caller further up can tell that one of ours was asked.</summary>
    internal static int AttemptsOnThread => _attemptsOnThread;

    /// <summary>Whether a partitioned limiter may drop this object at its next sweep, so that many keys do not fill the process.</summary>
    internal bool IsWholePartition { get; init; }

    /// <summary>
    /// Like a token bucket of .NET, it is idle once it has refilled. A chain that looks idle is dropped with all its limiters, and the
    /// application's own would start again with all permits.
    /// </summary>
    public override TimeSpan? IdleDuration
    {
        get
        {
            if (IsWholePartition) return TimeSpan.MaxValue;
            var idle = time.GetElapsedTime(Volatile.Read(ref _lastUsed)) - limit.Period;
            return idle < TimeSpan.Zero ? null : idle;
        }
    }

    public override RateLimiterStatistics? GetStatistics() => null;

    /// <summary>ASP.NET Core's middleware calls this first, and <c>AcquireAsync</c> if it fails. So a request is counted once.</summary>
    protected override RateLimitLease AttemptAcquireCore(int permitCount)
    {
        _attemptsOnThread++;
        return NotAsked;
    }

    protected override async ValueTask<RateLimitLease> AcquireAsyncCore(int permitCount, CancellationToken cancellationToken)
    {
        Volatile.Write(ref _lastUsed, time.GetTimestamp());
        var decision = await client.AcquireAsync(limit, key, permitCount, cancellationToken).ConfigureAwait(false);
        if (decision.IsAllowed) return Acquired;

        // Retry-After has whole seconds, and handlers cut off the rest. That would ask callers to come back too early.
        var retryAfter = TimeSpan.FromSeconds(Math.Ceiling(decision.RetryAfter.TotalSeconds));
        return new Lease(isAcquired: false, retryAfter, decision.Failure?.Detail);
    }

    private sealed class Lease(bool isAcquired, TimeSpan? retryAfter = null, string? reason = null) : RateLimitLease
    {
        public override bool IsAcquired => isAcquired;

        public override IEnumerable<string> MetadataNames
            => new[] { MetadataName.RetryAfter.Name, MetadataName.ReasonPhrase.Name }.Where(name => TryGetMetadata(name, out _));

        public override bool TryGetMetadata(string metadataName, out object? metadata)
        {
            metadata = null;
            if (metadataName == MetadataName.RetryAfter.Name) metadata = retryAfter;
            if (metadataName == MetadataName.ReasonPhrase.Name) metadata = reason;
            return metadata is not null;
        }
    }
}
