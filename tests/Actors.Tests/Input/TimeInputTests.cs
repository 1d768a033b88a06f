using System.Globalization;
using Actors.Input;

namespace Actors.Tests.Input;

public sealed class TimeInputTests
{
    [Theory]
    [InlineData("2020-12-01T08:00:00Z")]
    [InlineData("2020-12-01t08:00:00z")]
    [InlineData(" 2020-12-01 08:00\r\n")]
    [InlineData("2020-12-1 8:00 UTC")]
    [InlineData("2020-12-01T08")]
    [InlineData("2020-12-01T10:00:00+02:00")]
    [InlineData("2020-12-01T10:00:00 02:00")]
    [InlineData("2020-12-01 10:00:00  0200")]
    [InlineData("2020-12-01 10:00:00,000+02")]
    [InlineData("2020-12-01T02:30:00.000000000-05:30")]
    [InlineData("20201201T080000Z")]
    [InlineData("2020/12/01 08:00")]
    [InlineData("Tue, 01 Dec 2020 08:00:00 GMT")]
    [InlineData("December 1, 2020 8:00 AM")]
    public void Ordinary_spellings_are_the_same_time(string text) => Assert.Equal("2020-12-01T08:00:00.0000000+00:00", Read(text));

    [Theory]
    [InlineData("2020-12-01", "2020-12-01T00:00:00.0000000+00:00")]
    [InlineData("2020-12-01T08:00:00.1234567Z", "2020-12-01T08:00:00.1234567+00:00")]
    [InlineData("12/21/2020 08:00", "2020-12-21T08:00:00.0000000+00:00")]
    [InlineData("05.05.2020 08:00", "2020-05-05T08:00:00.0000000+00:00")]
    public void A_text_with_one_meaning_has_it(string text, string expected) => Assert.Equal(expected, Read(text));

    [Theory]
    [InlineData("01.12.2020", "ambiguous")]
    [InlineData("01.12.2020 08:00", "ambiguous")]
    [InlineData("08:00 1/12/2020", "ambiguous")]
    [InlineData("01-12-2020T08:00:00Z", "ambiguous")]
    [InlineData("13.12.20 08:00", "ambiguous")]
    [InlineData("2020-02-30", "not a time")]
    [InlineData("2020-12-01T25:00", "not a time")]
    [InlineData("1606809600", "not a time")]
    [InlineData("0001-01-01T00:00+14:00 x", "not a time")]
    [InlineData("", "not a time")]
    public void Other_texts_are_refused_with_the_cause(string text, string cause)
    {
        Assert.False(TimeInput.TryRead(text, out _, out var fault));
        Assert.Contains(cause, fault, StringComparison.Ordinal);
    }

    [Fact]
    public Task Any_text_keeps_the_meaning_that_it_had_in_a_release_or_is_refused_as_ambiguous()
    {
        var fuzz = new Fuzz(34);
        string[] samples =
        [
            "2020-12-01T08:00:00.123+02:00", "9999-12-31 23:59:59.99999999Z", "0001-01-01 00:00", "20201201T0800Z", "12/21/2020 8:00 PM",
            "Tue, 01 Dec 2020 08:00:00 GMT",
        ];
        string[] pieces = ["0", "1", "9", "-", "+", ":", " ", ".", ",", "/", "T", "Z", "\n", "\0", "٣", "年", "GMT", "99999999999"];
        return Fuzz.CheckAsync(30_000, () => fuzz.Damage(fuzz.One(samples), pieces), text =>
        {
            var isRead = TimeInput.TryRead(text, out var time, out var fault);
            if (!isRead) Assert.Contains("Use ISO 8601", fault, StringComparison.Ordinal);
            if (!text.Contains(':', StringComparison.Ordinal)) return;
            if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var released)) return;

            if (isRead) Assert.Equal(released, time);
            else Assert.Contains("ambiguous", fault, StringComparison.Ordinal);
        });
    }

    private static string Read(string text)
    {
        Assert.True(TimeInput.TryRead(text, out var time, out var fault), fault);
        return time.ToString("O", CultureInfo.InvariantCulture);
    }
}
