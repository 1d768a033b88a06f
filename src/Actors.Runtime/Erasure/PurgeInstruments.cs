using System.Diagnostics.Metrics;

namespace Actors.Erasure;

/// <summary>The metrics of purges, from the meter "Actors.Erasure".</summary>
internal static class PurgeInstruments
{
    private static readonly Meter Meter = new("Actors.Erasure");
    private static readonly Counter<long> Records = Meter.CreateCounter<long>(
        "actors.purge.records", "{record}", "Entities and sagas that were purged.");

    private static readonly Counter<long> Failures = Meter.CreateCounter<long>(
        "actors.purge.failures", "{attempt}", "Attempts of purges that failed, and are retried.");

    /// <summary>Starts the series at 0, so that a rate includes the first increment.</summary>
    internal static void Begin()
    {
        Records.Add(0);
        Failures.Add(0);
    }

    internal static void Purged(int records) => Records.Add(records);

    internal static void Failed() => Failures.Add(1);
}
