using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Actors.Cluster;
using Actors.Hosting;
using Microsoft.Extensions.Logging;
using static Actors.Overview.FindingCode;

namespace Actors.Overview;

/// <summary>Counts the findings for which alerts have no other metric. It reads nothing while nobody collects the metric.</summary>
internal sealed class ProblemGauge(IGrainFactory grains, TimeProvider time, ILogger<ProblemGauge> logger)
    : PeriodicService("count the problems of the cluster", time, logger)
{
    internal static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    /// <summary>The values of the label "problem", with the findings that each counts.</summary>
    internal static readonly (string Label, ClusterPart Part, FindingCode[] Codes)[] Series =
    [
        ("database-down", ClusterPart.Store, [DatabaseDown]),
        ("store-fault", ClusterPart.Store, [StoreFault]),
        ("store-disk-low", ClusterPart.Store, [StoreDiskLow]),
        ("transaction-old", ClusterPart.Store, [TransactionOld]),
        ("backup-old", ClusterPart.Store, [BackupOld]),
        ("stranded", ClusterPart.Work, [SagasStranded, JobsStranded]),
        ("jobs-behind", ClusterPart.Work, [JobsBehind]),
        ("vacant-role", ClusterPart.Work, [RoleVacant]),
        ("vacant-group", ClusterPart.Work, [GroupVacant]),
        ("subscription", ClusterPart.Work, [SubscriptionStopped, SubscriptionDeadLetters, SubscriptionSelection, SubscriptionBehind]),
        ("timer", ClusterPart.Work, [TimerFailing]),
        ("schedule-run", ClusterPart.Work, [ScheduleRunNotDone]),
        ("schedule-failing", ClusterPart.Schedules, [ScheduleFailing]),
        ("schedule-orphaned", ClusterPart.Schedules, [ScheduleOrphaned]),
        ("schedule-times", ClusterPart.Schedules, [ScheduleTimes]),
        ("outbox", ClusterPart.Outboxes, [OutboxSilent, OutboxFailed, OutboxUnreadable]),
        ("bad-record", ClusterPart.Work, [FindingCode.BadRecord]),
    ];

    private static readonly TimeSpan AgeMax = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, long> _counts = new();
    private volatile bool _isCollected;
    private long? _readAt;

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
        _counts["unknown"] = 1;
        base.OnFailed(exception);
    }

    private async Task ReadAsync(CancellationToken stopping)
    {
        var isFresh = _readAt is { } at && Time.GetElapsedTime(at) < AgeMax;
        if (!_isCollected || isFresh) return;
        _isCollected = false;
        _readAt = Time.GetTimestamp();

        var report = await grains.GetGrain<IFindingGrain>("0").CheckAsync(stopping).ConfigureAwait(false);
        foreach (var (label, part, codes) in Series)
        {
            // What cannot be read keeps its last count, so that an outage ends no alert.
            if (!report.Unchecked.Contains(part)) _counts[label] = report.Items.Count(finding => codes.Contains(finding.Code));
        }

        _counts["unknown"] = report.Unchecked.IsEmpty ? 0 : 1;
    }
}
