using System.Collections.Concurrent;
using System.Diagnostics.Metrics;

namespace Actors.Configuration;

/// <summary>Metrics of live settings. The meter is "Actors.Configuration".</summary>
internal static class ConfigurationInstruments
{
    private static readonly ConcurrentDictionary<DocumentConfigurationProvider, bool> IsStale = new();
    private static readonly Meter Meter = new("Actors.Configuration");

    internal static readonly ObservableGauge<int> Stale = Meter.CreateObservableGauge(
        "actors.configuration.stale", Observe, description: "1 while a document of settings is deleted, invalid or cannot be read.");

    internal static void Report(DocumentConfigurationProvider provider, bool isStale) => IsStale[provider] = isStale;

    internal static void Forget(DocumentConfigurationProvider provider) => IsStale.TryRemove(provider, out _);

    private static IEnumerable<Measurement<int>> Observe()
        => from entry in IsStale
           group entry.Value by entry.Key.Document into document
           select new Measurement<int>(document.Contains(true) ? 1 : 0, new KeyValuePair<string, object?>("document", document.Key));
}
