using Actors.Hosting;
using Actors.Records;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.Jobs;

internal static class JobServices
{
    internal static IServiceCollection AddJobEngine(this IServiceCollection services)
    {
        services.AddActorsOptions<JobQueueOptions, JobQueueOptionsValidator>("Actors:Jobs");
        services.AddSingleton<IWarmedFeature, JobWarmUp>();

        services.TryAddSingleton<JobClasses>();
        services.TryAddSingleton<JobInputTypes>();
        services.TryAddSingleton<JobSilos>();
        services.AddGrainService<JobClassService>();

        services.TryAddSingleton<JobLoop>();
        services.TryAddSingleton<JobCells>();
        services.TryAddSingleton<JobWatchers>();
        services.TryAddSingleton<JobJournal>();
        services.TryAddSingleton<BadJobs>();

        services.TryAddSingleton<JobRunner>();
        services.TryAddSingleton<RunServices>();
        services.TryAddSingleton<JobSlots>();
        services.TryAddSingleton<JobBacklogs>();
        services.TryAddSingleton<JobHolds>();
        services.TryAddSingleton<JobSuspects>();
        services.TryAddSingleton<JobPauses>();
        services.TryAddSingleton<StoreOutages>();
        services.TryAddSingleton<JobPuller>();
        services.AddHostedService(provider => provider.GetRequiredService<JobPuller>());

        services.TryAddSingleton<JobRouter>();
        services.TryAddSingleton<IGrainlessRecords>(provider => provider.GetRequiredService<JobRouter>());
        services.AddGrainService<JobService>();
        services.TryAddSingleton<JobCommands>();
        services.TryAddSingleton<JobIntake>();
        services.TryAddSingleton<JobReader>();
        services.TryAddSingleton<JobOwners>();
        services.TryAddSingleton<KeyContexts>();

        services.TryAddSingleton<JobRates>();
        services.TryAddSingleton<JobCounter>();
        services.AddHostedService<JobMonitor>();
        services.AddHostedService<StrandedJobMonitor>();
        services.AddHostedService<JobConversionService>();
        return services;
    }

    /// <summary>Prepares the serializer for the row of the first job, if the application has any class.</summary>
    private sealed class JobWarmUp(IEnumerable<JobRegistration> jobs) : IWarmedFeature
    {
        public void WarmUp()
        {
            if (jobs.Any()) _ = StateJson.Write(new JobState { Input = new JsonText("{}"), Nonce = 0, StartedAt = default, Version = 0 });
        }
    }
}
