using Actors.Records;
using Actors.Schedules;

namespace Actors.Tests.Schedules;

/// <summary>Wrong decisions about a schedule are stopped. Each is a decision of the machine with one member changed.</summary>
public sealed class ScheduleInvariantTests
{
    private static readonly DateTimeOffset T0 = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Schedule Hourly = new(new ScheduleTarget { Saga = "job" }) { Cron = "0 * * * *" };
    private static readonly ScheduleState Idle = ScheduleMachine.Put(new(null, 0), Hourly, ifVersion: null, At(0)).Next!;
    private static readonly ScheduleState Running = ScheduleMachine.Wake(new(Idle, 1), "s", ended: null, At(1)).Next!;

    [Fact]
    public void A_run_begins_with_its_record_its_saga_and_the_next_occurrence()
    {
        Assert.Null(Check(Idle, Running));
        Assert.Equal("a run is sent that is not recorded", Check(Idle, Running with { Runs = [] }));
        Assert.Equal("a run's saga is not remembered", Check(Idle, Running with { LastSaga = null }));
        Assert.Equal("an occurrence stays due after its run has begun", Check(Idle, Running with { NextAt = Idle.NextAt }));
    }

    [Fact]
    public void An_operator_may_begin_a_run_at_the_moment_of_an_occurrence()
    {
        var requested = ScheduleMachine.Act(new(Idle, 1), "s", new ActOnSchedule(ScheduleVerb.Run), ended: null, At(1)).Next!;

        Assert.Equal(requested.NextAt, requested.Runs[0].DueAt);
        Assert.Null(Check(Idle, requested));
    }

    [Fact]
    public void A_pending_run_stays_the_newest_until_it_has_a_result()
    {
        var overtaken = Running with { Runs = Running.Runs.Insert(0, Running.Runs[0] with { Id = "other" }) };

        Assert.Equal("a pending run is replaced", Check(Running, overtaken));
        Assert.Equal("a run ends without a result", Check(Running, Running with { Pending = null }));
    }

    [Fact]
    public void A_pending_run_keeps_its_target_and_its_deadline()
    {
        var redirected = Running with { Schedule = Hourly with { Target = new ScheduleTarget { Saga = "other" } } };
        var extended = Running with { Pending = Running.Pending! with { Since = T0.AddHours(2) } };

        Assert.Equal("a pending run gets another target", Check(Running, redirected));
        Assert.Equal("a pending run gets more time", Check(Running, extended));
    }

    [Fact]
    public void Only_a_request_moves_the_next_occurrence_back()
    {
        Assert.Null(Check(Idle, Idle with { NextAt = T0, Revision = 2 }));
        Assert.Equal("the next occurrence moves back", Check(Idle, Idle with { NextAt = T0 }));
        Assert.Equal("the next occurrence moves back", Check(Idle with { NextAt = null }, Idle));
    }

    [Fact]
    public void A_pause_leaves_no_next_occurrence()
    {
        var paused = Idle with { IsPaused = true, Revision = 2 };

        Assert.Null(Check(Idle, paused with { NextAt = null }));
        Assert.Equal("a paused schedule has a next occurrence", Check(Idle, paused));
    }

    [Fact]
    public void A_row_that_was_stored_in_any_shape_can_be_written_again()
    {
        var stored = Running with { IsPaused = true, NextAt = T0, LastSaga = null };

        Assert.Null(Check(stored, stored));
    }

    private static Moment At(double hours) => new(TimeSpan.FromHours(hours), T0.AddHours(hours));

    private static string? Check(ScheduleState before, ScheduleState after)
    {
        var image = new RecordImage<ScheduleState>(before, Version: 1);
        return ScheduleState.Type.FindBreach(new Transition<ScheduleState>(image, image.After(after), At(1)));
    }
}
