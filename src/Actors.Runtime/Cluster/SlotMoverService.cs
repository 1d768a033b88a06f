using Actors.Storage;
using Microsoft.Extensions.Hosting;

namespace Actors.Cluster;

/// <summary>
/// Lets the first active silo work off the plan of the store. It is no grain and holds no lease, whose record could be in a paused slot.
/// Silos that see different members may both move slots, which is safe.
/// </summary>
internal sealed class SlotMoverService(IStoreAdministration store, IClusterMembershipService membership, ILocalSiloDetails local) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await store.Growth.RunAsync(IsMover, stoppingToken).ConfigureAwait(false);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The silo stops. Another one, or the next start, continues.
        }
    }

    private bool IsMover()
    {
        var active = membership.CurrentSnapshot.Members.Values.Where(member => member.Status == SiloStatus.Active);
        return local.SiloAddress.Equals(active.Min(member => member.SiloAddress));
    }
}
