using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Clustering;

/// <summary>How much Orleans logs.</summary>
internal static class OrleansLogLevels
{
    private static readonly (string Category, LogLevel Level)[] Levels =
    [
        // About 200 lines when a silo starts and stops, and 50 when a client does.
        ("Orleans", LogLevel.Warning),
        ("Orleans.Runtime.Silo", LogLevel.Error),
        ("Orleans.Runtime.Watchdog", LogLevel.Error),
        ("Polly", LogLevel.Warning),

        // A stack trace for every refused connection. ClusterTls logs the reason.
        ("Orleans.Connections.Security", LogLevel.Error),

        // Orleans logs with the names of these classes which grains they watch.
        ("Actors.Cluster.DatabaseProbe", LogLevel.Warning),
        ("Actors.Cluster.StoreIdService", LogLevel.Warning),
        ("Actors.Jobs.JobClassService", LogLevel.Warning),
        ("Actors.Jobs.JobService", LogLevel.Warning),
        ("Actors.Locks.LockQueueService", LogLevel.Warning),
        ("Actors.Overview.BadRecordService", LogLevel.Warning),
        ("Actors.Sagas.SagaBuildService", LogLevel.Warning),
        ("Actors.Schedules.ScheduleBuildService", LogLevel.Warning),
        ("Actors.Erasure.RunningMethodService", LogLevel.Warning),
        ("Actors.Hosting.SiloDrainService", LogLevel.Warning),
        ("Actors.Records.CommitWitnessService", LogLevel.Warning),

        // Twice a second while a client waits for its silos. SiloRetryFilter logs it once, with the name of the cluster.
        ("Orleans.Messaging.GatewayManager", LogLevel.Error),
    ];

    /// <summary>Sets the levels. Settings such as <c>Logging:LogLevel:Orleans</c> override them.</summary>
    internal static IServiceCollection AddOrleansLogLevels(this IServiceCollection services)
    {
        services.Configure<LoggerFilterOptions>(AddRules);
        services.AddSingleton(new Categories([.. Levels.Select(level => level.Category)]));
        FilteringLoggerFactory.AddTo(services);
        return services;
    }

    private static void AddRules(LoggerFilterOptions logging)
    {
        // The first rules have the lowest priority.
        foreach (var (category, level) in Levels) logging.Rules.Insert(0, new LoggerFilterRule(null, category, level, null));
    }

    /// <summary>The categories that have a level. A host whose Orleans the application has set up lacks this service.</summary>
    internal sealed record Categories(IReadOnlyList<string> Names);
}
