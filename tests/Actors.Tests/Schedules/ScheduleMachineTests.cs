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

    [Fact]
    public void Catching_up_runs_the_last_hundred_in_order_and_counts_the_others()
    {
        Apply(ScheduleMachine.Put(_image, Hourly with { CatchUp = true, AllowsOverlap = true }, null, At(0)));
        List<ScheduleRun> runs = [];

        while (Wake(103.5).Sends is { } send)
        {
            runs.Add(send.Run);
            Apply(ScheduleMachine.Record(_image, send.Run.Id, Done, At(103.5)));
        }

        Assert.Equal(Enumerable.Range(4, 100).Select(hour => T0.AddHours(hour)), runs.Select(run => run.DueAt));
        Assert.Equal((3, 3), (runs[0].Missed, runs.Sum(run => run.Missed)));
    }

    [Fact]
    public void Catching_up_waits_visibly_for_the_last_saga_and_skips_nothing()
    {
        BeginToWait();
        Assert.Equal(ScheduleState.Failing, ScheduleState.Facets(State).Status);

        Assert.Equal("s-20260101T020000Z", Wake(4.5, State.LastSaga).Sends?.Run.Id);

        Assert.Equal([ScheduleRunStatus.Pending, ScheduleRunStatus.Done], State.Runs.Select(run => run.Status));
    }

    [Fact]
    public void A_pause_counts_what_was_not_made_up_as_missed()
    {
        BeginToWait();

        Apply(ScheduleMachine.Act(_image, "s", new ActOnSchedule(ScheduleVerb.Pause), null, At(3.5)));
        Assert.Single(State.Runs);
        Apply(ScheduleMachine.Act(_image, "s", new ActOnSchedule(ScheduleVerb.Resume), null, At(9.5)));

        var run = Wake(10, State.LastSaga).Sends!.Run;
        Assert.Equal((T0.AddHours(10), 2), (run.DueAt, run.Missed));
    }

    [Fact]
    public void A_put_replaces_the_context()
    {
        var user = ActorsContext.Empty.With("user", "ada");
        Apply(ScheduleMachine.Put(_image, Hourly, null, At(0), caller: user.With("tenant", "acme")));
        Apply(ScheduleMachine.Put(_image, Hourly, null, At(0), caller: user));
        Assert.Equal((user, 5), (State.Context, State.Format));

        Apply(ScheduleMachine.Put(_image, Hourly with { KeepsContext = true }, null, At(0), caller: ActorsContext.Empty.With("a", "b")));
        Assert.Equal(user.With("a", "b"), State.Context);

        Apply(ScheduleMachine.Put(_image, Hourly, null, At(0)));

        Assert.Empty(ScheduleState.Facets(State).Tags);
        Assert.Empty(Wake(1).Sends!.Context);
    }

    [Fact]
    public void A_registration_is_remembered_without_a_new_version_until_another_caller_puts_the_schedule()
    {
        var (registered, before) = (Hourly with { IsRegistered = true }, State);
        Apply(ScheduleMachine.Put(_image, registered, null, At(0.5)));
        Assert.Equal((At(0.5).Utc, before.Revision, before.NextAt, null), (State.RegisteredAt, State.Revision, State.NextAt, State.Format));
        Assert.False(ScheduleMachine.Put(_image, registered, null, At(0.6)).Writes);

        Apply(ScheduleMachine.Put(_image, Hourly, null, At(0.7)));

        Assert.Null(State.RegisteredAt);
    }

    [Fact]
    public void A_run_that_waits_for_a_failing_one_is_reported_once()
    {
        BeginToWait();
        var failing = new FailingSaga(State.LastSaga!, "It fails.");

        var first = Apply(ScheduleMachine.Wake(_image, "s", ended: null, At(3.6), failing));
        var second = Apply(ScheduleMachine.Wake(_image, "s", ended: null, At(3.7), failing));

        Assert.Equal(("It fails.", null, "earlier-run-fails"), (first.Blocked?.Detail, second.Blocked, State.Runs[0].Code));
    }

    [Fact]
    public void Only_a_schedule_with_a_new_member_has_the_new_format_and_a_repeat_changes_nothing()
    {
        Assert.Null(State.Format);
        Apply(ScheduleMachine.Put(_image, Hourly with { Tags = ["a"] }, null, At(0.5)));

        Assert.Equal((5, T0), (State.Format, State.Start));
        Assert.False(ScheduleMachine.Put(_image, Hourly with { Tags = ["a"] }, null, At(0.5)).Writes);
    }

    private void BeginToWait()
    {
        Apply(ScheduleMachine.Put(_image, Hourly with { CatchUp = true }, null, At(0)));
        var first = Wake(3.5).Sends!.Run;
        Apply(ScheduleMachine.Record(_image, first.Id, Done, At(3.5)));
        Assert.Null(Wake(3.5).Sends);
        Assert.Equal((ScheduleRunStatus.Waiting, T0.AddHours(2)), (State.Runs[0].Status, State.Runs[0].DueAt));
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
