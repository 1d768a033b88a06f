using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Orleans.Runtime.Placement;
using Orleans.TestingHost;

namespace Actors.Tests.Testing;

/// <summary>Test clusters with probes so short that a busy machine misses them, and a grain of the user's own.</summary>
internal static class FaultCluster
{
    internal static async Task<InProcessTestCluster> StartAsync(short silos, Action<InProcessTestClusterBuilder>? configure = null)
    {
        var builder = new InProcessTestClusterBuilder(silos).AddActors();
        builder.ConfigureSilo((_, silo) => silo.Configure<ClusterMembershipOptions>(membership =>
        {
            membership.ProbeTimeout = membership.MaxProbeTimeout = TimeSpan.FromMilliseconds(300);
            membership.TableRefreshTimeout = membership.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(1);
            membership.NumMissedProbesLimit = 2;
        }));
        builder.ConfigureClient(client => client.Configure<GatewayOptions>(
            gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromMilliseconds(500)));
        configure?.Invoke(builder);
        var cluster = builder.Build();
        await cluster.DeployAsync(TestContext.Current.CancellationToken);
        return cluster;
    }

    /// <summary>Keeps lost silos in the cluster, so that a test can look at the time before the vote.</summary>
    internal static void NeverVote(InProcessTestClusterBuilder builder)
        => builder.ConfigureSilo((_, silo) => silo.Configure<ClusterMembershipOptions>(options => options.NumMissedProbesLimit = 100_000));

    internal static ActorsClient Client(this InProcessSiloHandle silo) => silo.ServiceProvider.GetRequiredService<ActorsClient>();

    internal static async Task<MembershipEntry> ReadRowAsync(this InProcessSiloHandle reader, InProcessSiloHandle silo)
    {
        var table = await reader.ServiceProvider.GetRequiredService<IMembershipTable>().ReadAllAsync(TestContext.Current.CancellationToken);
        return table.TryGet(silo.SiloAddress)!.Item1;
    }

    /// <summary>Activates a grain on one silo, and returns it as another one calls it.</summary>
    internal static async Task<IPlainGrain> PlaceGrainAsync(this InProcessSiloHandle caller, InProcessSiloHandle silo)
    {
        var grain = caller.ServiceProvider.GetRequiredService<IGrainFactory>().GetGrain<IPlainGrain>(Guid.NewGuid());
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo.SiloAddress);
        Assert.Equal(silo.SiloAddress, await grain.WhereAsync());
        return grain;
    }
}

[Alias("Actors.Tests.Testing.IPlainGrain")]
internal interface IPlainGrain : IGrainWithGuidKey
{
    [Alias("Where")]
    Task<SiloAddress> WhereAsync();
}

internal sealed class PlainGrain(ILocalSiloDetails silo) : Grain, IPlainGrain
{
    public Task<SiloAddress> WhereAsync() => Task.FromResult(silo.SiloAddress);
}
