using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Actors.Cluster;
using Actors.Hosting;
using Actors.Outboxes;
using Actors.Schedules;
using Microsoft.Extensions.Logging;

namespace Actors.Overview;

/// <summary>
/// Counts the problems that <c>actors doctor</c> reports and no other metric shows, from the answers that the command gets. It reads
/// nothing while nobody collects the metric.
/// </summary>
internal sealed class ProblemGauge(IGrainFactory grains, TimeProvider time, ILogger<ProblemGauge> logger)
    : PeriodicService("count the problems of the cluster", time, logger)
{
    internal static readonly TimeSpan Period = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    // No index has their warnings, so all schedules are read.
    private static readonly TimeSpan SchedulesAgeMax = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, long> _counts = new();
    private volatile bool _isCollected;
    private long? _readAt;
    private long? _schedulesReadAt;
    private bool _hasFailed;

    internal IEnumerable<Measurement<long>> Observe()
    {
        _isCollected = true;
        return _counts.Select(count => new Measurement<long>(count.Value, new KeyValuePair<string, object?>("problem", count.Key)));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter(ClusterInstruments.MeterName);
        meter.CreateObservableGauge("actors.problems", Observe, "{problem}", "What 'actors doctor' reports, and no other metric shows.");
        await RepeatAsync(ReadAsync, Period, stoppingToken, waitsFirst: true).ConfigureAwait(false);
    }

    protected override void OnFailed(Exception exception)
    {
        _hasFailed = true;
        base.OnFailed(exception);
    }

    private async Task ReadAsync(CancellationToken stopping)
    {
        if (!_isCollected || IsFresh(_readAt, AgeMax)) return;
        _isCollected = false;
        _hasFailed = false;
        _readAt = Time.GetTimestamp();

        // Each by itself, because the overview fails while a database is down. What cannot be read keeps its last count.
        await TryAsync(ReadStoreAsync, stopping).ConfigureAwait(false);
        await TryAsync(ReadOverviewAsync, stopping).ConfigureAwait(false);
        await TryAsync(ReadOutboxesAsync, stopping).ConfigureAwait(false);
        if (!IsFresh(_schedulesReadAt, SchedulesAgeMax)) await TryAsync(ReadSchedulesAsync, stopping).ConfigureAwait(false);
        _counts["unknown"] = _hasFailed ? 1 : 0;
    }

    private bool IsFresh(long? readAt, TimeSpan ageMax) => readAt is { } at && Time.GetElapsedTime(at) < ageMax;

    private async Task ReadStoreAsync(CancellationToken stopping)
    {
        var store = await grains.GetGrain<IStoreGrain>("0").DescribeAsync(stopping).ConfigureAwait(false);
        _counts["database-down"] = store.Databases.Count(database => database is { Fault: not null, Role: not "removed" });
        _counts["store-fault"] = store.Fault is null ? 0 : 1;
    }

    private async Task ReadOverviewAsync(CancellationToken stopping)
    {
        var overview = await grains.GetGrain<IOverviewGrain>("0").DescribeAsync(stopping).ConfigureAwait(false);
        _counts["stranded"] = overview.StrandedSagas.Length;
        _counts["vacant-role"] = overview.VacantRoles.Length;
        _counts["vacant-group"] = overview.VacantGroups.Length;
        _counts["subscription"] = overview.SubscriptionProblems.Length;
        _counts["timer"] = overview.TimerProblems.Length;
        _counts["schedule-run"] = overview.ScheduleProblems.Length;
    }

    private async Task ReadOutboxesAsync(CancellationToken stopping)
    {
        var outboxes = await grains.GetGrain<IOutboxGrain>(OutboxRules.GrainKey).ListAsync(stopping).ConfigureAwait(false);
        _counts["outbox"] = outboxes.Length;
    }

    private async Task ReadSchedulesAsync(CancellationToken stopping)
    {
        var index = grains.GetGrain<IScheduleIndexGrain>("0");
        var request = new ListSchedules { Limit = 1000 };
        var (warned, orphaned) = (0, 0);
        do
        {
            var page = await index.ListAsync(request, stopping).ConfigureAwait(false);
            if (page.Refusal is { } refusal) throw new ActorsException(refusal);
            warned += page.Items.Count(schedule => schedule.Warning is not null);
            orphaned += page.Items.Count(schedule => schedule.IsOrphaned);
            request = request with { Cursor = page.NextCursor };
        }
        while (request.Cursor is not null);
        _counts["schedule-times"] = warned;
        _counts["schedule-orphaned"] = orphaned;
        _schedulesReadAt = Time.GetTimestamp();
    }
}
