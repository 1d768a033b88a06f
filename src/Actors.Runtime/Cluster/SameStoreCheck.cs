using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Services;

namespace Actors.Cluster;

/// <summary>
/// Keeps a silo with another store out of a running cluster. A single database cannot tell that it is the wrong one: an empty one looks
/// like a first start.
/// </summary>
internal sealed class SameStoreCheck(IServiceProvider services, RecordStore store, OtherSilos others)
    : ILifecycleParticipant<ISiloLifecycle>
{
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

        // ReleaseCheck refuses the start beside the other silos of Actors.
        var silos = await others.WaitForReleasesAsync(cancellationToken);
        var answering = silos.Where(silo => silo.Release >= ReleaseCheck.Own).Select(silo => silo.Address);
        var calls = services.GetRequiredService<SiloCalls<IStoreIdService>>();
        var theirs = await calls.AskAsync(answering, silo => silo.GetAsync(), cancellationToken);
        if (theirs.Answers.FirstOrDefault(ids => ids is not null && ids != ours) is { } other)
        {
            throw Refuse($"it has the store {ours}, but the running silos use {other}");
        }
    }

    private ActorsSetupException Refuse(string reason) => new(
        $"{store.FirstMember.Place} is not the database of this cluster: {reason}. Locks would be granted twice. "
        + "Give all silos the same addresses of PostgreSQL. To change the store, stop all silos first.")
    { IsTransient = true };
}

/// <summary>Tells other silos which store this one uses.</summary>
internal sealed class StoreIdService(GrainId id, Silo silo, ILoggerFactory loggers, RecordStore store)
    : GrainService(id, silo, loggers), IStoreIdService
{
    public Task<string?> GetAsync() => Task.FromResult(store.SharedIds);

    public Task<string[]> ListOpenAsync() => Task.FromResult(store.Growth.OpenIds.ToArray());
}

/// <summary>The store of one silo.</summary>
[Alias("Actors.Cluster.IStoreIdService")]
internal interface IStoreIdService : IGrainService
{
    /// <inheritdoc cref="RecordStore.SharedIds"/>
    [Alias("Get")]
    Task<string?> GetAsync();

    /// <summary>Returns the ids of the databases that the silo has opened, also of spares.</summary>
    [Alias("ListOpen")]
    Task<string[]> ListOpenAsync();
}
