using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Sweeping;

/// <summary>
/// Removes expired receipts and old events every minute. Separate from the sweeps because it may take long. All silos share the work;
/// none waits for rows that another one is removing.
/// </summary>
internal sealed class PurgeService(
    StoreAdministration store, IEnumerable<IEventConsumer> consumers, IOptions<SweepOptions> options, TimeProvider time, ILogger<PurgeService> logger)
    : PeriodicService("remove expired receipts and old events", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromMinutes(1);

    /// <summary>
    /// A test host holds this while it moves its clock. Its store in memory would otherwise subtract an age from before the move from a
    /// time after it, and remove events that are needed.
    /// </summary>
    internal Lock ClockGate { get; } = new();

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(PurgeAsync, Period, stoppingToken);

    private async Task PurgeAsync(CancellationToken stopping)
    {
        if (store.IsPaused) return;
        var started = Time.GetTimestamp();
        var retention = options.Value.EventRetention;
        foreach (var consumer in consumers)
        {
            var needed = await consumer.NeedsAsync(stopping).ConfigureAwait(false);
            if (needed > retention) retention = needed;
        }

        // The needed events have aged meanwhile, by much if the process was suspended.
        Task purging;
        lock (ClockGate) purging = store.PurgeAsync(retention + Time.GetElapsedTime(started), stopping);
        await purging.ConfigureAwait(false);
    }
}

/// <summary>Something that reads events later, so that they must be kept.</summary>
internal interface IEventConsumer
{
    /// <summary>Returns the age of the oldest event that is still needed. If it throws, nothing is removed.</summary>
    Task<TimeSpan> NeedsAsync(CancellationToken cancellationToken);
}
