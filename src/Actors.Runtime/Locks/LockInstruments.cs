using System.ComponentModel;
using System.Diagnostics.Metrics;
using Actors.Storage;
using Actors.Telemetry;

namespace Actors.Locks;

/// <summary>The metrics of locks: meter "Actors.Locks".</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class LockInstruments
{
    public const string MeterName = "Actors.Locks";

    /// <summary>The sum of the holders of all active locks.</summary>
    internal static readonly Tally Holders = new();

    /// <summary>The sum of the waiters of all active locks.</summary>
    internal static readonly Tally Waiters = new();

    private static readonly Meter Meter = new(MeterName);
    private static readonly Counter<long> Grants = Meter.CreateCounter<long>("actors.lock.grants", "{grant}", "Leases that were granted, by mode.");
    private static readonly Counter<long> Ends = Meter.CreateCounter<long>("actors.lock.ends", "{grant}", "Leases that ended, by how they ended.");
    private static readonly Counter<long> Refusals = Meter.CreateCounter<long>("actors.lock.refusals", "{request}", "Refused requests, by error code.");
    private static readonly ObservableGauge<long> HeldNow = Meter.CreateObservableGauge(
        "actors.lock.holders", static () => Holders.Sum, "{grant}", "Current leases of the locks that are active on this silo.");
    private static readonly ObservableGauge<long> WaitingNow = Meter.CreateObservableGauge(
        "actors.lock.waiters", static () => Waiters.Sum, "{request}", "Requests that wait for the locks that are active on this silo.");
    private static readonly Histogram<double> Waits = Meter.CreateDurationHistogram(
        "actors.lock.wait", "How long granted requests had waited at the activation that granted them.");

    /// <summary>Starts the series at 0, so that the first event is visible as an increase.</summary>
    internal static void Begin()
    {
        foreach (var mode in Enum.GetValues<LockMode>().Where(mode => mode != LockMode.Unknown)) Grants.Add(0, new KeyValuePair<string, object?>("mode", mode.ToString()));
        foreach (var how in Enum.GetValues<LockEnd>().Where(how => how != LockEnd.Unknown)) Ends.Add(0, new KeyValuePair<string, object?>("how", how.ToString()));
    }

    internal static void Granted(LockMode mode, TimeSpan waited)
    {
        Grants.Add(1, new KeyValuePair<string, object?>("mode", mode.ToString()));
        Waits.Record(waited.TotalSeconds);
    }

    internal static void Ended(LockEnd how) => Ends.Add(1, new KeyValuePair<string, object?>("how", how.ToString()));

    internal static void Refused(ActorsErrorCode code) => Refusals.Add(1, new KeyValuePair<string, object?>("code", code.ToString()));
}
