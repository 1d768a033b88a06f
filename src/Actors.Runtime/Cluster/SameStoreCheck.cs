using Actors.Hosting;
using Actors.Storage;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Services;

namespace Actors.Cluster;

/// <summary>
/// Keeps a silo with another store out of a running cluster. A single database cannot tell that it is the wrong one: an empty one looks
/// like a first start.
/// </summary>
internal sealed class SameStoreCheck(IServiceProvider services, RecordStore store, ILocalSiloDetails local)
    : ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan MetadataWaitMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    public void Participate(ISiloLifecycle lifecycle)
    {
        // Orleans has just reached all active silos, and none places a grain here yet.
        lifecycle.Subscribe(nameof(SameStoreCheck), ServiceLifecycleStage.ValidateInitialConnectivity + 1, CheckAsync);

        // Of two silos that join at once, at least one sees the other now.
        lifecycle.Subscribe(nameof(SameStoreCheck), ServiceLifecycleStage.Active, CheckAsync);
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        if (store.SharedIds is not { } ours) return;
        var others = await ReadOthersAsync(cancellationToken);

        // Silos of 0.2.0 cannot read the request. But one that is older than this store cannot be using it.
        var answering = others.Where(silo => ClusterFeature.StoreIds.IsSupportedBy(silo.Value.Metadata)).Select(silo => silo.Key).ToList();
        if (others.Any(silo => !answering.Contains(silo.Key) && SiloMetadataItems.StartOf(silo.Value) < store.CreatedAt))
        {
            throw Refuse("its store was created after the running silos had started");
        }

        var calls = services.GetRequiredService<SiloCalls<IStoreIdService>>();
        var theirs = await calls.AskAsync(answering, silo => silo.GetAsync(), cancellationToken);
        if (theirs.Answers.FirstOrDefault(ids => ids is not null && ids != ours) is { } other)
        {
            throw Refuse($"it has the store {ours}, but the running silos use {other}");
        }
    }

    private ActorsSetupException Refuse(string reason) => new(
        $"{store.FirstMember.Place} is not the database of this cluster: {reason}. Locks would be granted twice. "
        + "Give all silos the same addresses of PostgreSQL. To change the store, stop all silos first.");

    /// <summary>Returns the other active silos with their metadata, which arrives in the background.</summary>
    private async Task<Dictionary<SiloAddress, SiloMetadata>> ReadOthersAsync(CancellationToken cancellationToken)
    {
        var metadata = services.GetRequiredService<ISiloMetadataCache>();
        var others = services.GetRequiredService<IClusterMembershipService>().CurrentSnapshot.Members.Values
            .Where(member => member.Status == SiloStatus.Active && !member.SiloAddress.Equals(local.SiloAddress))
            .Select(member => member.SiloAddress)
            .ToList();
        var clock = TimeProvider.System;
        var started = clock.GetTimestamp();
        while (others.Exists(silo => metadata.GetSiloMetadata(silo).Metadata.IsEmpty) && clock.GetElapsedTime(started) < MetadataWaitMax)
        {
            await Task.Delay(Pause, clock, cancellationToken);
        }

        return others.ToDictionary(silo => silo, metadata.GetSiloMetadata);
    }
}

/// <summary>Tells other silos which store this one uses.</summary>
internal sealed class StoreIdService(GrainId id, Silo silo, ILoggerFactory loggers, RecordStore store)
    : GrainService(id, silo, loggers), IStoreIdService
{
    public Task<string?> GetAsync() => Task.FromResult(store.SharedIds);

    public Task<string[]> ListOpenAsync() => Task.FromResult(store.HasLimits ? [] : store.Growth.OpenIds.ToArray());
}

/// <summary>The store of one silo.</summary>
[Alias("Actors.Cluster.IStoreIdService")]
internal interface IStoreIdService : IGrainService
{
    /// <inheritdoc cref="RecordStore.SharedIds"/>
    [Alias("Get")]
    Task<string?> GetAsync();

    /// <summary>Returns the ids of the databases that the silo has opened, also of spares. None if it has a wrapper around them.</summary>
    [Alias("ListOpen")]
    Task<string[]> ListOpenAsync();
}
