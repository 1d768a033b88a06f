using System.Diagnostics.Metrics;
using Actors.Attempts;
using Actors.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Reports this silo's rates to <see cref="JobStatisticsGrain"/>, and gets the metric "actors.job.age" from it. It calls nothing while no
/// job has ended for an hour, and nobody collects the metric.
/// </summary>
internal sealed class JobMonitor(IGrainFactory grains, JobRates rates, TimeProvider time, ILogger<JobMonitor> logger)
    : PeriodicService("measure the rates and the backlogs of jobs", time, logger)
{
    internal static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private volatile Measurement<double>[] _ages = [];
    private volatile bool _isCollected;

    private IJobStatisticsGrain Statistics => grains.GetGrain<IJobStatisticsGrain>(JobStatistics.GrainKey);

    internal IEnumerable<Measurement<double>> Observe()
    {
        _isCollected = true;
        return _ages;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var meter = new Meter(SagaInstruments.MeterName);
        meter.CreateObservableGauge(
            "actors.job.age", Observe, "s", "How long the oldest waiting job of a class has been due, in the whole cluster. 0 in a pause.");
        await RepeatAsync(MeasureAsync, Period, stoppingToken, waitsFirst: true).ConfigureAwait(false);
    }

    protected override void OnFailed(Exception exception)
    {
        // No value is better than an old one.
        _ages = [];
        base.OnFailed(exception);
    }

    private async Task MeasureAsync(CancellationToken stopping)
    {
        var report = rates.Report();
        if (!report.Minutes.IsEmpty) await Statistics.ReportAsync(report, stopping).ConfigureAwait(false);
        if (!_isCollected) return;

        _isCollected = false;
        var ages = await Statistics.ReadAgesAsync(stopping).ConfigureAwait(false);
        _ages = [.. ages.Select(age => MeasurementOf(age.Key, age.Value))];
    }

    private static Measurement<double> MeasurementOf(string name, TimeSpan age)
        => new(age.TotalSeconds, new KeyValuePair<string, object?>("definition", name));
}
