using Actors.Hosting;
using Actors.Placement;
using Actors.Sagas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Jobs;

internal static class JobServices
{
    internal static IServiceCollection AddJobQueue(this IServiceCollection services)
    {
        services.AddActorsOptions<JobQueueOptions, JobQueueOptionsValidator>("Actors:Jobs");
        services.TryAddSingleton<JobSlots>();
        services.TryAddSingleton<JobPauses>();
        services.TryAddSingleton<JobRoom>();
        services.TryAddSingleton<JobLimiters>();
        services.TryAddSingleton<JobStarter>();
        services.TryAddSingleton<JobPuller>();
        services.AddHostedService(provider => provider.GetRequiredService<JobPuller>());
        services.TryAddSingleton<JobInputTypes>();
        services.TryAddSingleton<KeyContexts>();
        services.TryAddSingleton<StartServices>();
        services.TryAddSingleton<JobSilos>();
        services.TryAddSingleton<IPlacementNeeds>(provider => provider.GetRequiredService<JobSilos>());
        services.AddGrainService<JobInputService>();
        services.TryAddSingleton<JobRates>();
        services.TryAddSingleton<JobCounter>();
        services.AddHostedService<JobMonitor>();
        return services;
    }
}
