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
        Assert.Equal((expected, expected), (Zone.Find(name)?.LocalAt(Summer), Zone.Find(name, _ => null)?.LocalAt(Summer)));
    }

    [Fact]
    public void The_rules_of_the_machine_come_first_also_for_a_Windows_name()
    {
        var updated = new Zone("Europe/Berlin", _ => TimeSpan.FromHours(1));
        Assert.Same(updated, Zone.Find("W. Europe Standard Time", name => name == updated.Id ? updated : null));
    }
}
