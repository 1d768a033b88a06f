using Actors.Schedules;
using Cronos;

namespace Actors.Tests.Schedules;

public sealed class CronDialectTests
{
    private static readonly Schedule Any = new(new ScheduleTarget { Saga = "any" });
    private static readonly DateTimeOffset T0 = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("0 10 * * ? *", "0 10 * * ?", "At 10:00 every day")]
    [InlineData("0/15 * * * ? *", "0/15 * * * ?", "Every 15 minutes")]
    [InlineData("0 8 1 * ? *", "0 8 1 * ?", "At 08:00 on day 1 of the month")]
    [InlineData("0 18 ? * 2-6 *", "0 18 ? * MON-FRI", "At 18:00 on Monday to Friday")]
    [InlineData("cron(0 18 ? * MON-FRI *)", "0 18 ? * MON-FRI", "At 18:00 on Monday to Friday")]
    [InlineData("cron(15 10 ? * 6L 2027-2029)", "0 15 10 ? * FRIL 2027-2029", "At 10:15 on the last Friday of the month, in 2027 to 2029")]
    [InlineData("0 0 2 ? * * *", "0 0 2 ? * *", "At 02:00 every day")]
    [InlineData("0 30 17 ? * 2#3 *", "0 30 17 ? * MON#3", "At 17:30 on the third Monday of the month")]
    [InlineData("0 0 12 ? * L", "0 0 12 ? * SAT", "At 12:00 on Saturday")]
    [InlineData("0 /20 * * * ?", "0 */20 * * * ?", "Every 20 minutes")]
    [InlineData("4 2-23/24 * * *", "4 2 * * *", "At 02:04 every day")]
    [InlineData("*/60 * * * *", "0 * * * *", "At minute 0 of every hour")]
    [InlineData("7,*/30 9 * * *", "7,0-59/30 9 * * *", "At 09:00, 09:07 and 09:30 every day")]
    [InlineData("0 7 * Sept,JULY Saturday-sunday", "0 7 * Sep,JUL Sat-sun", "At 07:00 on Saturday and Sunday, in July and September")]
    [InlineData("TZ=UTC 0 4 1,15 * 5", "0 4 1,15 * 5", "At 04:00 on days 1 and 15 of the month and also on Friday")]
    [InlineData("*/7 9-17 * * *", null, "At minutes 0, 7, 14 ... 56 of hours 9 to 17")]
    [InlineData("0 9 LW * *", null, "At 09:00 on the weekday nearest to the last day of the month")]
    [InlineData("*/10 * 3,4 L-1 * *", null, "Every 10 seconds during hours 3 and 4 on the day before the last day of the month")]
    [InlineData("30 * * * * 0-7", null, "At second 30 of every minute")]
    [InlineData("@weekly", null, "At 00:00 on Sunday")]
    public void A_form_that_has_one_meaning_gets_it(string written, string? stored, string meaning)
    {
        var (schedule, timetable) = Accept(Any with { Cron = written });
        Assert.Equal((stored ?? written, $"{meaning} (UTC)", null), (schedule.Cron, timetable.Meaning, timetable.Ambiguity));
    }

    [Theory]
    [InlineData("0 30 19 ? * 2-6", CronDialect.Quartz, "19:30 on Tuesday to Saturday", "19:30 on Monday to Friday")]
    [InlineData("0 30 17 ? * 2#3", CronDialect.Quartz, "17:30 on the third Tuesday", "17:30 on the third Monday")]
    [InlineData("30 4 1,15 * 5", CronDialect.Crontab, "of the month, if that is Friday", "of the month and also on Friday")]
    [InlineData("0 0 0 13 * FRI", CronDialect.Crontab, "of the month, if that is Friday", "of the month and also on Friday")]
    [InlineData("0 0 */10 * 1", CronDialect.Kubernetes, "of the month, if that is Monday", "of the month and also on Monday")]
    [InlineData("0 0 9 * * */3", CronDialect.Spring, "on Wednesday, Saturday and Sunday", "on Monday, Thursday and Sunday")]
    public void A_form_with_two_meanings_keeps_ours_and_warns_until_its_dialect_is_named(
        string cron, CronDialect other, string ours, string theirs)
    {
        var unnamed = Accept(Any with { Cron = cron }).Timetable;
        var confirmed = Accept(Any with { Cron = cron, Dialect = CronDialect.Actors }).Timetable;
        var named = Accept(Any with { Cron = cron, Dialect = other }).Timetable;

        Assert.Contains(ours, unnamed.Meaning, StringComparison.Ordinal);
        Assert.Matches($"{ours}.*would run it.*{theirs}.*'{WireNames.Of(other)}'", unnamed.Ambiguity);
        Assert.Equal((unnamed.Meaning, null, null), (confirmed.Meaning, confirmed.Ambiguity, named.Ambiguity));
        Assert.Contains(theirs, named.Meaning, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, 4)]
    [InlineData(CronDialect.Crontab, 73)]
    public void Both_day_fields_run_this_often_in_2027(CronDialect? dialect, int runs)
    {
        var timetable = Accept(Any with { Cron = "30 4 1,15 * 5", Dialect = dialect }).Timetable;
        Assert.Equal(runs - 1, timetable.CatchUp(timetable.After(T0)!.Value, T0.AddYears(1)).Missed);
    }

    [Theory]
    [InlineData("rate(10 minutes)", "'intervalSeconds': 600")]
    [InlineData("@every 1h30m", "'intervalSeconds': 5400")]
    [InlineData("at(2027-03-05T09:30:00)", "'0 30 9 5 3 ? 2027'")]
    [InlineData("@reboot", "Use one of @hourly")]
    [InlineData("H 3 * * *", "Jenkins picks a minute")]
    [InlineData("*/90 * * * *", "The step of '*/90' is 90")]
    [InlineData("0 2 * * * root /usr/bin/backup --all", "Leave out the user and the command")]
    [InlineData("0 2 * * * backup", "'backup' is no weekday")]
    [InlineData("0 2 * *", "Use five fields")]
    [InlineData("0 0 1,L * *", "must stand alone")]
    [InlineData("0 0 * * MON#6", "between 1 and 5")]
    [InlineData("0 60 * * ? *", "'60' is no hour. Use 0 to 23, with '*', '-', '/' and ','. The fields of AWS are")]
    [InlineData("cron(0 18 ? * 0 *)", "'0' is no weekday. Use 1 to 7")]
    [InlineData("cron(0 18 1 * MON *)", "AWS allows only one of the two day fields")]
    [InlineData("0 0 2 * * 1 *", "Write the weekday by name")]
    [InlineData("0 0 2 ? * * 2029-2027", "end before they begin")]
    [InlineData("0 0 9 ? * MON/2 *", "an interval of 14 days")]
    [InlineData("0 0 9 ? * MON/1 *", "For every week, write 'MON'")]
    [InlineData("0 0 9 ? * MON/0 *", "Seven fields are")]
    [InlineData("0 0 2 29 2 ? 2027", "never occurs")]
    public void A_refusal_names_the_cause_or_our_spelling(string cron, string hint)
        => Assert.Contains(hint, Timetable.Validate(Timetable.Normalize(Any with { Cron = cron }))?.Detail, StringComparison.Ordinal);

    [Theory]
    [InlineData(null, true)]
    [InlineData(CronDialect.Quartz, true)]
    [InlineData(CronDialect.Actors, false)]
    public void A_stored_step_after_the_name_of_a_weekday_keeps_its_times_and_warns_of_Quartz(CronDialect? dialect, bool warns)
    {
        var timetable = Timetable.Read(Any with { Cron = "0 0 9 ? * MON/2", Dialect = dialect }, T0, out _)!;

        Assert.Contains("Monday, Wednesday", timetable.Meaning, StringComparison.Ordinal);
        Assert.Equal(warns, timetable.Ambiguity?.Contains("an interval of 14 days", StringComparison.Ordinal) is true);
    }

    [Fact]
    public void A_zone_prefix_sets_the_time_zone_and_must_not_contradict_it()
    {
        var prefixed = Any with { Cron = "CRON_TZ=Europe/Berlin 0 2 * * *" };

        Assert.Equal("At 02:00 every day (Europe/Berlin)", Accept(prefixed).Timetable.Meaning);
        Assert.Equal(Accept(prefixed).Schedule, Accept(prefixed with { TimeZone = "europe/berlin" }).Schedule);
        var refusal = Timetable.Validate(Timetable.Normalize(prefixed with { TimeZone = "Europe/Paris" }));
        Assert.Contains("another time zone", refusal?.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void An_expression_of_AWS_that_is_stored_keeps_its_times_also_when_it_is_declared_again_and_has_a_warning()
    {
        var stored = Any with { Cron = "0 10 * * ? *" };

        var again = Timetable.Normalize(stored, stored);

        var timetable = Timetable.Read(again, T0, out _)!;
        Assert.Equal((stored, null, T0.AddMinutes(10)), (again, Timetable.Validate(again), timetable.After(T0)));
        Assert.Contains("at minute 10 of every hour. AWS would run it at 10:00 every day", timetable.Ambiguity, StringComparison.Ordinal);
        Assert.Equal(T0.AddHours(10), Accept(stored with { Dialect = CronDialect.Aws }, stored).Timetable.After(T0));
    }

    [Theory]
    [InlineData("0 10 * * ? *", CronDialect.Actors)]
    [InlineData("30 4 13 * FRI", CronDialect.Crontab)]
    public void The_stored_text_without_a_dialect_keeps_the_stored_one(string cron, CronDialect dialect)
    {
        var stored = Any with { Cron = cron, Dialect = dialect };
        Assert.Equal(stored, Timetable.Normalize(stored with { Dialect = null }, stored));
    }

    [Fact]
    public void In_a_crontab_a_list_that_begins_with_a_star_must_match_together_with_the_weekday()
    {
        var timetable = Accept(Any with { Cron = "0 0 */15,4 * FRI", Dialect = CronDialect.Crontab }).Timetable;
        Assert.Equal("At 00:00 on days 1, 4, 16 and 31 of the month, if that is Friday (UTC)", timetable.Meaning);
    }

    [Fact]
    public void What_looks_like_AWS_but_is_valid_only_with_a_second_is_read_so_with_a_warning()
    {
        var timetable = Accept(Any with { Cron = "0 24 * * ? *" }).Timetable;
        Assert.Contains("at minute 24 of every hour. Its '?' stands where AWS has it", timetable.Ambiguity, StringComparison.Ordinal);
    }

    [Fact]
    public void Any_text_is_read_or_refused_and_what_Cronos_reads_keeps_its_text_and_times()
    {
        string[] common = ["*", "*", "?", "1", "07", "5,1", "1-5", "6-2", "*/2", "?/3", "3/4", "6-1/2", "7"];
        string[] rare =
        [
            "0", "L", "lw", "L-30", "L-31", "31W", "0W", "5L", "fril", "2#5", "8#1", "SUN", "sat-Tue/2", "DEC-feb", "Friday", "*/60", "*/0",
            "/", "-", ",", "1,", "*,1", "H", "2028", "99999999999", "٣", "\0", "@daily", "TZ=", "TZ=Cuba", "cron(", ")", "rate(9e99 days)",
        ];
        CronDialect?[] dialects = [null, null, null, .. Enum.GetValues<CronDialect>().Cast<CronDialect?>()];
        var random = new Random(1);
        var (accepted, compared) = (0, 0);
        for (var i = 0; i < 4000; i++)
        {
            var count = Pick([1, 5, 5, 5, 6, 6, 6, 7]);
            var fields = Enumerable.Range(0, count).Select(_ => Pick(random.Next(8) == 0 ? rare : common)).ToList();
            var written = Any with { Cron = string.Join(' ', fields), Dialect = Pick(dialects) };
            var isValid = Timetable.Validate(Timetable.Normalize(written)) is null;
            if (isValid) accepted++;
            if (isValid) Assert.NotEmpty(Accept(written).Timetable.Meaning);

            var format = count == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard;
            if (written.Dialect is not null || written.Cron.Contains('\0', StringComparison.Ordinal)) continue;
            if (!CronExpression.TryParse(written.Cron, format, out var released)) continue;
            if (released.GetNextOccurrence(T0, TimeZoneInfo.Utc) is not { } first) continue;

            var (schedule, timetable) = Accept(written);
            if (schedule.Dialect == CronDialect.Aws) continue;
            Assert.Equal((written, first), (schedule, timetable.After(T0)));
            compared++;
        }

        Assert.True(accepted > 1000 && compared > 300, $"{accepted} were accepted, and {compared} compared.");

        T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
    }

    /// <summary>Also asserts that a schedule which was read can be sent again without a change.</summary>
    private static (Schedule Schedule, Timetable Timetable) Accept(Schedule written, Schedule? stored = null)
    {
        var schedule = Timetable.Normalize(written, stored);
        Assert.Null(Timetable.Validate(schedule));
        Assert.Equal(schedule, Timetable.Normalize(schedule));

        var timetable = Timetable.Read(schedule, T0, out _)!;
        Assert.NotEqual("", timetable.Ambiguity);
        return (schedule, timetable);
    }
}
