using System.Diagnostics.Metrics;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>The gauges for backups, recoveries and plans. The databases are asked at intervals, and never for a scrape.</summary>
internal sealed class StoreGauges(IStoreAdministration store, IRecords records, TimeProvider time, ILogger<StoreGauges> logger)
    : PeriodicService("read the state of the store", time, logger)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(15);

    private volatile Reading? _last;

    /// <summary>Has no value if no backup is known.</summary>
    internal IEnumerable<double> BackupAge()
    {
        if (_last is { Status.BackupAge: { } age } last) yield return (age + Time.GetElapsedTime(last.At)).TotalSeconds;
    }

    internal IEnumerable<double> HoldLeft()
    {
        if (_last is { } last) yield return records.HoldLeft(last.Status.Epoch).TotalSeconds;
    }

    internal IEnumerable<double> SlotsLeft()
    {
        if (_last is { } last) yield return last.Status.Plan is { IsCancelled: false } plan ? plan.Total - plan.Moved : 0;
    }

    internal IEnumerable<double> Obstacles()
    {
        if (_last is { } last) yield return last.Status.Plan?.Obstacle is null ? 0 : 1;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter(ClusterInstruments.MeterName);
        meter.CreateObservableGauge(
            "actors.store.backup.age", () => Measure(BackupAge()), "s", "Age of the last backup that 'actors store backup' has made.");
        meter.CreateObservableGauge(
            "actors.store.hold", () => Measure(HoldLeft()), "s", "Time until locks, roles and partitions are granted after a restore.");
        meter.CreateObservableGauge(
            "actors.store.plan.slots", () => Measure(SlotsLeft()), "{slot}", "Slots that the plan to add or drain a database has to move.");
        meter.CreateObservableGauge(
            "actors.store.plan.obstacles", () => Measure(Obstacles()), "{obstacle}", "1 while something keeps the plan from completing.");
        await RepeatAsync(ReadAsync, Period, stoppingToken).ConfigureAwait(false);
    }

    private async Task ReadAsync(CancellationToken stopping)
        => _last = new Reading(await store.DescribeAsync(stopping).ConfigureAwait(false), Time.GetTimestamp());

    private static IEnumerable<Measurement<double>> Measure(IEnumerable<double> values)
        => values.Select(value => new Measurement<double>(value));

    private sealed record Reading(StoreStatus Status, long At);
}
