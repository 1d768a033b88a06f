using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Cluster;

/// <summary>
/// Lets a silo miss only a few heartbeats once all silos have Actors. Until then, the rarer heartbeats of the others must count as regular.
/// See "The defaults of both hostings" in Actors.Clustering/README.md.
/// </summary>
/// <param name="options">Orleans reads the limit each time, from this instance.</param>
/// <param name="monitor">Its probes read it from this one.</param>
/// <param name="others">Knows who has Actors.</param>
/// <param name="logger">Gets failures.</param>
internal sealed class HeartbeatAllowance(
    IOptions<ClusterMembershipOptions> options,
    IOptionsMonitor<ClusterMembershipOptions> monitor,
    OtherSilos others,
    ILogger<HeartbeatAllowance> logger)
    : PeriodicService("find out which silos have Actors", TimeProvider.System, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var isOurs = options.Value.NumMissedTableIAmAliveLimit == FailoverExtensions.MissedHeartbeatsBesideOthers;
        return isOurs ? RepeatAsync(AdjustAsync, Period, stoppingToken) : Task.CompletedTask;
    }

    private Task AdjustAsync(CancellationToken stopping)
    {
        var limit = others.AllHaveActors() ? FailoverExtensions.MissedHeartbeats : FailoverExtensions.MissedHeartbeatsBesideOthers;
        options.Value.NumMissedTableIAmAliveLimit = limit;
        monitor.CurrentValue.NumMissedTableIAmAliveLimit = limit;
        return Task.CompletedTask;
    }
}
