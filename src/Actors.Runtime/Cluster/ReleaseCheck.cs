using Actors.Hosting;

namespace Actors.Cluster;

/// <summary>Refuses to join silos of an earlier release, whichever store they have. See README.md in this folder.</summary>
internal sealed class ReleaseCheck(OtherSilos others) : ILifecycleParticipant<ISiloLifecycle>
{
    internal static Version Own { get; } = SiloMetadataItems.ReleaseOf(SiloMetadataItems.Create())!;

    // Orleans has just reached all active silos, and none places a grain here yet.
    public void Participate(ISiloLifecycle lifecycle)
        => lifecycle.Subscribe(nameof(ReleaseCheck), ServiceLifecycleStage.ValidateInitialConnectivity + 1, CheckAsync);

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        var silos = await others.WaitForReleasesAsync(cancellationToken);
        var earlier = silos.Where(silo => silo.Release < Own).OrderBy(silo => silo.Address).ToList();
        if (earlier.Count == 0) return;

        var names = string.Join(", ", earlier.Select(silo => $"{silo.Address.Endpoint} (release {silo.Release})"));
        throw new ActorsSetupException(
            $"Release {Own} cannot join these silos: {names}. "
            + "Stop all silos, front ends and .NET clients of the earlier release, then start this one.")
        { IsTransient = true };
    }
}
