using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Upgrades;

/// <summary>Finds silos of 0.2.0 in the cluster. They drop the members that they do not know from each record that they write.</summary>
internal sealed class LegacySilos(IClusterMembershipService membership, ISiloMetadataCache metadata, ILocalSiloDetails local)
{
    /// <summary>The item of a silo's metadata that has the version of its Actors packages. 0.2.0 has none.</summary>
    internal const string ReleaseItem = "actors.release";

    /// <summary>Also true for the moment in which the metadata of a new silo has not arrived.</summary>
    internal bool ArePresent => membership.CurrentSnapshot.Members.Values
        .Where(silo => silo.Status is not (SiloStatus.Dead or SiloStatus.Joining) && !silo.SiloAddress.Equals(local.SiloAddress))
        .Any(silo => !metadata.GetSiloMetadata(silo.SiloAddress).Metadata.ContainsKey(ReleaseItem));
}
