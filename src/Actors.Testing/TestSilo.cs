using Actors.Clustering;
using Actors.Hosting;
using Actors.Storage;
using Actors.Sweeping;
using Actors.Testing.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Statistics;

namespace Actors.Testing;

/// <summary>Turns the silo that an application has registered into a single node in memory, with a clock that can be moved.</summary>
internal sealed class TestSilo(IServiceCollection services, IConfiguration configuration) : ISiloBuilder
{
    // They connect to the application's membership table, or check ports that are no longer used.
    private static readonly Type[] ClusterServices =
        [typeof(RedisStartup), typeof(PostgresStartup), typeof(MembershipWatch), typeof(EndpointStartup)];

    public IServiceCollection Services => services;

    public IConfiguration Configuration => configuration;

    /// <summary>Call it after the application's own registrations.</summary>
    internal void Isolate()
    {
        if (!services.Any(service => service.ServiceType == typeof(ActorsBuilder)))
        {
            throw new InvalidOperationException(
                "The application has no silo with Actors. It must call builder.AddActorsServer(), or AddActors in builder.UseOrleans().");
        }

        // They refuse a late change of the store or the cluster, which is what happens here.
        Remove(service => service.ImplementationInstance?.GetType() is { IsGenericType: true } type
            && type.GetGenericTypeDefinition() == typeof(EarlySettings<>));
        FactoryNode.AddTo(services);
        FactoryNode.UseState(services, new TestStore(), new TestClock());
        ReplaceStore();
        ReplaceCluster();
        ReplaceClock();
        TestShutdown.AddTo(services);
        services.AddSingleton<TestHostMark>();
        services.AddSingleton<IEnvironmentStatisticsProvider, NoEnvironmentStatistics>();
        services.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = ActorsTestHost.DirectoryCacheSize);
        services.Configure<SweepOptions>(sweeping => (sweeping.Period, sweeping.Sweepers) = (TimeSpan.FromMilliseconds(100), 1));
    }

    private void ReplaceStore()
    {
        // These are about the application's own store. The options of a server are in an assembly that a test need not have.
        services.PostConfigure<RecordStoreOptions>(store => store.ExpectedId = null);
        Remove(service => service.ServiceType.GenericTypeArguments is [{ FullName: "Actors.Hosting.StorageOptions" }]
            && service.ServiceType.GetGenericTypeDefinition() == typeof(IValidateOptions<>));
    }

    private void ReplaceCluster()
    {
        Remove(service => service.ServiceType == typeof(IMembershipTable));
        Remove(service => ClusterServices.Contains(service.ImplementationType));
        Remove(IsClusteringValidator);
        services.Configure<ClusteringOptions>(clustering => clustering.Provider = ClusteringProvider.Embedded);
        this.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next());
        EmbeddedTableFilter.AddTo(services);
        services.Configure<EndpointOptions>(endpoints =>
        {
            endpoints.SiloListeningEndpoint = null;
            endpoints.GatewayListeningEndpoint = null;
        });
    }

    private void ReplaceClock()
    {
        services.RemoveAll<TimeProvider>();
        services.AddSingleton<TimeProvider>(provider => provider.GetRequiredService<TestTime>().Clock);
        TestTime.Prepare(services);
    }

    // The providers of Orleans demand a connection string, which a test need not have.
    private static bool IsClusteringValidator(ServiceDescriptor service) => service.ServiceType == typeof(IConfigurationValidator)
        && service.ImplementationType?.Assembly.GetName().Name?.StartsWith("Orleans.Clustering.", StringComparison.Ordinal) is true;

    private void Remove(Func<ServiceDescriptor, bool> isReplaced)
    {
        foreach (var service in services.Where(isReplaced).ToList()) services.Remove(service);
    }
}
