using System.Threading.RateLimiting;

namespace Actors.RateLimits;

/// <summary>
/// Keeps ASP.NET Core's middleware from counting a request twice in the application's global limiter. The middleware calls
/// <c>AttemptAcquire</c> of that limiter and then of the policy. If one fails, as ours must, it disposes the first lease and calls
/// <c>AcquireAsync</c> of both, all on one thread. A window or a bucket never gets the first permit back. A request that meets no limiter
/// of ours is passed through unchanged: the second pass would drop it if its caller has left.
/// </summary>
/// <param name="inner">The application's limiter.</param>
/// <param name="disposeAtEnd">Has something disposed when a request ends.</param>
internal sealed class CountOnceLimiter<TRequest>(PartitionedRateLimiter<TRequest> inner, Action<TRequest, IDisposable> disposeAtEnd)
    : PartitionedRateLimiter<TRequest>
{
    [ThreadStatic]
    private static FirstLease? _latest;

    // The first request finds out whether a limiter of .NET contains ours. One of the application's own could count that question.
    private volatile bool _mayProbe = inner.GetType().Assembly == typeof(RateLimiter).Assembly;
    private volatile bool _containsOurs;

    public override RateLimiterStatistics? GetStatistics(TRequest resource) => inner.GetStatistics(resource);

    protected override RateLimitLease AttemptAcquireCore(TRequest resource, int permitCount)
    {
        // A request that is executed again must not wait for a permit that was kept for it.
        TakeKept(resource)?.Dispose();

        // A chain with ours loses the permits of its earlier limiters, so it skips the first pass. Asking for no permit reveals one.
        if (_containsOurs || _mayProbe)
        {
            using var probe = Attempt(resource, permitCount: 0, out var hasMetOurs);
            _mayProbe = false;
            if (hasMetOurs) return ClusterRateLimiter.NotAsked;
        }

        var lease = Attempt(resource, permitCount, out _);
        return lease.IsAcquired ? _latest = new FirstLease(this, resource, lease) : lease;
    }

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(TRequest resource, int permitCount, CancellationToken cancellationToken)
        => TakeKept(resource) is { } kept ? ValueTask.FromResult(kept) : inner.AcquireAsync(resource, permitCount, cancellationToken);

    protected override void Dispose(bool disposing)
    {
        if (disposing) inner.Dispose();
        base.Dispose(disposing);
    }

    protected override async ValueTask DisposeAsyncCore()
    {
        await inner.DisposeAsync().ConfigureAwait(false);
        await base.DisposeAsyncCore().ConfigureAwait(false);
    }

    private RateLimitLease? TakeKept(TRequest request)
    {
        var kept = _latest?.Take(this, request);
        _latest = null;
        return kept;
    }

    private RateLimitLease Attempt(TRequest request, int permitCount, out bool hasMetOurs)
    {
        var before = ClusterRateLimiter.AttemptsOnThread;
        var lease = inner.AttemptAcquire(request, permitCount);
        hasMetOurs = ClusterRateLimiter.AttemptsOnThread != before;
        if (hasMetOurs) _containsOurs = true;
        return lease;
    }

    private void DisposeAtEnd(TRequest request, IDisposable lease) => disposeAtEnd(request, lease);

    /// <summary>A lease of the first pass. If a limiter of ours has ended that pass, it outlives its disposal, for the second.</summary>
    private sealed class FirstLease(CountOnceLimiter<TRequest> owner, TRequest request, RateLimitLease lease) : RateLimitLease
    {
        private readonly int _attemptsBefore = ClusterRateLimiter.AttemptsOnThread;
        private bool _isGone;
        private bool _isKept;

        public override bool IsAcquired => true;

        public override IEnumerable<string> MetadataNames => lease.MetadataNames;

        public override bool TryGetMetadata(string metadataName, out object? metadata) => lease.TryGetMetadata(metadataName, out metadata);

        internal RateLimitLease? Take(CountOnceLimiter<TRequest> taker, TRequest forRequest)
            => _isKept && taker == owner && ReferenceEquals(forRequest, request) ? TakeOnce() : null;

        protected override void Dispose(bool disposing)
        {
            if (!_isKept && _latest == this && ClusterRateLimiter.AttemptsOnThread != _attemptsBefore)
            {
                // The second pass of an aborted request does not reach a limiter.
                _isKept = true;
                owner.DisposeAtEnd(request, this);
            }
            else
            {
                TakeOnce()?.Dispose();
            }

            base.Dispose(disposing);
        }

        private RateLimitLease? TakeOnce() => Interlocked.Exchange(ref _isGone, true) ? null : lease;
    }
}
