using System.Diagnostics.Metrics;
using Actors.Tests.Compatibility;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

[SecondTier]
[Collection(nameof(ScrapedSilo))]
public sealed class MetricReferenceTests(ScrapedSilo silo)
{
    private static List<ReferencePage.Row> Rows => ReferencePage.ReadRows("monitoring.md", "metric");

    [Fact]
    public async Task The_page_lists_the_instruments_with_their_types_and_units()
    {
        var actual = (await PublishedInstruments.FindAsync()).Select(Describe);

        ReferencePage.AssertSame(actual, Rows.Select(row => $"{row.Name} {row["type"]} {row["unit"]}"));
    }

    [Fact]
    public async Task The_labels_are_those_that_a_silo_exports()
    {
        var released = File.ReadAllLines(Recordings.PathOf(Recordings.Last, "prometheus.txt"));
        var exported = await silo.ScrapeAsync([.. released]);
        var rows = Rows.Where(row => exported.Contains(SeriesOf(row))).ToList();

        var actual = from row in rows
                     from line in exported
                     where line.StartsWith($"{SeriesOf(row)} ", StringComparison.Ordinal)
                     select line;
        var documented = from row in rows
                         from label in row.ListOf("labels")
                         select $"{SeriesOf(row)} {label.Replace('.', '_')}";

        ReferencePage.AssertSame(actual, documented);
    }

    /// <summary>Covers the metrics that a silo exports only after a fault or an overload.</summary>
    [Fact]
    public void Each_label_is_in_a_file_that_names_its_metric()
    {
        var sources = Repository.Files("*.cs").Where(path => Repository.Under(path, "src")).Select(File.ReadAllText).ToList();

        var invented = from row in Rows
                       from label in row.ListOf("labels")
                       where !sources.Any(source => Quotes(source, row.Name) && Quotes(source, label))
                       select $"{row.Name} {label}";

        Assert.Empty(invented);
    }

    private static bool Quotes(string source, string text) => source.Contains($"\"{text}\"", StringComparison.Ordinal);

    private static string Describe(Instrument instrument)
    {
        var type = PublishedInstruments.TypeOf(instrument).Replace("Observable", "", StringComparison.Ordinal).ToLowerInvariant();
        return $"{instrument.Name} {type} {PublishedInstruments.UnitOf(instrument)}";
    }

    private static string SeriesOf(ReferencePage.Row row)
    {
        var unit = row["unit"] == "s" ? "_seconds" : "";
        var suffix = row["type"] switch
        {
            "counter" => "_total",
            "histogram" => "_count",
            _ => "",
        };
        return $"{row.Name.Replace('.', '_')}{unit}{suffix}";
    }
}
