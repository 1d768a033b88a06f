using Actors.Records;
using Actors.Schedules;
using Actors.Storage;
using Actors.Tests.Records;
using Actors.Upgrades;

namespace Actors.Tests.Schedules;

/// <summary>The start and the end of a schedule, and the rows that release 0.3.0 must not read.</summary>
public sealed class ScheduleBoundsTests
{
    private static readonly DateTimeOffset T0 = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Schedule Any = new(new ScheduleTarget { Saga = "job" }) { AllowsOverlap = true };
    private static readonly Schedule Hourly = Any with { Cron = "0 * * * *" };
    private static readonly Schedule EveryTwoHours = Any with { Interval = TimeSpan.FromHours(2) };

    private RecordImage<ScheduleState> _image = new(null, 0);

    private ScheduleDescription Described => _image.State!.Describe("s");

    private IEnumerable<double> Next => Described.Next.Select(time => (time - T0).TotalHours);

    [Fact]
    public void Both_bounds_are_included()
    {
        Put(Hourly with { StartsAt = Hour(3), EndsAt = Hour(5) }, at: 0);
        Assert.Equal([3, 4, 5], Next);
    }

    [Theory]
    [InlineData(2.5, new[] { 2.5, 4.5 })]
    [InlineData(-0.5, new[] { 1.5, 3.5 })]
    public void An_interval_counts_from_its_start_and_makes_up_for_nothing(double start, double[] expected)
    {
        Put(EveryTwoHours with { StartsAt = Hour(start), EndsAt = Hour(5) }, at: 0);
        Assert.Equal(expected, Next);
    }

    [Fact]
    public void After_downtime_past_the_end_the_last_occurrence_runs_and_no_other()
    {
        Put(Any with { Cron = "* * * * * *", EndsAt = Hour(24 * 400) }, at: 0);

        var run = Run(at: 24 * 900);

        Assert.Equal((Hour(24 * 400), Timetable.MissedMax), (run?.DueAt, run?.Missed));
        Assert.Equal((null, null, null), (Run(at: 24 * 901), _image.State!.DueAt, Described.Warning));
    }

    [Fact]
    public void Another_end_does_not_shift_an_interval_and_continues_a_schedule_that_has_ended()
    {
        Put(EveryTwoHours with { EndsAt = Hour(3) }, at: 0);
        Run(at: 2);
        Assert.Empty(Next);

        Put(EveryTwoHours with { EndsAt = Hour(8) }, at: 4.5);

        Assert.Equal([6, 8], Next);
    }

    [Fact]
    public void A_schedule_that_has_ended_before_it_was_set_is_stored_with_a_warning()
    {
        Put(Hourly with { EndsAt = Hour(-1) }, at: 0);
        Assert.StartsWith("It had no occurrence left", Described.Warning, StringComparison.Ordinal);
    }

    [Fact]
    public void A_single_run_that_is_moved_into_the_past_has_that_warning_too()
    {
        Put(EveryTwoHours with { StartsAt = Hour(1), EndsAt = Hour(1) }, at: 0);
        Assert.Equal((Hour(1), null), (Run(at: 1)?.DueAt, Described.Warning));

        Put(EveryTwoHours with { StartsAt = Hour(2), EndsAt = Hour(2) }, at: 3);

        Assert.NotNull(Described.Warning);
    }

    [Fact]
    public void A_row_is_not_due_later_than_a_store_allows()
    {
        var decision = ScheduleMachine.Put(_image, Hourly with { StartsAt = T0.AddYears(170) }, null, At(0));
        Assert.InRange(decision.Due.After!.Value, TimeSpan.FromDays(1), TimeSpan.FromDays(36_500));
    }

    [Fact]
    public void The_earliest_start_and_the_latest_end_limit_nothing()
    {
        Put(EveryTwoHours with { StartsAt = DateTimeOffset.MinValue, EndsAt = DateTimeOffset.MaxValue }, at: 0);
        Assert.Equal([2, 4, 6, 8, 10], Next);
    }

    [Theory]
    [InlineData(5, 4, "ends before it starts")]
    [InlineData(4.2, 4.8, "never occurs from the schedule's start to its end")]
    [InlineData(2e6, 3e6, "Use a year until 2199")]
    public void Bounds_that_cannot_work_are_refused(double start, double end, string hint) => Assert.Contains(
        hint, Timetable.Validate(Hourly with { StartsAt = Hour(start), EndsAt = Hour(end) })?.Detail, StringComparison.Ordinal);

    [Fact]
    public void An_occurrence_is_not_repeated_after_the_rules_of_its_zone_have_changed()
    {
        var daily = Any with { Cron = "0 2 * * *", TimeZone = "Etc/GMT+7" };
        Put(daily, at: 0);
        _image = _image with { State = _image.State! with { Schedule = daily with { TimeZone = "Etc/GMT+8" } } };

        Assert.Equal((Hour(9), null), (Run(at: 9)?.DueAt, Run(at: 10)));
        Assert.Equal(34, Next.First());
    }

    [Theory]
    [InlineData("30 4 1 * 5", null, false, false)]
    [InlineData("0 30 19 ? * 2-6", CronDialect.Quartz, false, false)]
    [InlineData("cron(0 18 ? * 2-6 *)", null, false, false)]
    [InlineData("30 4 * * 5", CronDialect.Crontab, false, false)]
    [InlineData("30 4 1 * 5", CronDialect.Crontab, false, true)]
    [InlineData("0 0 2 ? * * 2028", null, false, true)]
    [InlineData("0 2 * * *", null, true, true)]
    public void A_row_has_a_new_format_only_if_its_times_need_it(string cron, CronDialect? dialect, bool ends, bool isNew)
    {
        Put(Any with { Cron = cron, Dialect = dialect, EndsAt = ends ? Hour(48) : null }, at: 0);

        // Release 0.3.0 reads every row so.
        var refusal = Record.Exception(() => RowFormats.Unwrap(RowOf(_image.State!)));

        Assert.Equal(isNew, refusal is RecordFaultException);
    }

    private static DateTimeOffset Hour(double hours) => T0.AddHours(hours);

    private static Moment At(double hours) => new(TimeSpan.FromHours(hours), Hour(hours));

    private static StoredRecord RowOf(ScheduleState state) => new()
    {
        Key = RecordKey.Create("schedule", "s"),
        Version = 1,
        State = ScheduleState.Type.Write(state),
        Status = "",
        Tags = [],
        DueAt = null,
        UpdatedAt = T0,
    };

    private void Put(Schedule written, double at)
    {
        var schedule = Timetable.Normalize(written);
        Assert.Null(Timetable.Validate(schedule));
        Apply(ScheduleMachine.Put(_image, schedule, null, At(at)));
    }

    private ScheduleRun? Run(double at)
    {
        var run = Apply(ScheduleMachine.Wake(_image, "s", null, At(at))).Sends?.Run;
        if (run is not null) Apply(ScheduleMachine.Record(_image, run.Id, new AttemptResult(null, IsFinal: false), At(at)));
        return run;
    }

    private ScheduleOutcome Apply(Decision<ScheduleState, ScheduleOutcome> decision)
    {
        if (!decision.Writes) return decision.Reply;
        _image = _image.Apply(decision, now: default) with { State = ScheduleState.Type.Read(RowOf(decision.Next!)) };
        return decision.Reply;
    }
}
