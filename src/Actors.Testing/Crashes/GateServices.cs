using Actors.Clustering;
using Actors.Leaders;
using Actors.Storage;
using Actors.Testing.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Orleans.GrainDirectory;
using Orleans.TestingHost;

namespace Actors.Testing.Crashes;

/// <summary>Puts a gate between each silo of a test cluster and all that the silos share.</summary>
internal static class GateServices
{
    /// <summary>The key of the membership table without the gate.</summary>
    internal const string OwnTable = "ungated";

    /// <summary>
    /// Orleans adds its table and its directory after all delegates of the builder, so they are wrapped when the container is built. This
    /// delegate is the first, so that a container which the test chooses wins.
    /// </summary>
    internal static void AddTo(InProcessTestClusterOptions cluster)
    {
        var faults = new ClusterFaults();
        cluster.SiloHostConfigurationDelegates.Insert(
            0, (_, host) => host.ConfigureContainer(new DefaultServiceProviderFactory(), services => AddTo(services, faults)));
    }

    private static void AddTo(IServiceCollection services, ClusterFaults faults)
    {
        var gate = new SiloGate();
        services.AddSingleton<IOutgoingGrainCallFilter>(new GatedCalls(gate));
        services.AddSingleton(provider => new ProcessStandIn(((GatedHost)provider.GetRequiredService<IHost>()).Crash));
        services.PostConfigure<SiloConnectionOptions>(connections =>
        {
            connections.ConfigureSiloOutboundConnection(builder => GatedConnection.AddTo(builder, gate));
            connections.ConfigureSiloInboundConnection(builder => GatedConnection.AddTo(builder, gate));
            connections.ConfigureGatewayInboundConnection(builder => GatedConnection.AddTo(builder, gate));
        });

        // These silos have no TCP ports. The grace would probe a port that is closed, or that belongs to another program.
        services.Configure<FailoverOptions>(failover => failover.SlowSiloTimeout = TimeSpan.Zero);
        WrapTable(services, gate, faults);
        for (var i = 0; i < services.Count; i++) services[i] = Wrap(services[i], gate, faults);
    }

    private static ServiceDescriptor Wrap(ServiceDescriptor service, SiloGate gate, ClusterFaults faults)
    {
        if (service.ServiceType == typeof(IGrainDirectory) && service.IsKeyedService && service.KeyedImplementationFactory is { } directory)
        {
            return ServiceDescriptor.KeyedSingleton(service.ServiceKey, (provider, key) => Wrap(directory(provider, key), gate));
        }

        if (service.IsKeyedService) return service;
        if (service.ServiceType == typeof(IHost))
        {
            return ServiceDescriptor.Singleton<IHost>(provider => new GatedHost((IHost)Create(service, provider), gate, faults));
        }

        if (service.ServiceType != typeof(IRecordDatabase)) return service;
        return ServiceDescriptor.Singleton<IRecordDatabase>(provider => GatedService.Around<GatedService.IDatabase>(
            service.ImplementationInstance is IRecordDatabase given ? new KeptDatabase(given) : Create(service, provider), gate));
    }

    // The directories of Orleans' runtime use the silo's connections, and Orleans looks at their types.
    private static IGrainDirectory Wrap(object directory, SiloGate gate) => directory.GetType().Assembly == typeof(TestCluster).Assembly
        ? GatedService.Around<IGrainDirectory>(directory, gate)
        : (IGrainDirectory)directory;

    private static void WrapTable(IServiceCollection services, SiloGate gate, ClusterFaults faults)
    {
        if (services.LastOrDefault(service => service.ServiceType == typeof(IMembershipTable) && !service.IsKeyedService) is not { } added)
        {
            return;
        }

        // The container disposes what its factories return.
        services.Add(added.ImplementationInstance is IMembershipTable given
            ? ServiceDescriptor.KeyedSingleton(OwnTable, given)
            : ServiceDescriptor.KeyedSingleton(OwnTable, (provider, _) => (IMembershipTable)Create(added, provider)));
        services[services.IndexOf(added)] = ServiceDescriptor.Singleton<IMembershipTable>(provider =>
        {
            // The table of UseLocalhostClustering is reached through the silo's connections too.
            var table = provider.GetRequiredKeyedService<IMembershipTable>(OwnTable);
            if (table.GetType().Assembly == typeof(Silo).Assembly) return table;
            return new GatedMembershipTable(table, gate, provider.GetRequiredService<ILocalSiloDetails>().SiloAddress, faults);
        });
    }

    private static object Create(ServiceDescriptor service, IServiceProvider provider)
        => service.ImplementationFactory?.Invoke(provider) ?? ActivatorUtilities.CreateInstance(provider, service.ImplementationType!);

    /// <summary>A call to a grain of the same silo uses no connection.</summary>
    private sealed class GatedCalls(SiloGate gate) : IOutgoingGrainCallFilter
    {
        public Task Invoke(IOutgoingGrainCallContext context) => gate.IsOpen ? context.Invoke() : InvokeLaterAsync(context);

        private async Task InvokeLaterAsync(IOutgoingGrainCallContext context)
        {
            await gate.PassAsync().ConfigureAwait(true);
            await context.Invoke().ConfigureAwait(true);
        }
    }
}
