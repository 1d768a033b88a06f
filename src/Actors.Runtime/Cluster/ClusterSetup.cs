using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

/// <summary>Describes how the silos are configured. Each one has that in its metadata, so none needs to be called.</summary>
internal sealed class ClusterSetup(IClusterMembershipService membership, ISiloMetadataCache metadata, IServiceProvider services)
{
    private const string HasExpectedId = "actors.has-expected-id";
    private const string HasSecretKeys = "actors.has-secret-keys";

    /// <summary>Adds the settings of this silo to its metadata. It reads options, so settings and code count alike.</summary>
    internal static void AddOwnItems(Dictionary<string, string> items, IServiceProvider services)
    {
        // The host validates the metadata too, and would report each invalid setting a second time.
        var store = services.ReadUnvalidated<RecordStoreOptions>();
        items[HasExpectedId] = $"{!string.IsNullOrWhiteSpace(store.ExpectedId)}";
        items[HasSecretKeys] = $"{store.SecretKeys.Count > 0}";
    }

    /// <summary>False if a silo keeps the members in its own memory, as a single node does.</summary>
    internal static bool HasMembershipTable(IServiceProvider services)
        => services.GetRequiredService<IOptions<DevelopmentClusterMembershipOptions>>().Value.PrimarySiloEndpoint is null;

    internal SetupDescription Describe(StoreKind kind)
    {
        var silos = membership.CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active)
            .Select(Describe)
            .OrderBy(silo => silo.Address, StringComparer.Ordinal);
        var lacksVolume = services.GetRequiredService<VolumeCheck>().LacksVolume;
        var standsBy = services.GetRequiredService<StoreRecords>().StandsBy;
        return new SetupDescription(WireNames.Of(kind), HasMembershipTable(services), [.. silos], lacksVolume, standsBy);
    }

    internal StoreIdentity IdentifyStore()
    {
        var store = services.GetRequiredService<RecordStore>();
        var first = store.FirstMember;
        var id = first.Kind == StoreKind.Memory ? null : store.Map.Founders[0];
        var isDevelopment = services.GetService<IHostEnvironment>()?.IsDevelopment() is true;
        var isDemo = services.ReadUnvalidated<TemporaryStoreOptions>().AllowTemporary;
        return new StoreIdentity(id, first.FilePath ?? first.Place.TrimEnd(','), IsProvisional: isDevelopment || isDemo)
        {
            IsPaused = services.GetRequiredService<StoreRecords>().AwaitsResume,
        };
    }

    private SiloSetupDescription Describe(ClusterMember member)
    {
        var known = metadata.GetSiloMetadata(member.SiloAddress);
        var silo = SiloMetadataItems.Describe(member, known);
        return new(silo.Address, silo.Host, Flag(HasExpectedId), Flag(HasSecretKeys));

        bool? Flag(string name) => bool.TryParse(known.Metadata.GetValueOrDefault(name), out var value) ? value : null;
    }
}
