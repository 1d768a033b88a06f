using Actors.Calls;
using Actors.Cluster;
using Actors.Records;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static System.FormattableString;

namespace Actors.Health;

/// <summary>Healthy if a silo and its store respond in time.</summary>
internal sealed class ActorsHealthCheck(GrainCalls calls, TimeSpan timeout) : IHealthCheck
{
    // A call for a grain depends on one silo as its gateway, and on another for its directory entry. Either may be frozen, so a retry
    // asks several other grains.
    private const int Grains = 64;
    private const int GrainsPerRetry = 16;

    private static uint _lastGrain;

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        // A publisher checks in the background, and its call would start the silo beside the application's migration.
        if (calls.Lifetime() is { IsRunning: false })
        {
            return new HealthCheckResult(context.Registration.FailureStatus, "Actors has not started yet, or has stopped.");
        }

        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        try
        {
            var attempts = 0;
            var asking = calls.ReadAsync(attempt => attempts++ == 0 ? AskAsync(0, attempt) : AskSeveralAsync(attempt), deadline.Token);
            var cluster = await asking.ConfigureAwait(false);
            var data = new Dictionary<string, object> { ["activeSilos"] = cluster.Silos.Count(silo => silo.Status == "active") };
            return HealthCheckResult.Healthy("A silo of Actors and its store respond.", data);
        }
        catch (ActorsException exception)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, "No silo with a working store responded.", exception);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            var description = Invariant($"No silo with a working store responded within {timeout.TotalSeconds} s.");
            return new HealthCheckResult(context.Registration.FailureStatus, description);
        }
    }

    private Task<ClusterDescription> AskAsync(uint grain, CancellationToken cancellationToken)
        => calls.Grain<IClusterGrain>(GrainTypes.Cluster, Invariant($"{grain}")).DescribeAsync(cancellationToken);

    /// <summary>Returns the first answer, or throws what one of the calls has thrown if all fail.</summary>
    private async Task<ClusterDescription> AskSeveralAsync(CancellationToken cancellationToken)
    {
        var asked = Enumerable.Range(0, GrainsPerRetry)
            .Select(_ => AskAsync(Interlocked.Increment(ref _lastGrain) % Grains, cancellationToken))
            .ToList();
        await foreach (var call in Task.WhenEach(asked).ConfigureAwait(false))
        {
            if (call.IsCompletedSuccessfully) return await call.ConfigureAwait(false);
        }

        return (await Task.WhenAll(asked).ConfigureAwait(false))[0];
    }
}
