using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Placement;

/// <summary>
/// Checks whether this silo has more than its share of the cluster's grains. Clients keep using the gateways that they know, so a
/// restarted silo receives few new grains unless the others leave some to it. The share is checked every few seconds; in between,
/// grains follow the clients' gateways and are never all sent to the emptiest silo.
/// </summary>
internal sealed class GrainShare(
    IGrainFactory grains, IClusterMembershipService membership, ILocalSiloDetails local, TimeProvider time, ILogger<GrainShare> logger)
    : PeriodicService("count the grains of all silos", time, logger)
{
    /// <summary>
    /// A silo is over its share if it has 10 % and 50 grains more than the average. The constant part covers small numbers.
    /// </summary>
    private const double Most = 1.1;
    private const int MostMore = 50;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private volatile bool _over;

    internal bool IsOver => _over;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => RepeatAsync(LookAsync, Period, stoppingToken, waitsFirst: true);

    // A silo does not respond, probably because it was just lost. The last result is still good enough.
    protected override LogLevel FailureLevel => LogLevel.Debug;

    private async Task LookAsync(CancellationToken stopping)
    {
        var others = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && member.SiloAddress != local.SiloAddress)
            .Select(member => member.SiloAddress);
        var silos = await grains.GetGrain<IManagementGrain>(0).GetRuntimeStatistics([local.SiloAddress, .. others], stopping).ConfigureAwait(false);
        _over = silos[0].ActivationCount > (silos.Average(silo => silo.ActivationCount) * Most) + MostMore;
    }
}
