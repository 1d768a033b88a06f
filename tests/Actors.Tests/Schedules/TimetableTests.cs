using System.Globalization;
using Actors.Schedules;

namespace Actors.Tests.Schedules;

public sealed class TimetableTests
{
    private static readonly Schedule Any = new(new ScheduleTarget { Saga = "any" });
    private static readonly DateTimeOffset T0 = At("2026-01-01T00:00:00Z");

    [Theory]
    [InlineData("30 2 * * *", "2026-03-28T00:00:00Z", "03-28 01:30, 03-29 01:00, 03-30 00:30")]
    [InlineData("30 2 * * *", "2026-10-24T00:00:00Z", "10-24 00:30, 10-25 00:30, 10-26 01:30")]
    [InlineData("30 * * * *", "2026-10-25T00:00:00Z", "10-25 00:30, 10-25 01:30, 10-25 02:30")]
    [InlineData("30 * * * *", "2026-03-29T00:00:00Z", "03-29 00:30, 03-29 01:00, 03-29 01:30")]
    [InlineData("0 0 13 * FRI", "2026-01-01T00:00:00Z", "02-12 23:00, 03-12 23:00, 11-12 23:00")]
    public void Times_in_Berlin_are_these_in_UTC(string cron, string after, string expected)
    {
        var timetable = Read(Any with { Cron = cron, TimeZone = "Europe/Berlin" });
        var first = timetable.After(At(after))!.Value;
        var second = timetable.After(first)!.Value;
        DateTimeOffset[] times = [first, second, timetable.After(second)!.Value];
        Assert.Equal(expected, string.Join(", ", times.Select(time => time.ToString("MM-dd HH:mm", CultureInfo.InvariantCulture))));
    }

    [Theory]
    [InlineData(" 0\t2  * * *\r\n", " europe/zagreb ", "0 2 * * *", "Europe/Zagreb")]
    [InlineData("0 2 * * mon-fri", "utc", "0 2 * * mon-fri", "UTC")]
    [InlineData("@daily", "", "@daily", null)]
    [InlineData("*/5 0 2 * * *", "Asia/Kolkata", "*/5 0 2 * * *", "Asia/Kolkata")]
    public void Ordinary_spellings_are_valid(string cron, string zone, string cleanCron, string? cleanZone)
    {
        var schedule = Timetable.Normalize(Any with { Cron = cron, TimeZone = zone });
        Assert.Equal((cleanCron, cleanZone, null), (schedule.Cron, schedule.TimeZone, Timetable.Validate(schedule)));
    }

    [Theory]
    [InlineData("0 0 30 2 *", null, null, "never occurs")]
    [InlineData("0 25 * * *", null, null, "is not valid")]
    [InlineData("", null, null, "is not valid")]
    [InlineData("H H * * *", null, null, "is not valid")]
    [InlineData("0 0 2 * * ? 3027", null, null, "is not valid")]
    [InlineData("0 2 * * *", "new york", null, "such as 'America/New_York'")]
    [InlineData("0 2 * * *", "Europe/Atlantis", null, "Unknown time zone 'Europe/Atlantis'")]
    [InlineData("0 2 * * *", "../zoneinfo/UTC", null, "Unknown time zone")]
    [InlineData("0 2 * * *", "Europe", null, "Unknown time zone")]
    [InlineData("0 2 * * *", "localtime", null, "Unknown time zone")]
    [InlineData("0 2 * * *", null, 60.0, "either")]
    [InlineData(null, null, null, "either")]
    [InlineData(null, "UTC", 60.0, "has no time zone")]
    [InlineData(null, null, 0.0, "whole seconds")]
    [InlineData(null, null, 1.5, "whole seconds")]
    [InlineData(null, null, 4e8, "whole seconds")]
    public void Times_that_cannot_work_are_refused(string? cron, string? zone, double? seconds, string hint)
    {
        var schedule = Any with { Cron = cron, TimeZone = zone, Interval = seconds is { } some ? TimeSpan.FromSeconds(some) : null };
        var refusal = Timetable.Validate(Timetable.Normalize(schedule));
        Assert.Equal(ActorsErrorCode.InvalidSchedule, refusal?.Code);
        Assert.Contains(hint, refusal!.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void After_any_downtime_the_last_due_occurrence_is_found()
    {
        Schedule[] schedules =
        [
            Any with { Interval = TimeSpan.FromSeconds(7) },
            Any with { Cron = "* * 3 * * *", TimeZone = "America/New_York" },
            Any with { Cron = "0 2 * * *", TimeZone = "Europe/Berlin" },
        ];
        var random = new Random(1);
        foreach (var schedule in schedules)
        {
            for (var bits = 1; bits < 28; bits += 2) Check(schedule, random.NextInt64(1L << bits));
        }

        static void Check(Schedule schedule, long seconds)
        {
            var timetable = Read(schedule);
            var first = timetable.After(T0)!.Value;
            var now = first.AddSeconds(seconds);

            var (last, missed) = timetable.CatchUp(first, now);

            Assert.True(last <= now && timetable.After(last) > now);
            Assert.Equal(last, timetable.After(last.AddSeconds(-1)));
            if (schedule.Interval is not null) Assert.Equal(Math.Min(seconds / 7, Timetable.MissedMax), missed);
        }
    }

    private static Timetable Read(Schedule schedule) => Timetable.Read(schedule, T0, out _)!;

    private static DateTimeOffset At(string time) => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture);
}
