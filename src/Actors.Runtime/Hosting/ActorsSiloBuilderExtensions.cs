using Actors.Cluster;
using Actors.Entities;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Locks;
using Actors.Outbound;
using Actors.Overview;
using Actors.RateLimits;
using Actors.Sagas;
using Actors.Schedules;
using Actors.Sends;
using Actors.Sessions;
using Actors.Subscriptions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Orleans.Hosting;

/// <summary>Adds Actors to a silo.</summary>
public static class ActorsSiloBuilderExtensions
{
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
        OrleansPlace.AddTo(silo.Services);
        SettingsFiles.AddIfNamed(silo.Configuration, silo.Services);
        List<ServiceDescriptor> others = [.. silo.Services];
        silo.AddKernel();
        silo.Services.TryAddKeyedSingleton(Clocks.Real, TimeProvider.System);
        silo.Services.AddEntities();
        silo.Services.AddJobEngine();
        silo.Services.AddLeaders();
        silo.Services.AddLocks();
        silo.Services.AddOutbound();
        silo.Services.AddOverview();
        silo.Services.AddRateLimits();
        silo.Services.AddSagas();
        silo.Services.AddSchedules();
        silo.Services.AddSends();
        silo.Services.AddSessions();
        silo.Services.AddSubscriptions();
        silo.AddStorageForGrains();
        silo.Services.AddDrain();
        if (BuildTool.IsRunning) silo.Services.RemoveBackgroundWork(others);
        var actors = new ActorsBuilder(silo.Services);

        // ActorsClient looks for this service, to find out whether the silo has Actors.
        silo.Services.TryAddSingleton(actors);
        configure?.Invoke(actors);
        return silo;
    }

    private static void RemoveBackgroundWork(this IServiceCollection services, List<ServiceDescriptor> others)
    {
        var work = services.Except(others)
            .Where(service => service.ServiceType == typeof(IHostedService))
            .Where(service => !typeof(StartupStep).IsAssignableFrom(service.ImplementationType));
        foreach (var service in work.ToList()) services.Remove(service);
    }

    private static void AddDrain(this IServiceCollection services) => services
        .AddGrainService<SiloDrainService>()
        .AddSingleton<SiloDrain>()
        .AddHostedService(provider => provider.GetRequiredService<SiloDrain>());

    private static void AddOverview(this IServiceCollection services) => services
        .AddHostedService<SagaStatusMonitor>()
        .AddGrainService<BadRecordService>()
        .AddSingleton<OverviewReader>()
        .AddTransient<ScheduleSurvey>()
        .AddHostedService<ProblemGauge>()
        .AddSingleton<LostSiloWatch>()
        .AddHostedService(provider => provider.GetRequiredService<LostSiloWatch>());

    private static void AddRateLimits(this IServiceCollection services)
    {
        services.TryAddSingleton(_ => BucketBudget.OfProcess());
        services.TryAddSingleton(new PermitPoolStart(PermitPool.Lease));
        services.TryAddSingleton<PermitQueues>();
    }
}
