using System.Diagnostics.Metrics;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>The gauges for backups, recoveries, plans and sizes. The databases are asked at intervals, and never for a scrape.</summary>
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

    internal IEnumerable<double> Paused() => [records.AwaitsResume ? 1 : 0];

    internal IEnumerable<Measurement<double>> Unwritable() => ReadEach(usage => usage.WriteFault is null ? 0 : 1);

    internal IEnumerable<Measurement<double>> FreeBytes() => ReadEach(usage => usage.FreeBytes);

    internal IEnumerable<Measurement<double>> TransactionAge() => ReadEach(usage => usage.OldestTransaction?.TotalSeconds);

    internal IEnumerable<Measurement<double>> Sizes()
    {
        foreach (var (database, usage) in Measured())
        {
            yield return new Measurement<double>(usage.Records.Bytes, database, new("table", "records"));
            yield return new Measurement<double>(usage.Receipts.Bytes, database, new("table", "receipts"));
            yield return new Measurement<double>(usage.Events.Bytes, database, new("table", "events"));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter(ClusterInstruments.MeterName);
        Gauge("actors.store.backup.age", BackupAge, "s", "Age of the last backup that 'actors store backup' has made.");
        Gauge("actors.store.hold", HoldLeft, "s", "Time until locks, roles and partitions are granted after a restore.");
        Gauge("actors.store.plan.slots", SlotsLeft, "{slot}", "Slots that the plan to add or drain a database has to move.");
        Gauge("actors.store.plan.obstacles", Obstacles, "{obstacle}", "1 while something keeps the plan from completing.");
        Gauge("actors.store.paused", Paused, "{store}", "1 while the store waits for 'actors store resume'.");
        meter.CreateObservableGauge("actors.store.unwritable", Unwritable, "{database}", "1 while a database accepts no writes.");
        meter.CreateObservableGauge("actors.store.size", Sizes, "By", "Estimated size of records, receipts and events.");
        meter.CreateObservableGauge("actors.store.disk.free", FreeBytes, "By", "Free space on the disk of a SQLite file.");
        meter.CreateObservableGauge("actors.store.transaction.age", TransactionAge, "s", "Age of PostgreSQL's oldest open transaction.");
        await RepeatAsync(ReadAsync, Period, stoppingToken).ConfigureAwait(false);

        void Gauge(string name, Func<IEnumerable<double>> read, string unit, string description)
            => meter.CreateObservableGauge(name, () => read().Select(value => new Measurement<double>(value)), unit, description);
    }

    private async Task ReadAsync(CancellationToken stopping)
        => _last = new Reading(await store.DescribeAsync(stopping).ConfigureAwait(false), Time.GetTimestamp());

    private IEnumerable<double> Read(Func<Reading, double?> value) => _last is { } last && value(last) is { } known ? [known] : [];

    private IEnumerable<Measurement<double>> ReadEach(Func<DatabaseUsage, double?> value)
    {
        foreach (var (database, usage) in Measured())
        {
            if (value(usage) is { } known) yield return new Measurement<double>(known, database);
        }
    }

    private IEnumerable<(KeyValuePair<string, object?> Tag, DatabaseUsage Usage)> Measured()
    {
        foreach (var database in _last?.Status.Databases ?? [])
        {
            if (database is { Usage: { } usage, Role: not DatabaseRole.Removed }) yield return (new("database", database.Id), usage);
        }
    }

    private sealed record Reading(StoreStatus Status, long At);
}
