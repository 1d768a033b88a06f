using System.Collections.Concurrent;
using Actors;
using Actors.Hosting;
using Actors.Testing;
using Actors.Testing.Crashes;
using Actors.Testing.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;

namespace Orleans.TestingHost;

/// <summary>Adds Actors to the test clusters of Orleans.</summary>
public static class ActorsTestClusterExtensions
{
    private const string ClusterKey = "ActorsTestCluster";

    // A TestClusterBuilder takes types, not delegates. Its silos find what to add by a setting, so that several clusters can run at once.
    private static readonly ConcurrentDictionary<string, Action<ISiloBuilder>> Clusters = new();

    /// <summary>
    /// Adds Actors to all silos, which share one store in memory, and <see cref="ActorsClient"/> to the cluster's client. Turns off the log files
    /// that the cluster would write.
    /// </summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="configure">Adds your entity types and saga definitions, and can choose another store. Default: the built-in types.</param>
    /// <example>
    /// <code>
    /// var builder = new InProcessTestClusterBuilder(3);
    /// builder.AddActors(actors => actors.AddEntity&lt;Account&gt;());
    /// await using var cluster = builder.Build();
    /// await cluster.DeployAsync();
    /// ActorsClient actors = cluster.Client.GetActorsClient();
    /// </code>
    /// </example>
    public static InProcessTestClusterBuilder AddActors(this InProcessTestClusterBuilder cluster, Action<ActorsBuilder>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var silos = Silos(configure);
        cluster.Options.ConfigureFileLogging = false;
        GateServices.AddTo(cluster.Options);
        return cluster.ConfigureSilo((_, silo) => silos(silo)).ConfigureClient(AddClient);
    }

    /// <inheritdoc cref="AddActors(InProcessTestClusterBuilder, Action{ActorsBuilder})"/>
    public static TestClusterBuilder AddActors(this TestClusterBuilder cluster, Action<ActorsBuilder>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var key = Guid.NewGuid().ToString();
        Clusters[key] = Silos(configure);
        cluster.Properties[ClusterKey] = key;
        cluster.Options.ConfigureFileLogging = false;
        return cluster.AddSiloBuilderConfigurator<Configurator>().AddClientBuilderConfigurator<Configurator>();
    }

    /// <summary>Returns the client of a cluster with <c>AddActors</c>.</summary>
    public static ActorsClient GetActorsClient(this IClusterClient client)
    {
        ArgumentNullException.ThrowIfNull(client);
        return client.ServiceProvider.GetRequiredService<ActorsClient>();
    }

    /// <inheritdoc cref="ActorsTestHost.SettleAsync"/>
    public static async Task SettleAsync(
        this InProcessTestCluster cluster, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var running = cluster.GetActiveSilos().Where(silo => silo.SiloHost is not GatedHost { Gate.IsOpen: false }).ToList();
        await Settling.UntilNoneAsync(() => Task.FromResult(FindUnnoticedLoss(running)), timeout, cancellationToken).ConfigureAwait(false);
        await Settling.SettleAsync([.. running.Select(silo => silo.ServiceProvider)], timeout, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="ActorsTestHost.SettleAsync"/>
    public static Task SettleAsync(this TestCluster cluster, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        var silos = cluster.GetActiveSilos().OfType<InProcessSiloHandle>().Select(silo => silo.ServiceProvider);
        return Settling.SettleAsync([.. silos], timeout, cancellationToken);
    }

    // The work of a lost silo goes on only when the others have declared it dead.
    private static string? FindUnnoticedLoss(List<InProcessSiloHandle> running) => (
        from silo in running
        from lost in (silo.SiloHost as GatedHost)?.Faults.Lost ?? []
        where silo.ServiceProvider.GetRequiredService<ISiloStatusOracle>().IsFunctionalDirectory(lost)
        select $"{silo.Name} still takes the lost silo {lost} for a member.").FirstOrDefault();

    private static Action<ISiloBuilder> Silos(Action<ActorsBuilder>? configure)
    {
        var store = new TestStore();
        return silo =>
        {
            silo.AddActors(configure);
            store.AddTo(silo.Services);
            TestShutdown.AddTo(silo.Services);
            silo.Services.AddSingleton<TestHostMark>();
            silo.Services.ConfigureDefaults<SiloMessagingOptions>(
                options => options.ResponseTimeout = ClientMembershipExtensions.ResponseTimeout);
        };
    }

    private static void AddClient(IClientBuilder client)
    {
        client.Services.AddActorsClient();
        client.Services.ConfigureDefaults<ClientMessagingOptions>(
            options => options.ResponseTimeout = ClientMembershipExtensions.ResponseTimeout);
    }

    private sealed class Configurator : ISiloConfigurator, IClientBuilderConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => Clusters[siloBuilder.Configuration[ClusterKey]!](siloBuilder);

        public void Configure(IConfiguration configuration, IClientBuilder clientBuilder) => AddClient(clientBuilder);
    }
}
