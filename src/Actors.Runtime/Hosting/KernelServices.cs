using Actors.Cluster;
using Actors.Memory;
using Actors.Pausing;
using Actors.Placement;
using Actors.Records;
using Actors.Secrets;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Placement;

namespace Actors.Hosting;

/// <summary>Adds what all features stand on.</summary>
internal static class KernelServices
{
    // The grains are reentrant, so requests queue in front of a grain only while it reads its row.
    private const int EnqueuedRequestsMax = 10_000;

    internal static void AddKernel(this ISiloBuilder silo)
    {
        silo.Configure<SiloMessagingOptions>(options => options.MaxEnqueuedRequestsHardLimit = EnqueuedRequestsMax);
        silo.AddMetadata();
        silo.AddIncomingGrainCallFilter<ReminderPause>();
        silo.Services.AddSingleton<IStorePause, SiloPause>();
        silo.Services.AddSingleton(
            provider => new SiloSecretKeys(provider.GetRequiredService<IOptions<RecordStoreOptions>>().Value.SecretKeys));
        silo.Services.AddRecordStore();
        silo.Services.AddNearPlacement();
        silo.Services.AddSweeping();
        silo.Services.AddCluster();
        silo.Services.AddCommitWitness();
        silo.Services.AddLifecycle();
        silo.Services.AddStartChecks();
        silo.Services.AddMemoryGuard();
        silo.AddSecrets();
    }

    private static void AddMetadata(this ISiloBuilder silo)
    {
        // The options are known only when the host is built. Orleans copies the items then, in a callback that follows this one.
        var items = SiloMetadataItems.Create();
        silo.Services.AddOptions<SiloMetadata>().Configure<IServiceProvider>((_, provider) =>
        {
            ClusterSetup.AddOwnItems(items, provider);
            HeartbeatAllowance.AddOwnItem(items, provider);
        });
        silo.UseSiloMetadata(items);
    }

    private static void AddCluster(this IServiceCollection services)
    {
        services.AddFastFailover();
        services.AddHostedService<HeartbeatAllowance>();
        services.AddSingleton(typeof(SiloCalls<>));
        services.AddHostedService<ClusterGauges>().AddHostedService<StoreGauges>().AddHostedService<StarvationGuard>();
        services.AddSingleton<PlanCheck>().AddSingleton<StoreChanges>().AddHostedService<SlotMoverService>();
        services.AddGrainService<DatabaseProbe>().AddSingleton<LossCheck>();
        services.AddSingleton<StoreResumer>().AddSingleton<ClusterSetup>();
        services.AddSingleton<VolumeCheck>().AddHostedService(provider => provider.GetRequiredService<VolumeCheck>());
    }

    private static void AddCommitWitness(this IServiceCollection services)
    {
        services.AddSingleton<CommitWitness>().AddGrainService<CommitWitnessService>();
        services.AddSingleton<CommitAnnouncer>().AddHostedService(provider => provider.GetRequiredService<CommitAnnouncer>());
    }

    private static void AddLifecycle(this IServiceCollection services)
    {
        ProcessTimeProvider.AddTo(services);
        ExitingErrorHandler.AddTo(services);

        // Among the first, so that the host creates it before the silo.
        services.Insert(1, ServiceDescriptor.Singleton<IHostedService, WarmUp>());
        services.AddOptions<Registrations>().ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<Registrations>, RegistrationValidator>());
        services.AddHostedService<InstrumentsStartup>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, StartupTaskGate>();
        if (!BuildTool.IsRunning) services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, JoinSteps>();
        services.AddSingleton<SiloEnding>().AddSingleton<IActivationWorkingSetObserver, ActivationEnding.Observer>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(provider => provider.GetRequiredService<SiloEnding>());
    }

    private static void AddStartChecks(this IServiceCollection services)
    {
        services.AddActorsOptions<TemporaryStoreOptions, TemporaryStoreOptionsValidator>("Actors:Storage");
        StartGate.AddCheck<UnusedSettings>(services);
        StartGate.AddCheck<LastingStoreCheck>(services);
        StartGate.AddCheck<SecretKeyCheck>(services);
    }

    private static void AddRecordStore(this IServiceCollection services)
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddActorsOptions<RecordStoreOptions, RecordStoreOptionsValidator>("Actors:Storage");
        services.AddOptions<RecordStoreOptions>()
            .Configure<IServiceProvider>((store, provider) => store.IsProduction = HostKinds.Of(provider) == HostKind.Production);
        services.TryAddSingleton(DatabaseHosts.Create);
        services.TryAddSingleton(CreateStore);
        services.AddSingleton<StoreRecords>().AddSingleton<StoreListings>().AddSingleton<StoreEvents>().AddSingleton<StoreAdministration>();
        services.AddHostedService<StorageStartup>();
        services.AddSingleton<OtherSilos>().AddSingleton<ILifecycleParticipant<ISiloLifecycle>, ReleaseCheck>();
        services.AddGrainService<StoreIdService>().AddSingleton<ILifecycleParticipant<ISiloLifecycle>, SameStoreCheck>();
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>, OneClusterCheck>();
    }

    private static RecordStore CreateStore(IServiceProvider provider)
    {
        // An application can use the store before it starts its host.
        provider.GetRequiredService<StartGate>().Check();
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

    private static void AddNearPlacement(this IServiceCollection services)
    {
        services.AddPlacementDirector<NearPlacement, NearPlacementDirector>();
        services.AddSingleton<IPlacementStrategyResolver, NearPlacementResolver>();
        services.AddSingleton<GrainShare>();
        services.AddHostedService(provider => provider.GetRequiredService<GrainShare>());
    }

    private static void AddSweeping(this IServiceCollection services)
    {
        services.AddActorsOptions<SweepOptions, SweepOptionsValidator>("Actors:Sweeping");
        services.TryAddSingleton<AlarmLimits>();
        services.AddHostedService<SweeperService>();
        services.AddSingleton<PurgeService>();
        services.AddHostedService(provider => provider.GetRequiredService<PurgeService>());
    }
}
