using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>What the machines decide for parallel groups, conditions and deadlines.</summary>
public sealed class SagaShapeTests
{
    private static readonly SagaOptions Options = new();
    private static readonly CallOutcome.Failed Doubt = new(FailureKind.Unanswered, "timeout", "No answer.");
    private static readonly CallOutcome.Failed No = new(FailureKind.Refused, "no", "No.");

    private SagaPlan _plan = HolidaySaga.Plan;
    private RecordImage<SagaState> _image;
    private Moment _now = new(TimeSpan.Zero, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    public SagaShapeTests() => Start();

    private SagaState State => _image.State!;

    private string Statuses => string.Join(' ', PlanDescriptions.Of(State, _plan).Steps.Select(step => WireNames.Of(step.Status!.Value)));

    [Fact]
    [SagaScenario(57)]
    public void A_group_undoes_what_is_in_doubt_and_then_what_was_done_but_not_what_was_refused()
    {
        Done("car");
        Assert.StartsWith("current current done pending", Statuses, StringComparison.Ordinal);
        Fail(("hotel", Doubt), ("flight", No));
        Assert.Equal(["hotel", "car"], State.Undo);
        Assert.Equal("flight", State.Cause?.Step);
        Done("hotel");
        Assert.StartsWith("undone not-done to-undo not-done", Statuses, StringComparison.Ordinal);
    }

    [Fact]
    public void A_step_of_a_group_whose_reply_came_during_a_pause_is_undone()
    {
        Act(SagaVerb.Pause);
        Done("hotel");
        Act(SagaVerb.Resume);
        Fail(("flight", No), ("car", No));
        Assert.Equal(["hotel"], State.Undo);
    }

    [Fact]
    public void A_group_retries_only_what_is_not_done_after_the_longest_delay_or_when_an_operator_says_so()
    {
        Done("flight");
        var delayed = Fail(("hotel", Doubt), ("car", Doubt with { RetryAfter = TimeSpan.FromMinutes(9) }));
        Assert.Equal(DueChange.In(TimeSpan.FromMinutes(9)), delayed.Due);
        Assert.True(Assert.IsType<SagaAction.Call>(Act(SagaVerb.Retry).Reply.Action).Attempt.InDoubt);
        Assert.Equal([0, 2], SagaPath.OpenSteps(State, _plan));
    }

    [Fact]
    public void Each_step_in_doubt_keeps_the_time_since_which_its_receipt_is_needed()
    {
        var called = _now.Utc;
        Pass(days: 1);
        Act(SagaVerb.Cancel);
        Done("car");
        Assert.Equal(("flight", called), (State.Step, State.CallSince));
        Fail(("flight", Doubt with { Code = SagaErrorCodes.DoubtExpired, Kind = FailureKind.Undecidable }));
        var confirmed = new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "1", NotExecuted = "flight" };
        Apply(SagaOperatorMachine.Act(Context, confirmed));
        Assert.Equal(("hotel", called), (Assert.Single(State.Undo), State.CallSince));
    }

    [Fact]
    public void After_the_pivot_a_group_is_stuck_at_the_step_that_failed_and_only_that_is_marked_as_done()
    {
        Decide(expensive: false);
        Done("voucher");
        Done("pay");
        Fail(("ticket", Doubt), ("mail", No));
        Assert.Equal((SagaStatus.Stuck, "mail"), (State.Status, State.Step));
        Assert.NotNull(Act(SagaVerb.Compensate).Reply.Refusal);
        Act(SagaVerb.MarkDone);
        Assert.Equal((SagaStatus.Running, "ticket", true), (State.Status, State.Step, State.Round.IsAnyInDoubt));
    }

    [Fact]
    [SagaScenario(58)]
    public void A_condition_stays_decided_and_skipped_steps_are_neither_signalled_nor_undone()
    {
        Decide(expensive: false);
        _image = _image with { State = StateJson.Read<SagaState>(StateJson.Write(State)) };
        Wake();
        Assert.Equal("done done done done skipped skipped current pending pending pending", Statuses);
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Approve().Reply.Refusal?.Code);
        Act(SagaVerb.Cancel);
        Assert.Equal(["voucher", "car", "flight", "hotel"], State.Undo);
    }

    [Fact]
    public void Both_branches_of_a_skipped_condition_are_skipped()
    {
        Start(saga => saga.When("outer", _ => false, then => then.When(
            "inner", _ => false, yes => yes.Delay("a", TimeSpan.FromDays(1)), no => no.Delay("b", TimeSpan.FromDays(1)))));
        Act(SagaVerb.Pause);
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.MarkDone).Reply.Refusal?.Code);
        Act(SagaVerb.MarkDone, "false");
        Assert.Equal((SagaStatus.Completed, "done skipped skipped skipped"), (State.Status, Statuses));
    }

    [Fact]
    public void The_deadline_ends_a_wait()
    {
        Decide(expensive: true);
        Assert.Equal(DueChange.In(TimeSpan.FromDays(3)), Done("insurance").Due);
        Assert.NotNull(Act(SagaVerb.Retry).Reply.Refusal);
        Pass(days: 2);
        Assert.Equal(DueChange.In(TimeSpan.FromDays(1)), Wake().Due);
        Pass(days: 1);
        Wake();
        Assert.Equal(SagaErrorCodes.Deadline, State.Cause?.Code);
        Assert.Equal(["insurance", "car", "flight", "hotel"], State.Undo);
    }

    [Fact]
    public void The_deadline_undoes_calls_in_progress()
    {
        Pass(days: 3);
        Wake();
        Assert.Equal(["car", "flight", "hotel"], State.Undo);
    }

    [Theory]
    [InlineData(2, SagaStatus.Running)]
    [InlineData(3, SagaStatus.Compensating)]
    [SagaScenario(46)]
    public void Either_the_pivot_is_called_or_the_deadline_applies(int days, SagaStatus status)
    {
        Decide(expensive: false);
        Pass(days);
        Done("voucher");
        Pass(days: 10);
        Wake();
        Assert.Equal((status, null), (State.Status, State.DeadlineAt));
    }

    [Theory]
    [InlineData(true, SagaStatus.Completed)]
    [InlineData(false, SagaStatus.Compensated)]
    [SagaScenario(47)]
    public void Of_the_last_result_and_the_deadline_the_first_write_decides(bool isResultFirst, SagaStatus status)
    {
        Start(saga => saga.Deadline(TimeSpan.FromDays(1)).Query("read", step => step.Do(_ => HttpCommand.Get("https://example.com"))));
        Pass(days: 1);
        if (isResultFirst) Done("read");
        Wake();
        Assert.False(Done("read").Writes);
        Assert.Equal(status, State.Status);
    }

    [Theory]
    [InlineData(true, "pay")]
    [InlineData(false, "insurance")]
    [SagaScenario(60)]
    public void Of_a_signal_and_its_timeout_the_first_write_decides(bool isSignalFirst, string step)
    {
        Decide(expensive: true);
        Done("insurance");
        if (isSignalFirst) Approve();
        Fail(("approval", No));
        Assert.Equal(isSignalFirst, Approve().Reply.Refusal is null);
        Assert.Equal(step, State.Step);
    }

    [Fact]
    [SagaScenario(62)]
    public void A_late_result_does_not_replace_that_of_an_operator()
    {
        Act(SagaVerb.Pause);
        Act(SagaVerb.MarkDone, "7");
        Assert.False(Done("hotel").Writes);
        Assert.Equal("7", State.ResultOf("hotel"));
    }

    [Fact]
    [SagaScenario(61)]
    public void An_undo_can_be_paused_and_a_paused_saga_terminated()
    {
        Act(SagaVerb.Cancel);
        Act(SagaVerb.Pause);
        Assert.False(Done("car").Writes);
        Assert.Equal(new SagaAction.Call(new SagaAttempt(2, Undo: true, 1, InDoubt: true)), Act(SagaVerb.Resume).Reply.Action);
        Act(SagaVerb.Pause);
        Act(SagaVerb.Terminate);
        Assert.Equal(SagaStatus.Terminated, State.Status);
    }

    [Fact]
    public void An_operator_can_compensate_at_the_pivot_only_when_the_saga_is_stuck()
    {
        Decide(expensive: false);
        Done("voucher");
        Assert.Equal(ActorsErrorCode.SagaActionConflict, Act(SagaVerb.Compensate).Reply.Refusal?.Code);
        Fail(("pay", Doubt with { Kind = FailureKind.Undecidable }));
        Assert.Equal("saga-compensation-forced", Act(SagaVerb.Compensate).Events[0].Type);
        Assert.Equal(["voucher", "car", "flight", "hotel"], State.Undo);
    }

    [Fact]
    public void The_input_of_a_pivot_in_doubt_cannot_be_changed()
    {
        Decide(expensive: false);
        Done("voucher");
        Fail(("pay", Doubt with { Kind = FailureKind.Undecidable }));
        var retry = new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "r", Input = "{}" };
        Assert.Equal(ActorsErrorCode.SagaActionConflict, SagaOperatorMachine.Act(Context, retry).Reply.Refusal?.Code);
    }

    [Fact]
    public void A_saga_that_is_full_is_stuck_and_has_room_for_its_repair()
    {
        Done("hotel", $"\"{new string('x', (512 * 1024) - 4)}\"");
        Done("flight");
        Assert.Equal((SagaStatus.Stuck, "flight", SagaErrorCodes.TooLarge), (State.Status, State.Step, State.LastError?.Code));
        Assert.Equal(ActorsErrorCode.TooLarge, Approve().Reply.Refusal?.Code);
        Assert.Equal(ActorsErrorCode.TooLarge, Act(SagaVerb.MarkDone, "{}").Reply.Refusal?.Code);
        Act(SagaVerb.MarkDone);
        Assert.Equal((SagaStatus.Running, "car"), (State.Status, State.Step));
        var talkative = Enumerable.Range(0, 200).Aggregate(State, (state, _) => state.AddHistory(_now, "do", "failed", detail: new string('\u0001', 500)));
        Assert.InRange(StateJson.Write(talkative).Length, 0, 768 * 1024);
    }

    [Fact]
    public void Shapes_that_cannot_work_are_refused()
    {
        var day = TimeSpan.FromDays(1);
        Assert.Contains("cannot run in parallel", Fault(saga => saga.Parallel("g", group => group.Delay("a", day))), StringComparison.Ordinal);
        Assert.Contains("1 s to 365 days", Fault(saga => saga.Deadline(TimeSpan.Zero).Delay("a", day)), StringComparison.Ordinal);
        Assert.Contains("depends on 'c'", Fault(saga => saga.When("c", _ => true, then => then.Pivot("p", step => step.Do(_ => HttpCommand.Post(""))))), StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => Fault(saga => saga.Parallel("g", group => group.Parallel("h", _ => { }))));
        Assert.Throws<InvalidOperationException>(() => Fault(saga => saga.When("c", _ => true, then => then.Deadline(day))));

        static string Fault(Action<SagaBuilder<Order>> build) => Assert.Single(new Custom(build).ToBlueprint().Faults);
    }

    private void Start(Action<SagaBuilder<Order>>? build = null)
    {
        if (build is not null) _plan = new Custom(build).ToBlueprint().WithDefaultRetries().Plan;
        Apply(SagaMachine.Start(Context with { Image = default }, new StartSaga { Input = "{}" }, "h", new(Nonce: 1)));
    }

    private void Decide(bool expensive)
    {
        foreach (var step in new[] { "hotel", "flight", "car" }) Done(step);
        Done("expensive", ActorsJson.Write(expensive));
    }

    private void Pass(int days) => _now = _now with { Utc = _now.Utc.AddDays(days) };

    private DecisionContext Context => At(_image, _plan, _now, Options, "one");

    private SagaAttempt Attempt(string step) => new(SagaPath.IndexOf(_plan, step), State.Direction == SagaDirection.Backward, 1, InDoubt: false);

    private Decision<SagaState, MachineReply> Done(string step, string result = "{}")
        => Apply(SagaStepMachine.Done(Context, Attempt(step), new CallOutcome.Done(result)));

    private Decision<SagaState, MachineReply> Fail(params (string Step, CallOutcome.Failed Why)[] failed)
        => Apply(SagaStepMachine.Failed(Context, [.. failed.Select(one => new FailedAttempt(Attempt(one.Step), one.Why))], 0));

    private Decision<SagaState, MachineReply> Wake() => Apply(SagaMachine.TakeOver(Context, driverEnded: false));

    private Decision<SagaState, MachineReply> Approve()
        => Apply(SagaSignalMachine.Signal(Context, new SignalSaga("approval", "{}")));

    private Decision<SagaState, MachineReply> Act(SagaVerb verb, string? result = null)
        => Apply(SagaOperatorMachine.Act(Context, new ActOnSaga { Verb = verb, RequestId = $"{Guid.NewGuid()}", Result = result }));

    private Decision<SagaState, MachineReply> Apply(Decision<SagaState, MachineReply> decision)
    {
        if (decision.Writes) _image = decision.Reply.Image;
        return decision;
    }

    [Saga("custom")]
    private sealed class Custom(Action<SagaBuilder<Order>> build) : SagaDefinition<Order>
    {
        protected override void Build(SagaBuilder<Order> saga) => build(saga);
    }
}
