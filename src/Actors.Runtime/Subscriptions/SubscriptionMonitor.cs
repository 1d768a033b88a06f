using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Actors.Sweeping;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>
/// Measures how far all subscriptions are behind, also those that nobody handles, and keeps the events that they need. Every silo reports
/// all of them, and <see cref="SubscriptionLagGrain"/> reads the feed once for all silos.
/// </summary>
internal sealed partial class SubscriptionMonitor(
    StoreListings store, StoreEvents feed, IGrainFactory grains, TimeProvider time, ILogger<SubscriptionMonitor> logger)
    : PeriodicService("determine how far subscriptions are behind", time, logger), IEventConsumer
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    /// <summary>Covers differences between the clocks of this process and the database.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    /// <summary>A day before events are deleted at the latest.</summary>
    private static readonly TimeSpan PassAge = SubscriptionRules.RetentionMax - TimeSpan.FromDays(1);

    private readonly SubscriptionLagReader _lag = new(grains);
    private readonly UnselectedEvents _unselected = new(grains);
    private volatile Dictionary<string, SubscriptionMeasure> _latest = [];

    /// <summary>Measures all subscriptions by their current states and the last reading of the feed.</summary>
    internal async Task<IReadOnlyList<SubscriptionMeasure>> ReadAsync(CancellationToken cancellationToken)
    {
        var subscriptions = await ListAsync(cancellationToken).ConfigureAwait(false);
        return [.. subscriptions.Select(found => Refresh(found.Name, found.State))];

        SubscriptionMeasure Refresh(string name, SubscriptionState state)
        {
            var isKnown = _latest.TryGetValue(name, out var latest) && latest.State.Epoch == state.Epoch;
            return isKnown ? latest! with { State = state } : new SubscriptionMeasure(name, state, Unread: default, Time.GetUtcNow());
        }
    }

    public async Task<TimeSpan> NeedsAsync(CancellationToken cancellationToken)
    {
        var needed = TimeSpan.Zero;
        var expiring = Time.GetUtcNow() - PassAge;
        var everything = Time.GetUtcNow() - DateTimeOffset.UnixEpoch;
        foreach (var row in await Scan(cancellationToken).ToListAsync(cancellationToken).ConfigureAwait(false))
        {
            // Nothing says which events a subscription needs that cannot be read.
            if (store.ReadOrSkip(SubscriptionState.Type, row) is not { } state) return everything;
            if (await _lag.NeedsSinceAsync(state, cancellationToken).ConfigureAwait(false) is not { } since) continue;

            // If the subscription has changed meanwhile, all events stay until the next round.
            if (since < expiring && !await _unselected.PassAsync(row.Key.Key, state, expiring, cancellationToken).ConfigureAwait(false))
            {
                return everything;
            }

            var age = Time.GetUtcNow() - since + Margin;
            if (age > needed) needed = age;
        }

        return needed < SubscriptionRules.RetentionMax ? needed : SubscriptionRules.RetentionMax;
    }

    /// <summary>Reads the feed for all subscriptions. Those that cannot be measured are left out.</summary>
    internal async Task<ImmutableArray<LagReading>> ReadFeedAsync(CancellationToken stopping)
    {
        var readings = ImmutableArray.CreateBuilder<LagReading>();
        foreach (var (name, state) in await ListAsync(stopping).ConfigureAwait(false))
        {
            if (await MeasureAsync(name, state, stopping).ConfigureAwait(false) is not { } measure) continue;
            readings.Add(new LagReading(name, state.Epoch, measure.Unread.Count, measure.Unread.Oldest, measure.Now));
        }

        return readings.ToImmutable();
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RepeatAsync(MeasureAsync, Period, stoppingToken);

    protected override void OnFailed(Exception exception)
    {
        // No value is better than an old one.
        SubscriptionInstruments.Measured([]);
        base.OnFailed(exception);
    }

    private async Task MeasureAsync(CancellationToken stopping)
    {
        var states = (await ListAsync(stopping).ConfigureAwait(false)).ToDictionary(found => found.Name, found => found.State);
        var shared = grains.GetGrain<ISubscriptionLagGrain>("0");
        var readings = states.Count == 0 ? [] : await shared.ReadAsync(stopping).ConfigureAwait(false);
        var measured = new List<SubscriptionMeasure>();
        foreach (var reading in readings)
        {
            if (!states.TryGetValue(reading.Name, out var state)) continue;
            var unread = reading.Epoch == state.Epoch ? new UnreadEvents(reading.Events, reading.Oldest) : default;
            measured.Add(new SubscriptionMeasure(reading.Name, state, unread, reading.At));
        }

        _latest = measured.ToDictionary(measure => measure.Name);
        SubscriptionInstruments.Measured(measured);
    }

    /// <summary>Returns null if the subscription cannot be measured, which must not hide the others. An outage ends the round.</summary>
    private async Task<SubscriptionMeasure?> MeasureAsync(string name, SubscriptionState state, CancellationToken stopping)
    {
        try
        {
            await StopIfLostAsync(name, state, stopping).ConfigureAwait(false);
            var unread = await _lag.FindOldestAsync(state, Time.GetUtcNow(), stopping).ConfigureAwait(false);
            return new SubscriptionMeasure(name, state, unread, Time.GetUtcNow());
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            await feed.AskAsync(one => one.FeedEndAsync(stopping)).ConfigureAwait(false);
            LogOneUnmeasured(Logger, exception, name);
            return null;
        }
    }

    /// <summary>Reports lost events in the place of a subscriber, because there may be none. The report does not count if the lane has moved since it was read.</summary>
    private async Task StopIfLostAsync(string name, SubscriptionState state, CancellationToken cancellationToken)
    {
        if (state.Status == SubscriptionStatus.Stopped) return;
        foreach (var number in SubscriptionLagReader.BusyLanes(state, Time.GetUtcNow()).DistinctBy(lane => state.Lanes[lane].Position))
        {
            var lane = state.Lanes[number];
            if (!await _lag.HasLostAsync(lane, cancellationToken).ConfigureAwait(false)) continue;
            var report = new SyncLane { Lane = number, Term = lane.Term, Epoch = state.Epoch, Reports = lane.Reports, Fault = SubscriptionRules.EventsLost };
            await grains.GetRecordGrain<ISubscriptionGrain>(GrainTypes.Subscription, name).SyncAsync(report, cancellationToken).ConfigureAwait(false);
            return;
        }
    }

    private async Task<IEnumerable<(string Name, SubscriptionState State)>> ListAsync(CancellationToken cancellationToken)
    {
        var found = Scan(cancellationToken).WithStates(store, SubscriptionState.Type).Select(read => (read.Row.Key.Key, read.State));
        return await found.ToListAsync(cancellationToken).ConfigureAwait(false);
    }

    private IAsyncEnumerable<StoredRecord> Scan(CancellationToken cancellationToken)
        => RecordScans.ByKey(store, new RecordQuery { Kind = GrainTypes.Subscription, Limit = RecordQuery.LimitMax }, cancellationToken);

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "Could not determine how far the subscription '{Subscription}' is behind. Retrying.")]
    private static partial void LogOneUnmeasured(ILogger logger, Exception exception, string subscription);
}
