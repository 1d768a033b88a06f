using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Cluster;

/// <summary>
/// Lets a silo miss only a few heartbeats once all silos write them as often as this one. Until then, rarer ones must count as regular.
/// See "The defaults of both hostings" in Actors.Clustering/README.md.
/// </summary>
/// <param name="options">Orleans reads the limit each time, from this instance.</param>
/// <param name="monitor">Its probes read it from this one.</param>
/// <param name="others">Knows what the other silos have said about themselves.</param>
/// <param name="logger">Gets failures.</param>
internal sealed class HeartbeatAllowance(
    IOptions<ClusterMembershipOptions> options,
    IOptionsMonitor<ClusterMembershipOptions> monitor,
    OtherSilos others,
    ILogger<HeartbeatAllowance> logger)
    : PeriodicService("find out how often the other silos write heartbeats", TimeProvider.System, logger)
{
    private const string HeartbeatItem = "actors.heartbeat-period";

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Adds the period of this silo's heartbeats to its metadata.</summary>
    internal static void AddOwnItem(Dictionary<string, string> items, IServiceProvider services)
        => items[HeartbeatItem] = $"{services.ReadUnvalidated<ClusterMembershipOptions>().IAmAliveTablePublishTimeout}";

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var isOurs = options.Value.NumMissedTableIAmAliveLimit == FailoverExtensions.MissedHeartbeatsBesideOthers;
        return isOurs ? RepeatAsync(AdjustAsync, Period, stoppingToken) : Task.CompletedTask;
    }

    private Task AdjustAsync(CancellationToken stopping)
    {
        var areAlike = others.AllHaveItem(HeartbeatItem, $"{options.Value.IAmAliveTablePublishTimeout}");
        var limit = areAlike ? FailoverExtensions.MissedHeartbeats : FailoverExtensions.MissedHeartbeatsBesideOthers;
        options.Value.NumMissedTableIAmAliveLimit = limit;
        monitor.CurrentValue.NumMissedTableIAmAliveLimit = limit;
        return Task.CompletedTask;
    }
}
