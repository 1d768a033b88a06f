using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;
using Actors.Testing;

namespace Actors.Tests.Compatibility;

public sealed class ReleasedMetricTests(ScrapedSilo silo) : IClassFixture<ScrapedSilo>
{
    private const string InstrumentsFile = "metrics.txt";
    private const string SeriesFile = "prometheus.txt";

    public static TheoryData<string> Releases => Recordings.Since("0.1.0");

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Every_released_instrument_is_published(string release)
        => Recordings.AssertKept(release, InstrumentsFile, await FindInstrumentsAsync());

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_silo_exports_every_released_series(string release)
    {
        var released = await File.ReadAllLinesAsync(Recordings.PathOf(release, SeriesFile), TestContext.Current.CancellationToken);
        Recordings.AssertKept(release, SeriesFile, await silo.ScrapeAsync(released));
    }

    [Fact]
    [Trait("Category", "Record")]
    public async Task The_recorded_instruments_include_those_that_a_node_creates()
    {
        var instruments = await FindInstrumentsAsync();
        Assert.Contains("Actors.Locks actors.lock.wait Histogram s", instruments);
        Assert.Contains("Actors.Cluster actors.cluster.silos ObservableGauge", instruments);
        Recordings.Write(InstrumentsFile, instruments);
    }

    [Fact]
    [Trait("Category", "Record")]
    public async Task The_recorded_series_have_their_labels()
    {
        string[] samples = ["actors_lock_grants_total mode", "actors_saga_ends_total status"];
        var series = await silo.ScrapeAsync(samples);
        Assert.Empty(samples.Except(series));
        Recordings.Write(SeriesFile, series);
    }

    private static async Task<List<string>> FindInstrumentsAsync()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var owners = Recordings.Libraries.SelectMany(library => library.GetTypes())
            .Where(type => type.Name.EndsWith("Instruments", StringComparison.Ordinal));
        foreach (var owner in owners) RuntimeHelpers.RunClassConstructor(owner.TypeHandle);

        var published = new ConcurrentQueue<Instrument>();
        using var listener = new MeterListener { InstrumentPublished = (instrument, _) => published.Enqueue(instrument) };
        listener.Start();
        return [.. published.Where(instrument => instrument.Meter.Name.StartsWith("Actors.", StringComparison.Ordinal)).Select(Describe)];
    }

    private static string Describe(Instrument instrument)
    {
        // Exporters append a unit to the name, except an annotation such as {write}.
        var unit = instrument.Unit is ['{', ..] ? "" : instrument.Unit;
        return $"{instrument.Meter.Name} {instrument.Name} {instrument.GetType().Name.Split('`')[0]} {unit}".TrimEnd();
    }
}
