using Actors.Records;
using Actors.Storage;
using Actors.Sweeping;
using Actors.Upgrades;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Measures how far all subscriptions are behind, also those that nobody handles, and keeps the events that they need. Every silo does this for all.
/// </summary>
internal sealed partial class SubscriptionMonitor(IRecordStore store, IGrainFactory grains, TimeProvider time, ILogger<SubscriptionMonitor> logger)
    : BackgroundService, IEventConsumer
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    /// <summary>Covers differences between the clocks of this process and the database.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    private readonly SubscriptionLagReader _lag = new(grains);

    public async Task<TimeSpan> NeedsAsync(CancellationToken cancellationToken)
    {
        var needed = TimeSpan.Zero;
        foreach (var (_, state) in await ListAsync(cancellationToken).ConfigureAwait(false))
        {
            if (await _lag.NeedsSinceAsync(state, cancellationToken).ConfigureAwait(false) is not { } since) continue;
            var age = time.GetUtcNow() - since + Margin;
            if (age > needed) needed = age;
        }

        return needed < SubscriptionRules.RetentionMax ? needed : SubscriptionRules.RetentionMax;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            await MeasureAsync(stoppingToken).ConfigureAwait(false);
            await Task.Delay(Period, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task MeasureAsync(CancellationToken stopping)
    {
        try
        {
            var measured = new List<SubscriptionMeasure>();
            foreach (var (name, state) in await ListAsync(stopping).ConfigureAwait(false))
            {
                await StopIfLostAsync(name, state, stopping).ConfigureAwait(false);
                var lag = await _lag.ReadAsync(state, time.GetUtcNow(), countMax: 0, stopping).ConfigureAwait(false);
                var failed = state.Lanes.SelectMany(lane => lane.Failed).ToLookup(one => one.RetryAt is null);
                measured.Add(new SubscriptionMeasure(name, lag.Age, failed[true].Count(), failed[false].Count()));
            }

            SubscriptionInstruments.Measured(measured);
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
            // The silo stops.
        }
        catch (Exception exception)
        {
            // No value is better than an old one.
            SubscriptionInstruments.Measured([]);
            LogUnmeasured(exception);
        }
    }

    /// <summary>Reports lost events in the place of a subscriber, because there may be none. The report does not count if the lane has moved since it was read.</summary>
    private async Task StopIfLostAsync(string name, SubscriptionState state, CancellationToken cancellationToken)
    {
        if (state.Status == SubscriptionStatus.Stopped) return;
        foreach (var (number, lane) in state.Lanes.Index().DistinctBy(one => one.Item.Position))
        {
            if (!await _lag.HasLostAsync(lane, cancellationToken).ConfigureAwait(false)) continue;
            var report = new SyncLane { Lane = number, Term = lane.Term, Epoch = state.Epoch, Reports = lane.Reports, Fault = SubscriptionRules.EventsLost };
            await grains.GetRecordGrain<ISubscriptionGrain>(GrainTypes.Subscription, name).SyncAsync(report, cancellationToken).ConfigureAwait(false);
            return;
        }
    }

    private async Task<IEnumerable<(string Name, SubscriptionState State)>> ListAsync(CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.Subscription, Limit = RecordQuery.LimitMax };
        var records = await store.AskAsync(one => one.ListAsync(query, cancellationToken)).ConfigureAwait(false);
        return records.Select(record => (record.Key.Key, StoredRows.Read<SubscriptionState>(record)));
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not determine how far subscriptions are behind. Retrying.")]
    private partial void LogUnmeasured(Exception exception);
}
