using Actors.Storage;
using Microsoft.Extensions.Hosting;

namespace Actors.Cluster;

/// <summary>
/// Lets the first active silo work off the plan of the store. It is no grain and holds no lease, whose record could be in a paused slot.
/// Silos that see different members may both move slots, which is safe.
/// </summary>
internal sealed class SlotMoverService(StoreAdministration store, IClusterMembershipService membership, ILocalSiloDetails local) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => store.Growth.RunAsync(IsMover, stoppingToken);

    private bool IsMover()
    {
        var active = membership.CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active);
        return local.SiloAddress.Equals(active.Min(member => member.SiloAddress));
    }
}
