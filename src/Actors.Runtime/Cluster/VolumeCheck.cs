using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>Warns if the store is a file that is lost with its container.</summary>
internal sealed partial class VolumeCheck(RecordStore store, IConfiguration configuration, ILogger<VolumeCheck> logger) : LifecycleService
{
    private const string MountInfo = "/proc/self/mountinfo";

    // As many as Linux follows.
    private const int LinksMax = 40;

    /// <summary>Known when the host has started.</summary>
    internal bool LacksVolume { get; private set; }

    // Microsoft's images set this variable, and ASP.NET Core's warning about its keys depends on it too.
    private bool IsInContainer => configuration["DOTNET_RUNNING_IN_CONTAINER"]?.ToUpperInvariant() is "TRUE" or "1";

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!IsInContainer || store.FirstMember.FilePath is not { } file || !File.Exists(MountInfo)) return;
        var folder = Path.GetDirectoryName(file)!;
        var mounts = await File.ReadAllLinesAsync(MountInfo, cancellationToken);
        LacksVolume = ContainerMounts.IsEphemeral(WithoutLinks(folder, LinksMax), mounts);
        if (LacksVolume) LogNoVolume(folder);
    }

    private static string WithoutLinks(string folder, int linksLeft)
    {
        if (linksLeft == 0 || Path.GetDirectoryName(folder) is not { } parent) return folder;
        var resolvedParent = WithoutLinks(parent, linksLeft);
        var own = new DirectoryInfo(Path.Combine(resolvedParent, Path.GetFileName(folder)));
        if (own.LinkTarget is not { } target) return own.FullName;
        return WithoutLinks(Path.TrimEndingDirectorySeparator(Path.GetFullPath(target, resolvedParent)), linksLeft - 1);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The state is in the folder '{Folder}', which is not on a persistent volume. All jobs, sagas and entities are lost when "
            + "this container is replaced. Keep them in your PostgreSQL with actors.UsePostgres(connectionString), or mount a named "
            + "volume at that folder. Both begin empty, so take the state along with 'actors store import', or copy the folder.")]
    private partial void LogNoVolume(string folder);
}
