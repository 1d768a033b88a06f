using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Configuration;

namespace Actors.Cluster;

/// <summary>Finds out whether the store is a file that is lost with its container, as a demo's may be. Doctor shows it.</summary>
internal sealed class VolumeCheck(RecordStore store, IConfiguration configuration) : LifecycleService
{
    /// <summary>Known when the host has started.</summary>
    internal bool LacksVolume { get; private set; }

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        if (store.FirstMember.FilePath is { } file) LacksVolume = StoreDisk.LacksVolume(Path.GetDirectoryName(file)!, configuration);
        return Task.CompletedTask;
    }
}
