using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Clustering;

/// <summary>Logs the values that decide a failover, because some are the application's and some are ours.</summary>
internal sealed partial class FailoverLine(
    IOptions<ClusterMembershipOptions> membership,
    IOptions<SiloMessagingOptions> messaging,
    IOptions<FailoverOptions> failover,
    IServiceProvider services,
    ILogger<FailoverLine> logger) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (FailoverExtensions.IsLocalhost(services)) return Task.CompletedTask;
        var probes = membership.Value;
        LogValues(
            probes.MinProbeTimeout.TotalSeconds,
            probes.MaxProbeTimeout.TotalSeconds,
            probes.NumMissedProbesLimit,
            failover.Value.SlowSiloTimeout.TotalSeconds,
            probes.TableRefreshTimeout.TotalSeconds,
            probes.IAmAliveTablePublishTimeout.TotalSeconds,
            messaging.Value.ResponseTimeout.TotalSeconds,
            messaging.Value.SystemResponseTimeout.TotalSeconds);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Failover: a probe times out after {MinProbeTimeout} to {MaxProbeTimeout} s, and {NumMissedProbesLimit} misses start a "
            + "vote. A slow silo gets {SlowSiloTimeout} s more. The membership table is read every {TableRefreshTimeout} s, and gets a "
            + "heartbeat every {IAmAliveTablePublishTimeout} s. The response timeout is {ResponseTimeout} s, and for system calls "
            + "{SystemResponseTimeout} s.")]
    private partial void LogValues(
        double minProbeTimeout,
        double maxProbeTimeout,
        int numMissedProbesLimit,
        double slowSiloTimeout,
        double tableRefreshTimeout,
        double iAmAliveTablePublishTimeout,
        double responseTimeout,
        double systemResponseTimeout);
}
