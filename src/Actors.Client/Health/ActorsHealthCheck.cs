using Actors.Calls;
using Actors.Cluster;
using Actors.Records;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static System.FormattableString;

namespace Actors.Health;

/// <summary>Healthy if a silo and its store respond in time.</summary>
internal sealed class ActorsHealthCheck(GrainCalls calls, TimeSpan timeout) : IHealthCheck
{
    // A client sends all calls for one grain through one silo, which may be frozen. So each attempt asks another grain.
    private const int Grains = 64;

    private static uint _attempts;

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(timeout);
        try
        {
            var cluster = await calls.ReadAsync(DescribeAsync, deadline.Token).ConfigureAwait(false);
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

    private Task<ClusterDescription> DescribeAsync(CancellationToken cancellationToken)
    {
        var key = Invariant($"{Interlocked.Increment(ref _attempts) % Grains}");
        return calls.Grain<IClusterGrain>(GrainTypes.Cluster, key).DescribeAsync(cancellationToken);
    }
}
