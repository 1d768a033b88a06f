using System.Collections.Concurrent;
using Actors.Tests.Silos;
using Orleans.Runtime.Placement;

namespace Actors.Tests.Doors;

/// <summary>A user's grain calls the client. Its own caller is on another silo, so what it returns or throws is serialized.</summary>
internal sealed class GrainCaller(SiloCluster cluster) : IClientCaller
{
    /// <summary>The code that each grain runs, by its key. The silos share this process.</summary>
    internal static ConcurrentDictionary<Guid, Func<ActorsClient, SiloAddress, Task<object?>>> Calls { get; } = [];

    public async Task<T> CallAsync<T>(Func<ActorsClient, Task<T>> call)
    {
        var (key, callerSilo, grainSilo) = (Guid.NewGuid(), cluster.Silos[0], cluster.Silos[1]);
        Calls[key] = async (actors, silo) =>
        {
            Assert.Equal(grainSilo, silo);
            return await call(actors);
        };
        RequestContext.Set(IPlacementDirector.PlacementHintKey, grainSilo);
        return (T)(await cluster.GrainsOf(callerSilo).GetGrain<IUsersGrain>(key).RunAsync())!;
    }
}

[Alias("Actors.Tests.IUsersGrain")]
internal interface IUsersGrain : IGrainWithGuidKey
{
    [Alias("Run")]
    Task<object?> RunAsync();
}

internal sealed class UsersGrain(ActorsClient actors, ILocalSiloDetails local) : Grain, IUsersGrain
{
    public Task<object?> RunAsync()
    {
        RequestContext.Remove(IPlacementDirector.PlacementHintKey);
        Assert.True(GrainCaller.Calls.TryRemove(this.GetPrimaryKey(), out var call));
        return call(actors, local.SiloAddress);
    }
}
