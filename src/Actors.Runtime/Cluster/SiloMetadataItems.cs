using System.Globalization;
using System.Reflection;
using Orleans.Runtime.MembershipService.SiloMetadata;

namespace Actors.Cluster;

/// <summary>What each silo tells the others about itself. Orleans sends it once, when a silo joins.</summary>
internal static class SiloMetadataItems
{
    private const string Host = "actors.host";
    private const string Release = "actors.release";
    private const string StartedAt = "actors.started-at";
    private const string Version = "actors.version";

    /// <summary>Describes this process.</summary>
    internal static Dictionary<string, string> Create()
    {
        var version = Assembly.GetEntryAssembly()?.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;
        var items = new Dictionary<string, string>
        {
            [Host] = Environment.MachineName,
            [Release] = $"{typeof(SiloMetadataItems).Assembly.GetName().Version}",
            [StartedAt] = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture),
        };
        if (version is not null) items[Version] = version;
        return items;
    }

    /// <summary>Returns a silo's release, such as 0.5. Null if its metadata has not arrived, or it does not run Actors.</summary>
    internal static Version? ReleaseOf(IReadOnlyDictionary<string, string> metadata)
    {
        if (System.Version.TryParse(metadata.GetValueOrDefault(Release), out var version)) return new(version.Major, version.Minor);

        // 0.2.0 names its host, but not its release.
        return metadata.ContainsKey(Host) ? new(0, 2) : null;
    }

    private static DateTimeOffset? StartOf(SiloMetadata metadata)
        => metadata.Metadata.TryGetValue(StartedAt, out var at) ? DateTimeOffset.Parse(at, CultureInfo.InvariantCulture) : null;

    internal static SiloDescription Describe(ClusterMember silo, SiloMetadata metadata) => new(silo.SiloAddress.ToString(), WireNames.Of(silo.Status))
    {
        Host = metadata.Metadata.GetValueOrDefault(Host),
        StartedAt = StartOf(metadata),
        Version = metadata.Metadata.GetValueOrDefault(Version),
    };
}
