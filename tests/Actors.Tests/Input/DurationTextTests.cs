using System.Globalization;
using System.Xml;
using Actors.Input;

namespace Actors.Tests.Input;

public sealed class DurationTextTests
{
    [Theory]
    [InlineData("0", 0)]
    [InlineData("500ms", 0.5)]
    [InlineData(".5s", 0.5)]
    [InlineData("\uFEFF5S\r\n", 5)]
    [InlineData("1m30s", 90)]
    [InlineData("1H30M", 5400)]
    [InlineData("1 hour, 30 minutes", 5400)]
    [InlineData("1.5h", 5400)]
    [InlineData("24h", 86_400)]
    [InlineData("7\u00A0days", 604_800)]
    [InlineData("1w", 604_800)]
    [InlineData("00:00:05", 5)]
    [InlineData("1.00:00:00.25", 86_400.25)]
    [InlineData("PT5S", 5)]
    [InlineData("PT5M", 300)]
    [InlineData("p1dt1h", 90_000)]
    public void A_duration_is_read_as_people_write_it(string text, double seconds)
        => Assert.Equal(TimeSpan.FromSeconds(seconds), DurationText.Parse(text));

    [Theory]
    [InlineData("300", "needs a unit")]
    [InlineData("24:00:00", "hours or days")]
    [InlineData("1:30", "minutes and seconds")]
    [InlineData("00:61:00", "too large")]
    [InlineData("5M", "minutes or months")]
    [InlineData("P5M", "no fixed length")]
    [InlineData("1 year", "no fixed length")]
    [InlineData("1,500s", "comma")]
    [InlineData("-5s", "negative")]
    [InlineData("30s1m", "largest first")]
    [InlineData("5 parsecs", "unit is unknown")]
    [InlineData("99999999999999999999999999999999d", "too long")]
    [InlineData("1h30", DurationText.Allowed)]
    [InlineData("PT", DurationText.Allowed)]
    [InlineData("", DurationText.Allowed)]
    public void What_is_ambiguous_or_invalid_is_refused_with_the_cause(string text, string cause)
        => Assert.Contains(cause, Assert.Throws<FormatException>(() => DurationText.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_number_has_the_default_unit_if_there_is_one()
        => Assert.Equal(TimeSpan.FromSeconds(2.5), DurationText.Parse("2.5", TimeSpan.FromSeconds(1)));

    [Fact]
    public void Every_duration_is_read_back_from_each_of_its_forms()
    {
        var random = new Random(1);
        for (var i = 0; i < 5000; i++)
        {
            var duration = new TimeSpan(random.NextInt64(long.MaxValue) >> random.Next(63));
            string[] forms = [DurationText.Format(duration), duration.ToString(), XmlConvert.ToString(duration)];
            Assert.All(forms, form => Assert.Equal(duration, DurationText.Parse(form)));
        }
    }

    [Fact]
    public void Any_text_is_refused_or_means_what_it_means_to_dotnet()
    {
        string[] pieces =
            ["0", "1", "00", "23", "24", "60", "999999999999", ":", ":", ".", ",", " ", "-", "P", "T", "s", "m", "M", "h", "d", "٣"];
        var compared = 0;
        foreach (var text in RandomText.From(pieces, seed: 2, count: 30_000))
        {
            var duration = TimeSpan.Zero;
            if (Record.Exception(() => duration = DurationText.Parse(text)) is { } refusal)
            {
                Assert.True(refusal.Message.EndsWith(DurationText.Allowed, StringComparison.Ordinal), text);
            }
            else if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var released))
            {
                Assert.True(released == duration, text);
                compared++;
            }
        }

        Assert.True(compared > 100);
    }
}
