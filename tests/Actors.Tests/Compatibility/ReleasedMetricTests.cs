using System.Diagnostics.Metrics;

namespace Actors.Tests.Compatibility;

[SecondTier]
[Collection(nameof(ScrapedSilo))]
public sealed class ReleasedMetricTests(ScrapedSilo silo)
{
    private const string InstrumentsFile = "metrics.txt";
    private const string SeriesFile = "prometheus.txt";

    [Fact]
    public async Task Every_released_instrument_is_published()
        => Recordings.AssertKept(InstrumentsFile, await FindInstrumentsAsync());

    [Fact]
    public async Task A_silo_exports_every_released_series()
    {
        var released = await File.ReadAllLinesAsync(Recordings.PathOf(Recordings.Last, SeriesFile), Cancel);
        Recordings.AssertKept(SeriesFile, await silo.ScrapeAsync(released));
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

    private static async Task<List<string>> FindInstrumentsAsync() => [.. (await PublishedInstruments.FindAsync()).Select(Describe)];

    private static string Describe(Instrument instrument)
    {
        var (type, unit) = (PublishedInstruments.TypeOf(instrument), PublishedInstruments.UnitOf(instrument));
        return $"{instrument.Meter.Name} {instrument.Name} {type} {unit}".TrimEnd();
    }
}
