using System.Globalization;
using Actors.Schedules;
using Actors.Storage;

namespace Actors.Tests.Releases;

public sealed class LegacyScheduleTests
{
    [Theory]
    [InlineData("20 11 1 * * *", "Europe/Dublin", "2027-03-28T00:11:20Z", "2027-03-28T01:00:00Z")]
    [InlineData("0 2 * * *", "Etc/GMT+8", "2027-03-28T09:00:00Z", "2027-03-28T10:00:00Z")]
    [InlineData("0 2,5 * * *", "Etc/GMT+6", "2027-03-28T09:00:00Z", "2027-03-28T09:00:00Z")]
    [InlineData("0 2,3 * * *", "Etc/GMT+7", "2027-03-28T09:00:00Z", "2027-03-28T09:00:00Z")]
    public void A_next_time_that_the_third_release_has_stored_too_early_is_corrected(string cron, string zone, string stored, string next)
    {
        var schedule = new Schedule(new ScheduleTarget { Saga = "job" }) { Cron = cron, TimeZone = zone };
        var state = new ScheduleState { Schedule = schedule, Start = Parse("2027-01-01T00:00:00Z"), Revision = 1, NextAt = Parse(stored) };

        Assert.Equal(Parse(next), ScheduleState.Type.Read(RowOf(state)).NextAt);

        static DateTimeOffset Parse(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
    }

    private static StoredRecord RowOf(ScheduleState state) => new()
    {
        Key = RecordKey.Create("schedule", "s"),
        Version = 1,
        State = ScheduleState.Type.Write(state),
        Status = "",
        Tags = [],
        DueAt = null,
        UpdatedAt = state.Start,
    };
}
