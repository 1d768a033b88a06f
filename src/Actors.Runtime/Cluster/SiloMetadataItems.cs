using System.Globalization;
using System.Reflection;
using Actors.Upgrades;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

/// <summary>What each silo tells the others about itself, for operators. Orleans sends it once, when a silo joins.</summary>
internal static class SiloMetadataItems
{
    private const string Host = "actors.host";
    private const string StartedAt = "actors.started-at";
    private const string Version = "actors.version";

    /// <summary>Describes this process.</summary>
    internal static Dictionary<string, string> Create()
    {
        var version = Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;
        var items = new Dictionary<string, string>
        {
            [Host] = Environment.MachineName,
            [ClusterFeature.ReleaseItem] = $"{typeof(SiloMetadataItems).Assembly.GetName().Version}",
            [StartedAt] = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture),
        };
        if (version is not null) items[Version] = version;
        return items;
    }

    internal static DateTimeOffset? StartOf(SiloMetadata metadata)
        => metadata.Metadata.TryGetValue(StartedAt, out var at) ? DateTimeOffset.Parse(at, CultureInfo.InvariantCulture) : null;

    internal static SiloDescription Describe(ClusterMember silo, SiloMetadata metadata) => new(silo.SiloAddress.ToString(), WireNames.Of(silo.Status))
    {
        Host = metadata.Metadata.GetValueOrDefault(Host),
        StartedAt = StartOf(metadata),
        Version = metadata.Metadata.GetValueOrDefault(Version),
    };
}
