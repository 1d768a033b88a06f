using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

/// <summary>
/// Lists the other silos that run Actors, with their releases. Orleans fetches a silo's metadata from that silo, and not from the
/// membership table. So a silo that was killed before this one started is never listed, even if the table still calls it active.
/// </summary>
internal sealed class OtherSilos(IServiceProvider services, ILocalSiloDetails local)
{
    private static readonly TimeSpan MetadataWaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the silos whose metadata has arrived, and that are not known to be dead.</summary>
    private List<SiloRelease> ListReleases()
    {
        List<SiloRelease> silos = [];
        foreach (var member in Members().Where(member => member.Status != SiloStatus.Dead))
        {
            if (SiloMetadataItems.ReleaseOf(MetadataOf(member)) is { } release) silos.Add(new SiloRelease(member.SiloAddress, release));
        }

        return silos;
    }

    /// <summary>Whether an active silo has answered with its metadata.</summary>
    internal bool IsAnyActive() => ListActive().Any();

    /// <summary>Whether the metadata of all active silos has arrived, and has this value.</summary>
    internal bool AllHaveItem(string name, string value)
        => Members().Where(member => member.Status == SiloStatus.Active).All(member => MetadataOf(member).Contains(name, value));

    /// <summary>Lists the active silos that have answered with their metadata.</summary>
    internal IEnumerable<SiloAddress> ListActive()
        => Members().Where(member => member.Status == SiloStatus.Active && HasActors(member)).Select(member => member.SiloAddress);

    /// <summary>Waits briefly for the metadata of all active silos, and then returns <see cref="ListReleases"/>.</summary>
    internal async Task<List<SiloRelease>> WaitForReleasesAsync(CancellationToken cancellationToken)
    {
        var clock = TimeProvider.System;
        var started = clock.GetTimestamp();
        while (Members().Any(LacksMetadata) && clock.GetElapsedTime(started) < MetadataWaitMax)
        {
            await Task.Delay(Pause, clock, cancellationToken);
        }

        return ListReleases();
    }

    private bool HasActors(ClusterMember member) => SiloMetadataItems.ReleaseOf(MetadataOf(member)) is not null;

    private bool LacksMetadata(ClusterMember member) => member.Status == SiloStatus.Active && MetadataOf(member).IsEmpty;

    private ImmutableDictionary<string, string> MetadataOf(ClusterMember member)
        => services.GetRequiredService<ISiloMetadataCache>().GetSiloMetadata(member.SiloAddress).Metadata;

    private IEnumerable<ClusterMember> Members() => services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members.Values
        .Where(member => !member.SiloAddress.Equals(local.SiloAddress));
}

/// <summary>A silo, and the first two numbers of the version of its Actors packages.</summary>
internal sealed record SiloRelease(SiloAddress Address, Version Release);
