using Actors.Hosting;
using Actors.Security;
using Actors.Tests.Input;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Hosting;

/// <summary>The reader of settings, with random values in random places.</summary>
public sealed class SettingsProperties
{
    private static readonly string[] Pieces = ["1", "0", "24", ":00", ".0", "h", "s", " ", ",", "true", "Accept", "x", "-", "\n"];

    private static readonly string[] Keys =
    [
        "Items", "Items:0", "Items:Count", "Items:0:Count", "Items:0:Time", "Items:1:Mode", "Items:1:IsOn", "Items:0:Names",
        "Items:0:Names:0", "Items:0:Names:0:0", "Items:2:Inner", "Items:2:Inner:Time", "Items:2:Inner:Count:0", "Items:3:Other",
    ];

    [Fact]
    public void An_item_is_never_dropped_in_silence()
    {
        var random = new Random(1);
        var accepted = 0;
        foreach (var value in RandomText.From(Pieces, seed: 1, count: 1500).Where(value => value.Length > 0))
        {
            var given = random.GetItems(Keys, random.Next(1, 3)).Distinct().ToDictionary(key => $"Test:{key}", string? (_) => value);
            var (options, faults) = Read(given);
            Assert.All(faults, fault => Assert.Contains(given.Keys, key => key.StartsWith(fault.Split(' ')[0], StringComparison.Ordinal)));
            if (faults.Count > 0) continue;
            Assert.Equal(given.Keys.Select(key => key.Split(':')[2]).Distinct().Count(), options.Items.Count);
            accepted++;
        }

        Assert.True(accepted > 100);
    }

    [Theory]
    [InlineData(nameof(Item.Count))]
    [InlineData(nameof(Item.Time))]
    [InlineData(nameof(Item.IsOn))]
    public void A_value_that_the_framework_reads_keeps_its_meaning(string member)
    {
        var compared = 0;
        foreach (var value in RandomText.From(Pieces, seed: 2, count: 2000))
        {
            var given = new Dictionary<string, string?> { [$"Test:Items:0:{member}"] = value };
            var released = new ConfigurationBuilder().AddInMemoryCollection(given).Build().GetSection("Test").Get<Root>()!;
            if (released.Items is not [var item]) continue;
            var (options, faults) = Read(given);

            // The framework reads 300 as 300 days.
            if (member == nameof(Item.Time) && faults.Count > 0) continue;
            Assert.Empty(faults);
            Assert.Equal((item.Count, item.Time, item.IsOn), (options.Items[0].Count, options.Items[0].Time, options.Items[0].IsOn));
            compared++;
        }

        Assert.True(compared > 5);
    }

    private static (Root Options, List<string> Faults) Read(Dictionary<string, string?> given)
    {
        var reader = new SettingsReader<Root>("Test", new ConfigurationBuilder().AddInMemoryCollection(given).Build());
        var options = new Root();
        reader.Configure(options);
        return (options, [.. reader.Validate(null, options).Failures ?? []]);
    }

    internal sealed class Root
    {
        public IReadOnlyList<Item> Items { get; set; } = [];
    }

    internal sealed class Item
    {
        public int Count { get; set; }

        public TimeSpan? Time { get; set; }

        public bool IsOn { get; set; }

        public TlsMode Mode { get; set; }

        public string[] Names { get; set; } = [];

        public Item? Inner { get; set; }
    }
}
