using Actors.Entities.Queries;

namespace Actors.Tests.Entities.Queries;

public sealed class ValueCodecTests
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void Encoded_values_sort_as_the_values_do()
    {
        AssertAscending("", "\0", "\0\0", " ", "!", "\"", "#", "$", "A", "a", "a\0", "a b", "ab", "}", "~", "\u007F", "é", "\uFFFD", "😀");
        AssertAscending(long.MinValue, -256, -1, 0, 1, 15, 16, long.MaxValue);
        AssertAscending(0ul, (ulong)long.MaxValue + 1, ulong.MaxValue);
        AssertAscending(decimal.MinValue, -10m, -9.99m, -0.0000000000000000000000000001m, 0m, 1e-28m, 0.5m, 9.99m, 10m, decimal.MaxValue);
        AssertAscending(double.MinValue, -1.5, -double.Epsilon, 0, double.Epsilon, 2, 10, double.MaxValue);
        AssertAscending(-0.2f, 0.1f, 1e30f);
        AssertAscending(DateTimeOffset.MinValue, Noon.AddTicks(-1).ToOffset(TimeSpan.FromHours(14)), Noon, DateTimeOffset.MaxValue);
        AssertAscending(DateTime.MinValue, Noon.UtcDateTime, DateTime.MaxValue);
        AssertAscending(DateOnly.MinValue, new DateOnly(2026, 1, 31), DateOnly.MaxValue);
        AssertAscending(TimeOnly.MinValue, new TimeOnly(9, 0), new TimeOnly(10, 0));
        AssertAscending(TimeSpan.MinValue, TimeSpan.Zero, TimeSpan.MaxValue);
        AssertAscending(false, true);
        AssertAscending(Genre.Rock, Genre.Unknown, Genre.FreeJazz, Genre.Classical);
        AssertAscending([.. Enumerable.Range(0, 50).Select(seed => QueryResultTests.GuidOf(new Random(seed))).Order()]);
    }

    [Fact]
    public void A_long_text_keeps_its_place_among_shorter_ones()
    {
        var full = new string('m', ValueCodec.TextBytesMax);

        AssertAscending(full[..^1], full, full + "\0", full[..^1] + "n");
    }

    [Fact]
    public void Equal_values_have_one_encoding()
    {
        Assert.Equal(Encode(1.5m), Encode(1.500m));
        Assert.Equal(Encode(0m), Encode(decimal.Negate(0.00m)));
        Assert.Equal(Encode(0.0), Encode(double.NegativeZero));
        Assert.Equal(Encode(0.1), Encode(0.1f));
        Assert.Equal(Encode(Noon), Encode(Noon.ToOffset(TimeSpan.FromHours(-7))));
        Assert.Equal(Encode(Noon), Encode(Noon.LocalDateTime));
    }

    [Theory]
    [InlineData("1:30", 90.0)]
    [InlineData("-01:30:00", -90.0)]
    [InlineData("1.01:00:00", 1500.0)]
    [InlineData("25:00:00", null)]
    [InlineData("25", null)]
    public void Hours_of_a_duration_are_never_read_as_days(string text, double? minutes)
        => Assert.Equal(minutes, ((TimeSpan?)ValueCodec.Of(typeof(TimeSpan))!.Parse(text))?.TotalMinutes);

    // Entries are stored, so this fails if one changes without its signature.
    [Fact]
    public void The_stored_form_of_entries_stays()
    {
        var index = IndexedType.Read(typeof(Show), Assert.Fail).Indexes.Single(index => index.Name == "city, free");

        Assert.Equal(
            "\u0001805ef794e84ff737=1K~c3~b6ln#20S!108000000000000007", index.EntryOf(new ShowState { City = "Köln S", Free = 7 }));
    }

    private static string Encode<T>(T value) => ValueCodec.Of(typeof(T))!.Encode(value);

    private static void AssertAscending<T>(params T[] values)
    {
        string[] encoded = [ValueCodec.Of(typeof(T))!.Encode(null), .. values.Select(Encode)];
        foreach (var (lower, higher) in encoded.Zip(encoded.Skip(1)))
        {
            // Whatever the next member of the index is.
            Assert.True(string.CompareOrdinal(lower + "\u007F", higher) < 0, $"{lower} must be before {higher}");
        }
    }
}
