using System.Diagnostics.Metrics;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>The gauges for backups, recoveries and plans. The databases are asked at intervals, and never for a scrape.</summary>
internal sealed class StoreGauges(StoreAdministration store, StoreRecords records, TimeProvider time, ILogger<StoreGauges> logger)
    : PeriodicService("read the state of the store", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private volatile Reading? _last;

    /// <summary>Has no value if no backup is known.</summary>
    internal IEnumerable<double> BackupAge() => Read(last => (last.Status.BackupAge + Time.GetElapsedTime(last.At))?.TotalSeconds);

    internal IEnumerable<double> HoldLeft() => Read(last => records.HoldLeft(last.Status.Epoch).TotalSeconds);

    internal IEnumerable<double> SlotsLeft() => Read(last => last.Status.Plan is { IsCancelled: false } plan ? plan.Total - plan.Moved : 0);

    internal IEnumerable<double> Obstacles() => Read(last => last.Status.Plan?.Obstacle is null ? 0 : 1);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter(ClusterInstruments.MeterName);
        Gauge("actors.store.backup.age", BackupAge, "s", "Age of the last backup that 'actors store backup' has made.");
        Gauge("actors.store.hold", HoldLeft, "s", "Time until locks, roles and partitions are granted after a restore.");
        Gauge("actors.store.plan.slots", SlotsLeft, "{slot}", "Slots that the plan to add or drain a database has to move.");
        Gauge("actors.store.plan.obstacles", Obstacles, "{obstacle}", "1 while something keeps the plan from completing.");
        await RepeatAsync(ReadAsync, Period, stoppingToken).ConfigureAwait(false);

        void Gauge(string name, Func<IEnumerable<double>> read, string unit, string description)
            => meter.CreateObservableGauge(name, () => read().Select(value => new Measurement<double>(value)), unit, description);
    }

    private async Task ReadAsync(CancellationToken stopping)
        => _last = new Reading(await store.DescribeAsync(stopping).ConfigureAwait(false), Time.GetTimestamp());

    private IEnumerable<double> Read(Func<Reading, double?> value) => _last is { } last && value(last) is { } known ? [known] : [];

    private sealed record Reading(StoreStatus Status, long At);
}
