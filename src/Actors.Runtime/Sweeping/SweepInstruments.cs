using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Storage;

namespace Actors.Sweeping;

/// <summary>Metrics of the sweepers. The meter is "Actors.Sweeping".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class SweepInstruments
{
    public const string MeterName = "Actors.Sweeping";

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Due = Meter.CreateCounter<long>("actors.sweep.due", "{record}", "Due records that were found.");
    private static readonly Counter<long> Failures = Meter.CreateCounter<long>(
        "actors.sweep.failures", "{record}", "Records whose grains could not be woken. They are retried.");

    private static readonly Histogram<double> Lag = Meter.CreateDurationHistogram(
        "actors.sweep.lag", "How long the oldest due record of a sweep had been due; 0 if there was none. Compares the clocks of two machines.");

    private static readonly Histogram<double> Duration = Meter.CreateDurationHistogram(
        "actors.sweep.duration", "Duration of sweeps, including the calls to the grains that they woke.");

    /// <summary>Starts the counters at 0, so that the first increment is visible.</summary>
    internal static void Begin()
    {
        foreach (var counter in new[] { Due, Failures }) counter.Add(0);
    }

    internal static void Found(int records, TimeSpan lag)
    {
        Due.Add(records);
        Lag.Record(Math.Max(0, lag.TotalSeconds));
    }

    internal static void Failed() => Failures.Add(1);

    internal static void Swept(TimeSpan elapsed) => Duration.Record(elapsed.TotalSeconds);
}
