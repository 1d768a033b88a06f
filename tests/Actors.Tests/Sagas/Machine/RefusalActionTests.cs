using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Records;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>Where steps that expect refusals meet operators, late signals and other builds.</summary>
public sealed class RefusalActionTests
{
    private const string Request = "{'url':'https://a.example/'}";
    private const string Open = "{'name':'open','class':'pivot','do':" + Request + "},";
    private const string Days = "'retry':{'delaySeconds':86400,'retriedCodes':['no']},'until':{'name':'paid','signal':{'by':'string'}}";
    private const string Charge = "{'name':'charge','do':" + Request + ",'undo':" + Request + "," + Days + "}";
    private const string Wait = "{'name':'paid','signal':{'by':'string'},'timeoutSeconds':60}";
    private const string Payment = """{"by":"Ada"}""";

    private static readonly SagaOptions Options = new();
    private static readonly CallOutcome.Failed No = new(FailureKind.Refused, "no", "No.");
    private static readonly CallOutcome.Failed Lost = new(FailureKind.Undecidable, "http-303", "Unknown.");

    private RecordImage<SagaState> _image = new(null, 0);
    private Moment _now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
    private SagaBlueprint _blueprint = null!;

    private SagaState State => _image.State!;

    private SagaPlan Plan => _blueprint.Plan;

    private SagaAttempt Attempt => SagaRounds.NextAttempt(State, State.Cursor);

    [Fact]
    public void A_signal_that_was_accepted_is_in_the_result_also_if_its_wait_is_skipped()
    {
        Start(Charge + ",{'name':'if','when':{'value':'{{id}}','equals':''},'then':[" + Wait + "]}");
        Done("{}");
        Assert.Null(Signal().Refusal);
        Done("false");

        Assert.Equal((SagaStatus.Completed, Payment), (State.Status, State.ResultOf("paid")));
    }

    [Fact]
    public void A_terminated_saga_shows_the_signal_that_it_had_accepted()
    {
        Start(Charge);
        Signal();
        Act(SagaVerb.Terminate);

        Assert.Equal(Payment, State.ResultOf("paid"));
    }

    [Theory]
    [InlineData("2")]
    [InlineData("\"2 \"")]
    public void A_group_that_compensates_takes_no_input_that_changes_or_breaks_the_key_of_a_later_undo(string value)
    {
        const string Keyed = "{'url':'https://a.example/','headers':{'Idempotency-Key':'{{input.list.0}}'}}";
        Start($"{{'name':'all','parallel':[{{'name':'a','do':{Keyed},'undo':{Request}}},{{'name':'b','do':{Request},'undo':{Request}}}]}}");
        Act(SagaVerb.Cancel);

        Assert.True(OpenCalls.ChangesKey("1", State, _blueprint, $$"""{"list":[{{value}}]}"""));
    }

    [Fact]
    public void A_build_without_the_steps_asks_for_the_signal_again()
    {
        Start(Charge);

        var refusal = SagaSignalMachine.Signal(At(_image, plan: null, _now, Options), new SignalSaga("paid", Payment)).Reply.Refusal;

        Assert.Equal(ActorsErrorCode.Unavailable, refusal?.Code);
    }

    [Fact]
    public void A_pause_does_not_shorten_the_delay_after_a_refusal()
    {
        Start(Charge);
        Fail(No);
        var next = State.RetryAt;
        Act(SagaVerb.Pause);
        _now = new Moment(TimeSpan.Zero, _now.Utc.AddHours(1));

        Assert.IsType<SagaAction.None>(Act(SagaVerb.Resume).Action);
        Assert.Equal((SagaStatus.Running, next), (State.Status, State.RetryAt));
    }

    [Fact]
    public void A_wait_counts_from_the_latest_time_that_the_database_can_have()
    {
        _now = _now with { Lag = TimeSpan.FromSeconds(1) };

        Start(Wait);

        Assert.Equal(_now.Utc.AddSeconds(61), State.RetryAt);
    }

    [Fact]
    public void A_cancellation_between_two_refusals_has_nothing_to_undo()
    {
        Start(Charge);
        Fail(No);
        Act(SagaVerb.Cancel);

        Assert.Equal(SagaStatus.Compensated, State.Status);
    }

    [Fact]
    public void A_saga_that_a_paused_store_has_held_back_is_not_in_doubt_so_its_signal_ends_the_step()
    {
        Start(Charge);
        Apply(SagaMachine.HandOver(At(_image, Plan, _now) with { InFlight = InFlight.None }));
        Apply(SagaMachine.HandOver(At(_image, Plan, _now)));
        Act(SagaVerb.Pause);
        Signal();
        Act(SagaVerb.Resume);

        Assert.Equal(SagaStatus.Completed, State.Status);
    }

    [Fact]
    public void A_wait_that_is_marked_as_done_keeps_the_signal_that_has_arrived()
    {
        Start(Wait);
        Act(SagaVerb.Pause);
        Signal();
        Act(SagaVerb.MarkDone);

        Assert.Equal(Payment, State.ResultOf("paid"));
    }

    [Theory]
    [InlineData("'do':{'url':'https://a.example/'},'continueOn':['no']", true)]
    [InlineData("'do':{'url':'https://a.example/','headers':{'Idempotency-Key':'{{input.list.0}}'}}", true)]
    [InlineData("'do':{'url':'https://a.example/','headers':{'Idempotency-Key':'{{id}}'}}", false)]
    public void A_step_in_doubt_after_the_pivot_takes_no_input_that_would_make_it_another_request(string members, bool isRefused)
    {
        Start(Open + "{'name':'charge','class':'retriable'," + members + "}");
        Done("{}");
        Fail(Lost);
        var retry = new ActOnSaga { Verb = SagaVerb.Retry, RequestId = "r", Input = """{"list":[2]}""" };

        var (action, refusal) = new SagaActionReader("1", _blueprint, targets: null!).Read(retry, State);
        refusal ??= SagaOperatorMachine.Act(At(_image, Plan, _now, Options), action).Reply.Refusal;

        Assert.Equal(isRefused ? ActorsErrorCode.SagaActionConflict : null, refusal?.Code);
    }

    private void Start(string steps)
    {
        _blueprint = RefusalDefinitionTests.Read(steps);
        var start = new StartSaga { Input = """{"list":[1]}""" };
        var origin = new SagaOrigin(AttemptKeys.NonceOf(Random.Shared.NextInt64()));
        Apply(SagaMachine.Start(At(_image, Plan, _now, Options), start, "hash", origin));
    }

    private void Done(string reply)
        => Apply(SagaStepMachine.Done(At(_image, Plan, _now), Attempt, new CallOutcome.Done(reply)));

    private void Fail(CallOutcome.Failed failure)
        => Apply(SagaStepMachine.Failed(At(_image, Plan, _now), [new FailedAttempt(Attempt, failure)], jitter: 0));

    private MachineReply Signal() => Apply(SagaSignalMachine.Signal(At(_image, Plan, _now, Options), new SignalSaga("paid", Payment)));

    private MachineReply Act(SagaVerb verb)
        => Apply(SagaOperatorMachine.Act(At(_image, Plan, _now, Options), new ActOnSaga { Verb = verb, RequestId = $"{verb}" }));

    private MachineReply Apply(Decision<SagaState, MachineReply> decision)
    {
        if (decision.Writes) _image = _image.After(SagaState.Type.Reload(decision.Next!));
        return decision.Reply;
    }
}
