using Actors.Cluster;
using Actors.Compatibility;
using Actors.Entities;
using Actors.Hosting;
using Actors.Leaders;
using Actors.Locks;
using Actors.Memory;
using Actors.Outbound;
using Actors.Overview;
using Actors.Placement;
using Actors.RateLimits;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Sessions;
using Actors.Storage;
using Actors.Streams;
using Actors.Subscriptions;
using Actors.Sweeping;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;

namespace Orleans.Hosting;

/// <summary>Adds Actors to a silo.</summary>
public static class ActorsSiloBuilderExtensions
{
    // The grains are reentrant, so requests queue in front of a grain only while it reads its row.
    private const int EnqueuedRequestsMax = 10_000;

    /// <summary>
    /// Adds locks, leaders, entities and sagas to a silo that you configure yourself. For a complete server, use <c>AddActorsServer</c>.
    /// </summary>
    /// <param name="silo">The silo.</param>
    /// <param name="configure">Chooses the store, which is required, and adds entity types and saga definitions.</param>
    /// <example>
    /// <code>
    /// builder.UseOrleans(silo => silo
    ///     .UseRedisClustering("localhost:6379")
    ///     .AddActors(actors => actors.UsePostgres("Host=db;Username=app;Password=secret;Database=app").AddEntity&lt;Account&gt;()));
    /// </code>
    /// </example>
    public static ISiloBuilder AddActors(this ISiloBuilder silo, Action<ActorsBuilder>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(silo);
        silo.Configure<SiloMessagingOptions>(options => options.MaxEnqueuedRequestsHardLimit = EnqueuedRequestsMax);
        silo.Services.AddRecordStore().AddNearPlacement().AddSweeping().AddHostedService<ClusterGauges>().AddHostedService<InstrumentsStartup>();
        silo.Services.AddHostedService<StoreGauges>();
        silo.Services.AddSingleton<PlanCheck>().AddSingleton<StoreChanges>().AddHostedService<SlotMoverService>();
        silo.Services.AddSingleton(typeof(SiloCalls<>)).AddSingleton<OverviewReader>();
        silo.Services.AddSingleton<ISiloStoppingHandler, LegacyStoppingHandlers>().AddSingleton<ClusterRelease>();
        silo.Services.AddSingleton<SiloEnding>().AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => provider.GetRequiredService<SiloEnding>());
        ProcessTimeProvider.AddTo(silo.Services);
        silo.Services.AddEntities();
        silo.Services.AddLeaders();
        silo.Services.AddLocks();
        silo.Services.AddMemoryGuard();
        silo.Services.AddOutbound();
        silo.Services.TryAddSingleton(_ => BucketBudget.OfProcess());
        silo.Services.AddSagas();
        silo.Services.AddSchedules();
        silo.Services.AddSessions();
        silo.Services.AddStreams();
        silo.Services.AddSubscriptions();
        silo.AddStorageForGrains();
        silo.UseSiloMetadata(SiloMetadataItems.Create());
        silo.Services.AddOptions<Registrations>().ValidateOnStart();
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<Registrations>, RegistrationValidator>());
        var actors = new ActorsBuilder(silo.Services);

        // ActorsClient looks for this service, to find out whether the silo has Actors.
        silo.Services.TryAddSingleton(actors);
        configure?.Invoke(actors);
        return silo;
    }

    private static IServiceCollection AddRecordStore(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddActorsOptions<RecordStoreOptions, RecordStoreOptionsValidator>("Actors:Storage");
        services.TryAddSingleton(CreateStore);
        services.TryAddSingleton<IRecordStore>(provider => provider.GetRequiredService<RecordStore>());
        services.TryAddSingleton<IStoreServices, RegisteredStore>();
        foreach (var narrow in new[] { typeof(IRecords), typeof(IListings), typeof(IFeed), typeof(IStoreAdministration) })
        {
            services.TryAddSingleton(narrow, provider => provider.GetRequiredService<IStoreServices>());
        }

        services.AddHostedService<StorageStartup>();
        services.AddGrainService<StoreIdService>().AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SameStoreCheck>();
        return services;
    }

    private static RecordStore CreateStore(IServiceProvider provider)
    {
        // The host creates its services before it validates its options. Validate them here, so that every fault is reported at once.
        provider.GetRequiredService<IStartupValidator>().Validate();
        List<IRecordDatabase> databases = [.. provider.GetServices<IRecordDatabase>()];
        if (databases.DistinctBy(database => database.GetType()).Count() > 1)
        {
            // The records would be distributed over all of them.
            throw new ActorsSetupException("Different kinds of stores were chosen. Use only one of UsePostgres, UseSqlite and UseMemory.");
        }

        return new RecordStore(
            databases,
            provider.GetRequiredService<IOptions<RecordStoreOptions>>().Value,
            provider.GetRequiredService<TimeProvider>(),
            provider.GetService<ILogger<RecordStore>>());
    }

    private static IServiceCollection AddNearPlacement(this IServiceCollection services)
    {
        services.AddPlacementDirector<NearPlacement, NearPlacementDirector>();
        services.AddSingleton<IPlacementStrategyResolver, NearPlacementResolver>();
        services.AddSingleton<GrainShare>();
        services.AddHostedService(provider => provider.GetRequiredService<GrainShare>());
        return services;
    }

    private static IServiceCollection AddSweeping(this IServiceCollection services)
    {
        services.AddActorsOptions<SweepOptions, SweepOptionsValidator>("Actors:Sweeping");
        services.AddHostedService<SweeperService>();
        services.AddHostedService<PurgeService>();
        return services;
    }
}
