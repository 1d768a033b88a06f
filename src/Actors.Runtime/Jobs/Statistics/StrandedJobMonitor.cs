using Actors.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Logs the jobs whose class no silo has, once for each name. They can wait for months before anybody misses them.</summary>
internal sealed partial class StrandedJobMonitor(
    IGrainFactory grains, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<StrandedJobMonitor> logger)
    : PeriodicService("check whether the silos have the classes of all jobs", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private readonly HashSet<string> _logged = [];

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await WhenStartedAsync(lifetime, stoppingToken).ConfigureAwait(false);
        await RepeatAsync(CheckAsync, Period, stoppingToken).ConfigureAwait(false);
    }

    private async Task CheckAsync(CancellationToken stopping)
    {
        var statistics = grains.GetGrain<IJobStatisticsGrain>(JobStatistics.GrainKey);
        foreach (var jobs in await statistics.FindStrandedAsync(stopping).ConfigureAwait(false))
        {
            if (_logged.Add(jobs.Definition)) LogStranded(Logger, jobs.Definition, jobs.Count, jobs.Id, jobs.Remedy);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Jobs '{Job}' whose class no silo has: {Count}. One is '{Id}'. {Remedy}")]
    private static partial void LogStranded(ILogger logger, string job, long count, string id, string remedy);
}
