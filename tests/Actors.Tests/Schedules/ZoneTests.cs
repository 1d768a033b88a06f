using Actors.Schedules;

namespace Actors.Tests.Schedules;

public sealed class ZoneTests
{
    private static readonly DateTimeOffset Summer = new(2027, 7, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("Europe/Berlin", 2)]
    [InlineData("asia/KOLKATA", 5.5)]
    [InlineData("US/Eastern", -4)]
    [InlineData("UTC", 0)]
    [InlineData("W. Europe Standard Time", 2)]
    [InlineData("eastern standard time", -4)]
    [InlineData("China Standard Time", 8)]
    [InlineData("Central Standard Time (Mexico)", -6)]
    [InlineData("UTC-02", -2)]
    public void IANA_and_Windows_names_work_also_on_a_machine_that_knows_no_zone(string name, double hours)
    {
        var expected = Summer.DateTime.AddHours(hours);
        Assert.Equal((expected, expected), (Zones.Find(name)?.LocalAt(Summer), Zones.Find(name, _ => null)?.LocalAt(Summer)));
    }

    [Theory]
    [InlineData("Asia/Jerusalem", 3, 22, 2)]
    [InlineData("Asia/Jerusalem", 3, 23, 3)]
    [InlineData("America/Santiago", 4, 7, -3)]
    [InlineData("America/Santiago", 4, 8, -4)]
    public void A_change_at_an_hour_beyond_its_day_is_on_the_right_day_after_the_listed_years(string name, int month, int day, int hours)
    {
        var noon = new DateTimeOffset(2040, month, day, 12, 0, 0, TimeSpan.Zero);
        Assert.Equal(noon.DateTime.AddHours(hours), Zones.Find(name)!.LocalAt(noon));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(28, 0)]
    public void The_library_corrects_a_change_by_a_day_but_not_a_newer_rule(int daysLaterInLibrary, int expectedDays)
    {
        var hours = Enumerable.Range(-24 * 5, 24 * 40).Select(hour => Summer.AddHours(hour));

        Assert.All(hours, time => Assert.Equal(From(expectedDays)(time), Zones.Correct(From(0), From(daysLaterInLibrary), time)));

        static Func<DateTimeOffset, TimeSpan> From(int days) => time => TimeSpan.FromHours(time < Summer.AddDays(days) ? 2 : 3);
    }

    [Fact]
    public void An_offset_can_have_seconds()
        => Assert.Equal(DateTime.UnixEpoch.AddSeconds(-2670), Zones.Find("Africa/Monrovia", _ => null)!.LocalAt(DateTimeOffset.UnixEpoch));

    // 'Etc/GMT+2' is two hours behind UTC.
    [Fact]
    public void No_zone_is_suggested_for_an_offset() => Assert.Null(Zones.Suggest("GMT+2"));

    [Fact]
    public void The_rules_of_the_machine_come_first_also_for_a_Windows_name()
    {
        var updated = new Zone("Europe/Berlin", _ => TimeSpan.FromHours(1));
        Assert.Same(updated, Zones.Find("W. Europe Standard Time", name => name == updated.Id ? updated : null));
    }
}
