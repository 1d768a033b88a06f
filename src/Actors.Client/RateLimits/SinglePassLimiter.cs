using System.Threading.RateLimiting;

namespace Actors.RateLimits;

/// <summary>
/// Makes ASP.NET Core's middleware ask each limiter once. It calls <c>AttemptAcquire</c> of the global limiter and then of the policy,
/// and if one fails, as ours must, <c>AcquireAsync</c> of both. A window or bucket never gets the first permit back. So this global
/// limiter fails the first pass before any permit is taken.
/// </summary>
internal sealed class SinglePassLimiter<TResource>(PartitionedRateLimiter<TResource> inner) : PartitionedRateLimiter<TResource>
{
    public override RateLimiterStatistics? GetStatistics(TResource resource) => inner.GetStatistics(resource);

    protected override RateLimitLease AttemptAcquireCore(TResource resource, int permitCount) => ClusterRateLimiter.NotAsked;

    protected override ValueTask<RateLimitLease> AcquireAsyncCore(TResource resource, int permitCount, CancellationToken cancellationToken)
        => inner.AcquireAsync(resource, permitCount, cancellationToken);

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
}
