using System.Diagnostics.CodeAnalysis;
using Actors.Clustering;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Delays a shutdown until load balancers have noticed it. /readyz returns 503 at once, but requests are still accepted for
/// <see cref="Window"/>. Then waiting requests are ended, and the server and the silo or client behind it stop.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The field says why it is not disposed.")]
internal sealed class Drain(
    IOptions<ActorsHttpOptions> http, IOptions<ClusteringOptions> clustering, MappedApi api, IHostApplicationLifetime lifetime, TimeProvider time)
    : LifecycleService
{
    // Never disposed, and it has no timer: a WebApplicationFactory stops its host twice, the second time while the first disposes it.
    private readonly CancellationTokenSource _closing = new();
    private volatile bool _told;

    /// <summary>How long a stopping process still accepts requests. An embedded node has no other silos that could take them.</summary>
    internal TimeSpan Window => !api.HasHealthChecks ? TimeSpan.Zero : TimeSpan.FromSeconds(
        http.Value.DrainSeconds ?? (clustering.Value.Provider == ClusteringProvider.Embedded ? 0 : ActorsHttpOptions.ClusterDrainSeconds));

    /// <summary>Whether the shutdown has begun, by a signal or by the host, which calls <see cref="StoppingAsync"/> first.</summary>
    internal bool IsStopping => _told || lifetime.ApplicationStopping.IsCancellationRequested;

    /// <summary>Whether all services have started. A front end accepts connections earlier, while it waits for its silos.</summary>
    internal bool HasStarted => lifetime.ApplicationStarted.IsCancellationRequested;

    /// <summary>Cancelled when the server is about to close. All waiting requests must end then.</summary>
    internal CancellationToken Closing => _closing.Token;

    /// <summary>Waits until all services have started, for at most <paramref name="limit"/>. Returns whether they have.</summary>
    internal async ValueTask<bool> HasStartedAsync(TimeSpan limit, CancellationToken cancellationToken)
    {
        if (HasStarted) return true;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(lifetime.ApplicationStarted, lifetime.ApplicationStopping, cancellationToken);
        await Task.Delay(limit, time, over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return HasStarted;
    }

    public override async Task StoppingAsync(CancellationToken cancellationToken)
    {
        _told = true;

        // A process that never became ready has no callers to wait for.
        if (lifetime.ApplicationStarted.IsCancellationRequested)
        {
            await Task.Delay(Window, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await _closing.CancelAsync().ConfigureAwait(false);
    }
}
