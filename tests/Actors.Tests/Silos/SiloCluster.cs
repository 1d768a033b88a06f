using System.Net;
using Actors.Entities;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;
using Shop;

namespace Actors.Tests.Silos;

/// <summary>Several silos in this process that are one cluster over one database, and a client outside of them.</summary>
internal sealed class SiloCluster : IAsyncDisposable
{
    private readonly InProcessTestCluster _cluster;

    private SiloCluster(InProcessTestCluster cluster) => _cluster = cluster;

    internal ActorsClient Client => _cluster.Client.GetActorsClient();

    internal IGrainFactory Grains => _cluster.Client;

    internal IReadOnlyList<SiloAddress> Silos => [.. _cluster.GetActiveSilos().Select(silo => silo.SiloAddress)];

    /// <summary>The grains as one of the silos calls them.</summary>
    internal IGrainFactory GrainsOf(SiloAddress silo) => ServicesOf(silo).GetRequiredService<IGrainFactory>();

    internal IServiceProvider ServicesOf(SiloAddress silo) => _cluster.GetSiloServiceProvider(silo);

    /// <param name="silos">How many.</param>
    /// <param name="configure">What each is made of, in the order in which they are made. Default: the shop.</param>
    internal static async Task<SiloCluster> StartAsync(short silos, Action<int, ActorsBuilder>? configure = null)
    {
        var silosMade = 0;
        var builder = new InProcessTestClusterBuilder(silos);
        builder.Options.UseDistributedGrainDirectory = true;
        builder.AddActors(actors =>
        {
            if (configure is null) actors.AddEntities(typeof(Stock).Assembly).AddSagas(typeof(Stock).Assembly);
            else configure(Interlocked.Increment(ref silosMade) - 1, actors);
        });
        var cluster = builder.Build();
        await cluster.DeployAsync(TestContext.Current.CancellationToken);
        return new SiloCluster(cluster);
    }

    /// <summary>Adds a silo, which knows of all others when this completes.</summary>
    internal async Task<SiloAddress> AddAsync() => (await _cluster.StartAdditionalSiloAsync()).SiloAddress;

    /// <summary>Ends the last silo without a word to anyone.</summary>
    internal Task KillAsync() => _cluster.KillSiloAsync(_cluster.Silos[^1]);

    /// <summary>
    /// Records a silo that another one has declared dead, and returns its address. One that <see cref="KillAsync"/> ends still declares
    /// that itself, as in a shutdown.
    /// </summary>
    internal async Task<SiloAddress> RecordLossAsync()
    {
        var (now, cancel) = (TimeProvider.System.GetUtcNow().UtcDateTime, TestContext.Current.CancellationToken);
        var lost = new MembershipEntry
        {
            SiloAddress = SiloAddress.New(IPAddress.Loopback, port: 1, generation: 1),
            SiloName = "lost",
            HostName = "node-7",
            Status = SiloStatus.Dead,
            StartTime = now,
            IAmAliveTime = now,
            SuspectTimes = [Tuple.Create(Silos[0], now)],
        };
        var table = ServicesOf(Silos[0]).GetRequiredService<IMembershipTable>();
        var version = (await table.ReadAllAsync(cancel)).Version;
        while (!await table.InsertRowAsync(lost, version.Next(), cancel)) version = (await table.ReadAllAsync(cancel)).Version;
        foreach (var silo in Silos) await ServicesOf(silo).GetRequiredService<IClusterMembershipService>().Refresh(default, cancel);
        return lost.SiloAddress;
    }

    /// <summary>Stops the last silo in an orderly way.</summary>
    internal Task StopAsync() => _cluster.StopSiloAsync(_cluster.Silos[^1]);

    /// <summary>Stops a silo in an orderly way.</summary>
    internal Task StopAsync(SiloAddress silo) => _cluster.StopSiloAsync(_cluster.Silos.Single(handle => handle.SiloAddress.Equals(silo)));

    public ValueTask DisposeAsync() => _cluster.DisposeAsync();
}
