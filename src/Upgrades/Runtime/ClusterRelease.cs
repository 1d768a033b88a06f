using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Upgrades;

/// <summary>Answers whether every silo supports a feature. During a rolling upgrade, some run an earlier release.</summary>
internal sealed class ClusterRelease(IClusterMembershipService membership, ISiloMetadataCache metadata, ILocalSiloDetails local)
{
    /// <summary>Also false for the moment in which the metadata of a new silo has not arrived.</summary>
    internal bool Supports(ClusterFeature feature) => OtherSilos().All(feature.IsSupportedBy);

    /// <summary>Whether a silo says that it has an earlier release. One whose metadata has not arrived says nothing.</summary>
    internal bool IsKnownToLack(ClusterFeature feature)
        => OtherSilos().Any(silo => silo.ContainsKey(ClusterFeature.ReleaseItem) && !feature.IsSupportedBy(silo));

    private IEnumerable<IReadOnlyDictionary<string, string>> OtherSilos() => membership.CurrentSnapshot.Members.Values
        .Where(silo => silo.Status is not (SiloStatus.Dead or SiloStatus.Joining))
        .Where(silo => !silo.SiloAddress.Equals(local.SiloAddress))
        .Select(silo => metadata.GetSiloMetadata(silo.SiloAddress).Metadata);
}

/// <summary>Something that a silo of an earlier release would lose or misread.</summary>
/// <param name="Since">The first release that has it.</param>
internal sealed record ClusterFeature(Version Since)
{
    /// <summary>The item of a silo's metadata that has the version of its Actors packages. 0.2.0 has none.</summary>
    internal const string ReleaseItem = "actors.release";

    /// <summary>Slots move between databases.</summary>
    internal static ClusterFeature Growth { get; } = new(new Version(0, 3));

    /// <summary>A lost database can be given up.</summary>
    internal static ClusterFeature Losses { get; } = new(new Version(0, 4));

    /// <summary>A schedule has a start, an end or years, or runs on days that match either day field.</summary>
    internal static ClusterFeature ScheduleTimes { get; } = new(new Version(0, 4));

    /// <summary>A step's own idempotency key replaces the generated one.</summary>
    internal static ClusterFeature OwnKeys { get; } = new(new Version(0, 4));

    /// <summary>Receipts have the marks by which a purge finds them, and a pull takes no offer from before a purge.</summary>
    internal static ClusterFeature Purges { get; } = new(new Version(0, 4));

    /// <summary>A destination gets the events of purges if its subscription names their type.</summary>
    internal static ClusterFeature PurgeEvents { get; } = new(new Version(0, 5));

    /// <summary>A subscription records the events that sagas have refused.</summary>
    internal static ClusterFeature RefusedEvents { get; } = new(new Version(0, 5));

    /// <summary>A silo tells the others which saga classes it has.</summary>
    internal static ClusterFeature SagaBuilds { get; } = new(new Version(0, 5));

    /// <summary>Sagas start children and hold locks, and handlers signal sagas.</summary>
    internal static ClusterFeature SagaComposition { get; } = new(new Version(0, 5));

    /// <summary>A silo tells the others which store it uses.</summary>
    internal static ClusterFeature StoreIds { get; } = new(new Version(0, 3));

    /// <summary>A published event keeps its type and its request context.</summary>
    internal static ClusterFeature StreamEnvelopes { get; } = new(new Version(0, 3));

    /// <summary>A lane passes no event by a selection or a destination that was replaced.</summary>
    internal static ClusterFeature SubscriptionChanges { get; } = new(new Version(0, 3));

    /// <summary>A webhook has headers, a limit of concurrent requests, and a salt in its signing key.</summary>
    internal static ClusterFeature WebhookOptions { get; } = new(new Version(0, 3));

    internal bool IsSupportedBy(IReadOnlyDictionary<string, string> siloMetadata)
        => Version.TryParse(siloMetadata.GetValueOrDefault(ReleaseItem), out var release) && release >= Since;
}
