using System.Diagnostics.Metrics;
using Actors.Telemetry;

namespace Actors.RateLimits;

/// <summary>A silo's metrics of rate limits, from the meter "Actors.RateLimits".</summary>
internal static class RateLimitInstruments
{
    internal static readonly Tally Keys = new();

    private static readonly Meter Meter = new("Actors.RateLimits");
    private static readonly ObservableGauge<long> KeysNow = Meter.CreateObservableGauge(
        "actors.ratelimit.keys", static () => Keys.Sum, "{key}", "Keys of rate limits in the memory of this silo.");
    private static readonly Counter<long> Activations = Meter.CreateCounter<long>(
        "actors.ratelimit.activations", "{activation}", "Shards of rate limits that started, with full buckets.");

    /// <summary>Starts the series at 0, so that a rate includes the first increment.</summary>
    internal static void Begin() => Activations.Add(0);

    internal static void Activated() => Activations.Add(1);
}
