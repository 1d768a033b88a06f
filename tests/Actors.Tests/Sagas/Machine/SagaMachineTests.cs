using Actors.Feed;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

public sealed class SagaMachineTests
{
    private const string Process = "one";
    private static readonly SagaOptions Options = new();
    private static readonly CallOutcome.Failed Doubt = new(FailureKind.Unanswered, "timeout", "No answer.");
    private static readonly CallOutcome.Failed No = new(FailureKind.Refused, "no", "No.");
    private static readonly CallOutcome.Failed Busy = new(FailureKind.Transient, "unavailable", "Later.");
    private static readonly CallOutcome.Done Reply = new("{}");

    private RecordImage<SagaState> _image = new(null, 40);
    private Moment _now = new(TimeSpan.Zero, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Fact]
    public void A_start_is_at_the_first_step_that_calls_and_leased()
    {
        var decision = Start();
        Assert.True(decision.Reply.Created);
        Assert.Equal(41, decision.Reply.Image.Version);
        Assert.Equal(DueChange.In(TimeSpan.FromSeconds(5)), decision.Due);
        Assert.Equal((SagaStatus.Running, 1, "hotel"), (_image.State!.Status, _image.State.Cursor, _image.State.Step));
        Assert.Equal(new SagaAttempt(1, Undo: false, 1, InDoubt: false), Attempt(decision));
    }

    [Fact]
    public void The_same_input_finds_the_saga_and_other_input_is_refused()
    {
        Start();
        var same = SagaMachine.Start(Context, new StartSaga { Input = "{}", Tags = [] }, "h", new(Nonce: 1));
        Assert.False(same.Writes);
        Assert.Null(same.Reply.Refusal);
        var other = SagaMachine.Start(Context, new StartSaga { Input = "{}", Tags = [] }, "other", new(Nonce: 1));
        Assert.Equal(ActorsErrorCode.SagaInputDiffers, other.Reply.Refusal?.Code);
    }

    [Fact]
    public void A_result_and_the_next_cursor_are_one_write_that_keeps_the_due_time()
    {
        Start();
        var decision = Done(1);
        Assert.Equal((2, "flight"), (_image.State!.Cursor, _image.State.Step));
        Assert.Equal("hotel", Assert.Single(_image.State.Results).Step);
        Assert.Equal(DueChange.Keep, decision.Due);
        Assert.Empty(decision.Events);
    }

    [Fact]
    public void The_last_result_completes_and_the_saga_is_kept_for_its_retention()
    {
        Start();
        for (var step = 1; step < 5; step++) Done(step);
        var decision = Done(5);
        Assert.Equal((SagaStatus.Completed, null), (_image.State!.Status, _image.State.Step));
        Assert.Equal(DueChange.In(TimeSpan.FromDays(30)), decision.Due);
        Assert.IsType<SagaAction.None>(decision.Reply.Action);

        var forEver = TripSaga.Plan with { Retention = null };
        Assert.Equal(DueChange.Never, SagaMachine.Expire(At(_image, forEver, _now)).Due);
        _now = _now with { Utc = _now.Utc.AddDays(29) };
        Assert.Equal(DueChange.In(TimeSpan.FromDays(1)), SagaMachine.Expire(Context).Due);
        _now = _now with { Utc = _now.Utc.AddDays(1) };
        Assert.True(SagaMachine.Expire(Context) is { Writes: true, Next: null });
        Assert.NotNull(SagaMachine.Expire(At(_image, plan: null, _now)).Next);
    }

    [Fact]
    public void A_definite_no_is_not_undone_but_what_came_before_is_in_reverse()
    {
        Start();
        Done(1);
        Fail(2, No);
        Assert.Equal(["hotel", "note"], _image.State!.Undo);
        Assert.Equal("no", _image.State.Cause?.Code);
    }

    [Fact]
    public void A_no_after_an_attempt_in_doubt_is_undone_as_that_attempt_may_still_arrive()
    {
        Start();
        Done(1);
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(2, Undo: false, 2, InDoubt: true), No)], 0));
        Assert.Equal(["flight", "hotel", "note"], _image.State!.Undo);
    }

    [Fact]
    public void A_no_after_a_take_over_is_undone_as_the_dead_drivers_call_may_still_arrive()
    {
        Start();
        var taken = TakeOver();
        Apply(SagaStepMachine.Failed(Context, [new(Attempt(taken), No)], 0));
        Assert.Equal(["hotel", "note"], _image.State!.Undo);
    }

    [Fact]
    [SagaScenario(52)]
    public void Doubt_is_tried_again_under_jittered_pauses_and_then_compensated_with_the_step()
    {
        Start();
        var first = Fail(1, Doubt, jitter: 1);
        Assert.Equal((1, "timeout", DueChange.Keep), (_image.State!.Attempts, _image.State.LastError?.Code, first.Due));
        var pause = Assert.IsType<SagaAction.Delay>(first.Reply.Action);
        var next = SagaRounds.NextAttempt(_image.State!, 1);
        Assert.Equal((TimeSpan.FromMilliseconds(0.5), 2, true), (pause.For, next.Number, next.InDoubt));
        Assert.Equal(_image.State.History, SagaStepMachine.Failed(Context, [new(next, Doubt)], 0).Next!.History);
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(1, Undo: false, 3, InDoubt: true), Doubt)], 0));
        Assert.Equal((SagaStatus.Compensating, SagaDirection.Backward), (_image.State!.Status, _image.State.Direction));
        Assert.Equal(["hotel", "note"], _image.State.Undo);
    }

    [Fact]
    public void Each_fifth_attempt_is_stored_whatever_its_pause()
    {
        ToPivot();
        var decision = Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(3, Undo: false, 5, InDoubt: true), Doubt)], 0));
        Assert.True(decision.Writes);
        Assert.Equal((5, true, SagaStatus.Running), (_image.State!.Attempts, _image.State.Round.IsAnyInDoubt, _image.State.Status));
        Assert.Equal(DueChange.Keep, decision.Due);
    }

    [Fact]
    [SagaScenario(27)]
    public void A_long_pause_is_stored_and_seen_out_whoever_stops_or_looks_meanwhile()
    {
        var slow = TripSaga.Plan with
        {
            Steps = [.. TripSaga.Plan.Steps.Select(step => step with { Retry = new SagaRetry { Delay = TimeSpan.FromSeconds(8), DelayMax = TimeSpan.FromSeconds(8) } })],
        };
        Start();
        var decision = Apply(SagaStepMachine.Failed(At(_image, slow, _now), [new(new SagaAttempt(1, Undo: false, 1, InDoubt: false), Busy)], 0));
        Assert.Equal(DueChange.In(TimeSpan.FromSeconds(8)), decision.Due);
        Assert.IsType<SagaAction.None>(decision.Reply.Action);
        Assert.False(SagaMachine.HandOver(Context).Writes);
        Assert.False(SagaMachine.Renew(Context).Writes);

        _now = _now with { Utc = _now.Utc.AddSeconds(3) };
        var early = TakeOver();
        Assert.IsType<SagaAction.None>(early.Reply.Action);
        Assert.Equal(DueChange.In(TimeSpan.FromSeconds(5)), early.Due);

        _now = _now with { Utc = _now.Utc.AddSeconds(5) };
        Assert.Equal(new SagaAttempt(1, Undo: false, 2, InDoubt: false), Attempt(TakeOver()));
        Assert.Null(_image.State!.RetryAt);
    }

    [Fact]
    [SagaScenario(12)]
    public void A_hand_over_is_due_at_once_and_leaves_the_call_in_doubt()
    {
        Start();
        var decision = Apply(SagaMachine.HandOver(Context));
        Assert.Equal((DueChange.In(TimeSpan.Zero), null), (decision.Due, _image.State!.Driver));
        Assert.True(Attempt(TakeOver()).InDoubt);
    }

    [Fact]
    [SagaScenario(51)]
    public void A_pivot_in_doubt_is_stuck_and_never_compensated_nor_cancelled()
    {
        ToPivot();
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(3, Undo: false, 7, InDoubt: true), Doubt)], 0));
        Assert.Equal((SagaStatus.Stuck, SagaDirection.Forward), (_image.State!.Status, _image.State.Direction));
        Assert.Equal(ActorsErrorCode.SagaNotCancellable, Act(SagaVerb.Cancel).Reply.Refusal?.Code);
        var retried = Act(SagaVerb.Retry);
        Assert.Equal(new SagaAttempt(3, Undo: false, 1, InDoubt: true), Attempt(retried));
    }

    [Fact]
    public void A_pivot_that_says_no_or_was_never_reached_is_compensated()
    {
        ToPivot();
        var before = _image;
        Fail(3, No);
        Assert.Equal(["flight", "hotel", "note"], _image.State!.Undo);
        _image = before;
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(3, Undo: false, 7, InDoubt: false), Busy)], 0));
        Assert.Equal(SagaStatus.Compensating, _image.State!.Status);
    }

    [Fact]
    public void An_outcome_that_comes_after_the_saga_has_turned_is_dropped()
    {
        Start();
        Act(SagaVerb.Cancel);
        var late = SagaStepMachine.Done(Context, new SagaAttempt(1, Undo: false, 1, InDoubt: false), Reply);
        Assert.False(late.Writes);
        Assert.Equal(new SagaAttempt(1, Undo: true, 1, InDoubt: false), Attempt(late));
    }

    [Fact]
    [SagaScenario(54, 55, 56)]
    public void Cancel_undoes_the_step_under_way_and_is_accepted_again_while_it_compensates()
    {
        Start();
        Done(1);
        Act(SagaVerb.Cancel);
        Assert.Equal(["flight", "hotel", "note"], _image.State!.Undo);
        var again = Act(SagaVerb.Cancel);
        Assert.False(again.Writes);
        Assert.Null(again.Reply.Refusal);
        for (var step = 2; step >= 0; step--) Apply(SagaStepMachine.Done(Context, new SagaAttempt(step, Undo: true, 1, InDoubt: false), Reply));
        Assert.Equal(SagaStatus.Compensated, _image.State!.Status);
        Assert.Null(Act(SagaVerb.Cancel).Reply.Refusal);
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(6)]
    [SagaScenario(54)]
    public void Cancel_from_the_pivot_on_is_refused(int done)
    {
        Start();
        for (var step = 1; step < done; step++) Done(step);
        Assert.Equal(ActorsErrorCode.SagaNotCancellable, Act(SagaVerb.Cancel).Reply.Refusal?.Code);
    }

    [Fact]
    [SagaScenario(14)]
    public void Ten_processes_that_end_without_progress_are_poison_and_progress_counts_anew()
    {
        Start();
        for (var i = 0; i < 100; i++) TakeOver(ended: false);
        Assert.Equal(SagaStatus.Running, _image.State!.Status);
        for (var i = 0; i < 9; i++) TakeOver();
        Done(1);
        Assert.Equal(0, _image.State!.TakeOvers);
        for (var i = 0; i < 10; i++) TakeOver();
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.Poison), (_image.State!.Status, _image.State.LastError?.Code));
        Assert.Null(Act(SagaVerb.Cancel).Reply.Refusal);
        Assert.Equal(SagaStatus.Compensating, _image.State!.Status);
    }

    [Fact]
    [SagaScenario(65)]
    public void A_saga_without_its_definition_waits_in_its_direction_and_goes_on()
    {
        Start();
        Done(1);
        Fail(2, No);
        var waiting = Apply(SagaMachine.AwaitBuild(At(_image, plan: null, _now, Options), NotHere));
        Assert.Equal((SagaStatus.Waiting, SagaErrorCodes.DefinitionMissing), (_image.State!.Status, _image.State.LastError?.Code));
        Assert.Equal(DueChange.In(TimeSpan.FromSeconds(15)), waiting.Due);
        var resumed = TakeOver(ended: false);
        Assert.Equal((SagaStatus.Compensating, "no", 0), (_image.State!.Status, _image.State.Cause?.Code, _image.State.TakeOvers));
        Assert.True(Attempt(resumed).Undo);
    }

    [Fact]
    public void An_action_needs_its_version_and_its_repeat_changes_nothing()
    {
        Start();
        var wrong = SagaOperatorMachine.Act(Context, new ActOnSaga { Verb = SagaVerb.Cancel, RequestId = "r", IfVersion = 7 });
        Assert.Equal(ActorsErrorCode.PreconditionFailed, wrong.Reply.Refusal?.Code);
        var act = new ActOnSaga { Verb = SagaVerb.Terminate, RequestId = "r", IfVersion = _image.Version };
        Apply(SagaOperatorMachine.Act(Context, act));
        Assert.Equal(SagaStatus.Terminated, _image.State!.Status);
        var repeat = SagaOperatorMachine.Act(Context, act);
        Assert.False(repeat.Writes);
        Assert.Null(repeat.Reply.Refusal);
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.Terminate).Reply.Refusal?.Code);
    }

    [Fact]
    public void What_an_operator_has_read_holds_until_the_saga_has_moved()
    {
        ToPivot();
        var read = _image.Version;
        Apply(SagaMachine.Renew(Context));
        TakeOver();
        Apply(SagaMachine.HandOver(Context));
        Apply(SagaMachine.AwaitBuild(At(_image, plan: null, _now, Options), NotHere));
        TakeOver(ended: false);
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(3, Undo: false, 5, InDoubt: true), Busy)], 0));
        Assert.True(_image.Version > read);
        Assert.Null(Terminate(read).Reply.Refusal);
        Done(3);
        Assert.Equal(ActorsErrorCode.PreconditionFailed, Terminate(read).Reply.Refusal?.Code);

        Decision<SagaState, MachineReply> Terminate(long version) => SagaOperatorMachine.Act(Context, new ActOnSaga { Verb = SagaVerb.Terminate, RequestId = "r", IfVersion = version });
    }

    [Fact]
    [SagaScenario(61)]
    public void A_paused_saga_does_nothing_until_it_is_resumed_and_then_repeats_its_call()
    {
        Start();
        Done(1);
        Assert.Equal(DueChange.Never, Act(SagaVerb.Pause).Due);
        Assert.False(Done(2).Writes);
        Assert.False(TakeOver().Writes);
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.Retry).Reply.Refusal?.Code);
        Assert.Equal(new SagaAttempt(2, Undo: false, 1, InDoubt: true), Attempt(Act(SagaVerb.Resume)));
        Assert.Equal(["flight", "hotel", "note"], SagaCompensation.StepsToUndo(_image.State!, TripSaga.Plan));
        Act(SagaVerb.Pause);
        Act(SagaVerb.Cancel);
        Assert.Equal(["flight", "hotel", "note"], _image.State!.Undo);
    }

    [Fact]
    public void A_step_or_an_undo_that_an_operator_has_done_is_not_called_again()
    {
        Start();
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.MarkDone).Reply.Refusal?.Code);
        Done(1);
        Act(SagaVerb.Pause);
        var marked = Act(SagaVerb.MarkDone);
        Assert.Equal((3, DueChange.In(Options.Lease)), (Attempt(marked).Step, marked.Due));
        Fail(3, No);
        Assert.Equal(["flight", "hotel", "note"], _image.State!.Undo);
        Apply(SagaStepMachine.Failed(Context, [new(new SagaAttempt(2, Undo: true, 1, InDoubt: false), No)], 0));
        Assert.Equal(SagaStatus.Stuck, _image.State!.Status);
        Assert.Equal(new SagaAttempt(1, Undo: true, 1, InDoubt: false), Attempt(Act(SagaVerb.MarkDone)));
        Assert.Equal(["hotel", "note"], SagaCompensation.StepsToUndo(_image.State!, TripSaga.Plan));
    }

    [Fact]
    public void Only_a_stuck_saga_can_be_retried()
    {
        Start();
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.Retry).Reply.Refusal?.Code);
    }

    [Fact]
    public void Facets_carry_the_status_the_version_the_users_tags_and_the_step_of_stuck_sagas_only()
    {
        Start();
        Assert.Equal(["tag:vip", "version:2"], SagaFacets.Of(_image.State!).Tags);
        Apply(SagaMachine.StopTooLarge(Context, "hotel", "Too large."));
        var stuck = SagaFacets.Of(_image.State!);
        Assert.Equal("stuck", stuck.Status);
        Assert.Contains("step:hotel", stuck.Tags);
    }

    [Fact]
    public void History_is_bounded_and_keeps_the_newest()
    {
        Start();
        var state = _image.State!;
        for (var i = 0; i < 500; i++) state = state.AddHistory(_now, "do", "in-doubt", attempt: i);
        Assert.Equal((200, 499), (state.History.Length, state.History[^1].Attempt));
    }

    [Fact]
    public void A_state_is_read_back_as_it_was_written_with_its_json_as_json()
    {
        Start();
        Done(1);
        Fail(2, No);
        var json = StateJson.Write(_image.State!);
        Assert.Contains("\"input\":{\"id\":1}", json, StringComparison.Ordinal);
        Assert.Equal(json, StateJson.Write(StateJson.Read<SagaState>(json)));
    }

    private static SagaAttempt Attempt(Decision<SagaState, MachineReply> decision) => Assert.IsType<SagaAction.Call>(decision.Reply.Action).Attempt;

    private DecisionContext Context => At(_image, TripSaga.Plan, _now, Options, Process);

    private Decision<SagaState, MachineReply> Start() => Apply(SagaMachine.Start(Context, new StartSaga { Input = "{\"id\":1}", Tags = ["vip"] }, "h", new(Nonce: 1)));

    private Decision<SagaState, MachineReply> TakeOver(bool ended = true) => Apply(SagaMachine.TakeOver(Context, ended));

    private void ToPivot()
    {
        Start();
        Done(1);
        Done(2);
    }

    private Decision<SagaState, MachineReply> Done(int step) => Apply(SagaStepMachine.Done(Context, new(step, false, 1, false), Reply));

    private Decision<SagaState, MachineReply> Fail(int step, CallOutcome.Failed failure, double jitter = 0) => Apply(
        SagaStepMachine.Failed(Context, [new(new SagaAttempt(step, Undo: false, 1, InDoubt: false), failure)], jitter));

    [Theory]
    [InlineData(SagaVerb.Cancel, "saga-cancelled")]
    [InlineData(SagaVerb.Terminate, "saga-terminated")]
    public void An_action_has_one_event_for_audits_with_its_reason(SagaVerb verb, string type)
    {
        Start();
        var acted = SagaOperatorMachine.Act(Context, new ActOnSaga { Verb = verb, RequestId = "r", Reason = "wrong order" });
        var deed = Assert.Single(acted.Events, one => AuditEvents.Types.Contains(one.Type));
        Assert.Equal((type, "wrong order"), (deed.Type, ((SagaDecisions.SagaActed)deed.Data).Reason));
    }

    private Decision<SagaState, MachineReply> Act(SagaVerb verb) => Apply(SagaOperatorMachine.Act(Context, new() { Verb = verb, RequestId = $"{Guid.NewGuid()}" }));

    private Decision<SagaState, MachineReply> Apply(Decision<SagaState, MachineReply> decision)
    {
        if (decision.Writes) _image = decision.Reply.Image;
        _now = _now with { Elapsed = _now.Elapsed + TimeSpan.FromSeconds(1), Utc = _now.Utc };
        return decision;
    }
}
