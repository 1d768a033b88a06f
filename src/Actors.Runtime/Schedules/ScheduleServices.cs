using Actors.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace Actors.Schedules;

/// <summary>Adds schedules to a silo.</summary>
internal static class ScheduleServices
{
    internal static void AddSchedules(this IServiceCollection services)
    {
        services.TryAddSingleton<ScheduleTargets>();
        services.TryAddSingleton<EarlierRuns>();
        services.TryAddSingleton<RunOutcomes>();
        services.TryAddSingleton<ZoneRulesLog>();
        services.TryAddSingleton<DeclaredSchedules>();
        services.AddHostedService(provider => provider.GetRequiredService<DeclaredSchedules>());
        services.TryAddSingleton<ScheduleOrphans>();
        services.AddGrainService<ScheduleBuildService>();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<Registrations>, DeclaredScheduleValidator>());
    }
}
