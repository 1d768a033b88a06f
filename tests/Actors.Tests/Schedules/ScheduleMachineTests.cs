using Actors.Records;
using Actors.Schedules;
using Actors.Tests.Records;

namespace Actors.Tests.Schedules;

public sealed class ScheduleMachineTests
{
    private static readonly DateTimeOffset T0 = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Schedule Hourly = new(new ScheduleTarget { Saga = "job" }) { Cron = "0 * * * *" };
    private static readonly AttemptResult Done = new(null, IsFinal: false);
    private static readonly AttemptResult Unknown = new(new Refusal(ActorsErrorCode.OutcomeUnknown, "No reply."), IsFinal: false);

    private RecordImage<ScheduleState> _image = new(null, 0);

    public ScheduleMachineTests() => Apply(ScheduleMachine.Put(_image, Hourly, null, At(0)));

    private ScheduleState State => _image.State!;

    [Fact]
    public void A_pending_run_is_sent_again_unchanged_and_later_occurrences_wait_for_it()
    {
        var first = Wake(1).Sends!;
        Assert.Equal(first, Wake(3).Sends);

        Apply(ScheduleMachine.Record(_image, first.Run.Id, Done, At(3)));

        var next = Wake(3, ended: State.LastSaga).Sends!.Run;
        Assert.Equal(("s-20260101T030000Z", 1), (next.Id, next.Missed));
    }

    [Fact]
    public void A_clock_that_is_set_back_repeats_nothing()
    {
        Wake(1);
        Apply(ScheduleMachine.Record(_image, "s-20260101T010000Z", Done, At(1)));
        Assert.Null(Wake(0.5, ended: State.LastSaga).Sends);
        Assert.Null(Wake(1, ended: State.LastSaga).Sends);
    }

    [Fact]
    public void An_answer_about_another_saga_does_not_allow_an_overlap()
    {
        Wake(1);
        Apply(ScheduleMachine.Record(_image, "s-20260101T010000Z", Done, At(1)));
        var outcome = Wake(2, ended: new ScheduledSaga("job", "an-earlier-one"));
        Assert.Equal((null, ScheduleRunStatus.Skipped), (outcome.Sends, outcome.Ended?.Status));
    }

    [Fact]
    public void A_run_is_given_up_before_its_saga_or_receipt_can_be_gone()
    {
        Wake(1);
        Apply(ScheduleMachine.Record(_image, "s-20260101T010000Z", Unknown, At(1)));
        Assert.Equal(ScheduleState.Failing, ScheduleState.Facets(State).Status);

        var outcome = Wake(24.5);

        Assert.Equal((null, ScheduleRunStatus.Failed, "outcome-unknown"), (outcome.Sends, outcome.Ended?.Status, outcome.Ended?.Code));
    }

    [Fact]
    public void A_run_is_never_sent_to_a_new_target_and_its_late_result_changes_nothing()
    {
        Wake(1);
        Apply(ScheduleMachine.Put(_image, Hourly with { Target = new ScheduleTarget { Saga = "other" } }, null, At(1)));

        Assert.False(ScheduleMachine.Record(_image, "s-20260101T010000Z", Done, At(1)).Writes);
        Assert.Equal((null, ScheduleRunStatus.Failed), (Wake(1.5).Sends, State.Runs[0].Status));
    }

    [Fact]
    public void New_times_drop_no_occurrence_that_is_due_and_add_none_in_the_past()
    {
        Apply(ScheduleMachine.Put(_image, Hourly with { Cron = "* * * * *" }, null, At(5.5)));
        var run = Wake(5.5).Sends!.Run;
        Assert.Equal(("s-20260101T050000Z", 4), (run.Id, run.Missed));
    }

    [Fact]
    public void Occurrences_that_were_due_before_a_pause_are_counted_and_a_failing_run_stays_visible()
    {
        Wake(1);
        Apply(ScheduleMachine.Record(_image, "s-20260101T010000Z", Unknown, At(1)));
        Apply(ScheduleMachine.Act(_image, "s", new ActOnSchedule(ScheduleVerb.Pause), null, At(4.5)));
        Assert.Equal(ScheduleState.Failing, ScheduleState.Facets(State).Status);

        Apply(ScheduleMachine.Record(_image, "s-20260101T010000Z", Done, At(5)));
        Apply(ScheduleMachine.Act(_image, "s", new ActOnSchedule(ScheduleVerb.Resume), null, At(9.5)));

        Assert.Equal(3, Wake(10, ended: State.LastSaga).Sends!.Run.Missed);
    }

    [Fact]
    public void A_silo_without_the_time_zone_shows_the_occurrence_and_keeps_it()
    {
        var known = State.Schedule;
        _image = _image with { State = State with { Schedule = known with { TimeZone = "Mars/Olympus" } } };
        Assert.Equal("invalid-schedule", Wake(1).Ended?.Code);
        Assert.Null(Wake(1.1).Ended);

        _image = _image with { State = State with { Schedule = known } };
        Assert.Equal("s-20260101T010000Z", Wake(1.2).Sends?.Run.Id);
        Assert.Single(State.Runs);
    }

    private static Moment At(double hours) => new(TimeSpan.FromHours(hours), T0.AddHours(hours));

    private ScheduleOutcome Wake(double hours, ScheduledSaga? ended = null) => Apply(ScheduleMachine.Wake(_image, "s", ended, At(hours)));

    private ScheduleOutcome Apply(Decision<ScheduleState, ScheduleOutcome> decision)
    {
        if (!decision.Writes) return decision.Reply;
        _image = _image.Apply(decision, now: default) with { State = StateJson.Read<ScheduleState>(StateJson.Write(decision.Next)) };
        return decision.Reply;
    }
}
