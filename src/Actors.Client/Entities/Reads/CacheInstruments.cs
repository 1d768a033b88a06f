using System.Diagnostics.Metrics;

namespace Actors.Entities.Reads;

/// <summary>Metrics of cached reads.</summary>
internal static class CacheInstruments
{
    private static readonly Meter Meter = new("Actors.Entities.Cache");

    private static readonly Counter<long> Reads = Meter.CreateCounter<long>(
        "actors.entity.cache.reads", "{read}", "Reads that accept a cached copy, by outcome.");

    internal static void Hit() => Count("hit");

    internal static void Shared() => Count("shared");

    internal static void Loaded() => Count("loaded");

    private static void Count(string outcome) => Reads.Add(1, new KeyValuePair<string, object?>("outcome", outcome));
}
