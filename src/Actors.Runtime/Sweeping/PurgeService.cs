using Actors.Storage;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>
/// Removes expired receipts and old events every minute. Separate from the sweeps because it may take long. All silos share the work;
/// none waits for rows that another one is removing.
/// </summary>
internal sealed partial class PurgeService(
    IStoreAdministration store, IEnumerable<IEventConsumer> consumers, IOptions<SweepOptions> options, TimeProvider time, ILogger<PurgeService> logger)
    : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (true)
            {
                await PurgeAsync(stoppingToken).ConfigureAwait(false);
                await Task.Delay(Period, time, stoppingToken).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Another silo, or the next start, removes the rest.
        }
    }

    private async Task PurgeAsync(CancellationToken stopping)
    {
        try
        {
            var started = time.GetTimestamp();
            var retention = options.Value.EventRetention;
            foreach (var consumer in consumers)
            {
                var needed = await consumer.NeedsAsync(stopping).ConfigureAwait(false);
                if (needed > retention) retention = needed;
            }

            // The needed events have aged meanwhile, by much if the process was suspended.
            await store.PurgeAsync(retention + time.GetElapsedTime(started), stopping).ConfigureAwait(false);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            LogPurgeFailed(exception);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not remove expired receipts and old events. Retrying in a minute.")]
    private partial void LogPurgeFailed(Exception exception);
}

/// <summary>Something that reads events later, so that they must be kept.</summary>
internal interface IEventConsumer
{
    /// <summary>Returns the age of the oldest event that is still needed. If it throws, nothing is removed.</summary>
    Task<TimeSpan> NeedsAsync(CancellationToken cancellationToken);
}
