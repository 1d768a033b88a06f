using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Reflection;
using Actors.EntityFrameworkCore;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Compatibility;

internal static class PublishedInstruments
{
    /// <summary>Returns the instruments of all packages. Those that belong to a host appear once for each host of this process.</summary>
    internal static async Task<List<Instrument>> FindAsync()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var meters = host.Services.GetRequiredService<IMeterFactory>();
        _ = new OutboxInstruments(meters, "any", () => new OutboxStatus(Census: null, Unreachable: 0), TimeProvider.System);

        // Static instruments exist only after their class was used.
        var fields = Recordings.Libraries.SelectMany(library => library.GetTypes())
            .SelectMany(type => type.GetFields(BindingFlags.Static | BindingFlags.NonPublic))
            .Where(field => field.FieldType.IsAssignableTo(typeof(Instrument)));
        foreach (var field in fields) field.GetValue(null);

        var published = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => published.Enqueue(instrument) };
        listener.Start();

        // A background service creates the store's gauges, and this one last.
        await Eventually.HoldsAsync(() => published.Any(instrument => instrument.Name == "actors.store.hold"));
        await Eventually.HoldsAsync(() => published.Any(instrument => instrument.Name == "actors.problems"));
        return [.. published.Where(instrument => instrument.Meter.Name.StartsWith("Actors.", StringComparison.Ordinal))];
    }

    /// <summary>Exporters append a unit to the name, except an annotation such as {write}.</summary>
    internal static string UnitOf(Instrument instrument) => instrument.Unit is null or ['{', ..] ? "" : instrument.Unit;

    internal static string TypeOf(Instrument instrument) => instrument.GetType().Name.Split('`')[0];
}
