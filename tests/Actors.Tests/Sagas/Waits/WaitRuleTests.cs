using System.Collections.Immutable;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Checks;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;
using static Actors.Tests.Sagas.WaitHost;

namespace Actors.Tests.Sagas;

/// <summary>The rules of waits, failures and events that need no host. Its JSON has ' for ".</summary>
public sealed class WaitRuleTests
{
    private const string Pay = "{'name':'pay','class':'pivot','do':{'url':'https://a.example/'}},";
    private const string If = "{'name':'if','when':{'value':'{{id}}','equals':'a'},'then':[";
    private const string Any = "{'name':'any','timeoutSeconds':1,'signals':";

    private static readonly Moment Now = new(TimeSpan.Zero, new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));

    [Theory]
    [InlineData("{'name':'a','fail':'no'}", "Every saga would fail")]
    [InlineData(If + "{'name':'a','fail':'cancelled'}]}", "reserved")]
    [InlineData(If + "{'name':'a','fail':'outcome-unknown'}]}", "reserved")]
    [InlineData(Pay + If + "{'name':'a','fail':'no'}]}", "after its pivot")]
    [InlineData("{'name':'a','emit':'saga-completed'}", "reserved")]
    [InlineData("{'name':'a','emit':'lock-broken'}", "reserved")]
    [InlineData("{'name':'a','emit':'b','body':1}", "an object")]
    [InlineData("{'name':'g','parallel':[{'name':'a','emit':'b'}]}", "cannot run in parallel")]
    [InlineData(Any + "{'a':{}}}", "Use 2 to 16")]
    [InlineData(Any + "{'a':{},'any':{}}}", "is the name of a step")]
    [InlineData(Any + "{'a':{},'B c':{}}}", "signal name")]
    [InlineData(Any + "{'a':{},'b':{}}},{'name':'a','signal':{'c':'string'},'timeoutSeconds':1}", "other members")]
    [InlineData(Any + "{'a':{},'b':{}}},{'name':'c','emit':'d','body':{'e':'{{results.a}}'}}", "can be missing")]
    [InlineData("{'name':'a','do':{'url':'https://a.example/'}}", "\"undo\": \"none\"")]
    [InlineData("{'name':'a','class':'compensatable','do':{'url':'https://a.example/'}}", "\"undo\": \"none\"")]
    [InlineData("{'name':'a','class':'compensation','undo':'none'}", "has no undo")]
    [InlineData("{'name':'a','delaySeconds':'5'}", "Use a number, or one placeholder")]
    [InlineData("{'name':'a','delayUntil':'{{input.list}}'}", "no date")]
    [InlineData("{'name':'a','class':'pivot','do':{'saga':'b','id':'{{id}}'},'retry':{'retriedCodes':['c']}}", "runs once")]
    [InlineData("{'name':'a','class':'query','do':{'saga':'b','id':'{{id}}'}}", "is a query")]
    [InlineData("{'name':'a','class':'pivot','do':{'saga':'b','id':'c'}}", "the same id")]
    [InlineData("{'name':'g','parallel':[{'name':'a','hold':'b','steps':[{'name':'c','emit':'d'}]}]}", "cannot run in parallel")]
    [InlineData("{'name':'s','signal':{'at':'secret'},'timeoutSeconds':1},{'name':'a','delayUntil':'{{results.s.at}}'}", "is a secret")]
    [InlineData("{'name':'a','delayUntil':'{{id}}','delaySeconds':1}", "Use either")]
    public void A_declaration_that_cannot_hold_is_refused(string steps, string reason)
        => Assert.Contains(reason, Assert.Throws<DefinitionException>(() => RefusalDefinitionTests.Read(steps)).Message);

    [Fact]
    public void A_class_that_would_always_fail_or_hides_its_event_is_refused()
    {
        Assert.Throws<InvalidOperationException>(() => Build(saga => saga.Fail("no")));
        Assert.Throws<InvalidOperationException>(() => Build(saga => saga.Emit(_ => (object)new Placed())));
    }

    [Fact]
    public void A_deadline_that_reads_a_result_refuses_the_start()
    {
        var blueprint = Build(saga => saga.Deadline(x => x.Result(Meal.Accepted).ReadyAt).WaitFor(Meal.Accepted, TimeSpan.FromDays(1)));

        Assert.Contains("from the input only", blueprint.ReadInput("1", "{}").Refusal?.Detail);
    }

    [Fact]
    public void The_results_that_times_and_events_read_are_checked()
    {
        var blueprint = Build(saga => saga
            .DelayUntil("early", x => x.Result(Meal.Accepted).ReadyAt)
            .Emit(x => x.Result(Meal.Rejected))
            .WaitForAny("answer", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)
            .Emit(x => x.Result(Meal.Accepted)));

        Assert.Equal(2, new ResultCheck(blueprint, isNewest: true, [blueprint]).Run().Count(finding => finding.IsFault));
    }

    [Fact]
    public void A_time_is_computed_once_and_a_restored_saga_takes_it_for_zero()
    {
        var hours = 1;
        var saga = new Run(Build(saga => saga.Delay("wait", _ => TimeSpan.FromHours(hours++)).Emit(_ => new Served())));

        saga.Act(SagaVerb.Pause);
        saga.Act(SagaVerb.Resume);

        Assert.Equal(Now.Utc.AddHours(1), saga.State.RetryAt);
        Assert.Equal(Now.Utc, new SagaRecovery(Epoch: 0, Cursor: 0, Now.Utc, Refusals: 0).FirstChanceOf(saga.Plan, step: 1));
    }

    [Theory]
    [InlineData("2026-01-05T12:00:00", SagaErrorCodes.InvalidTime)]
    [InlineData("2026-01-05T12:00:00+09:00", null)]
    public void A_date_in_a_response_needs_an_offset(string date, string? code)
    {
        var saga = new Run(Build(saga => saga
            .Query("quote", step => step.Do(_ => HttpCommand.Get("https://a.example/")))
            .DelayUntil("wait", x => x.Result<Quote>("quote").At)));

        saga.Reply($$"""{"unknown":1,"at":"{{date}}"}""");

        Assert.Equal(code, saga.State.LastError?.Code);
    }

    [Fact]
    public void A_duration_does_not_depend_on_the_zones_of_dates_and_a_type_gets_their_real_values()
    {
        var saga = new Run(Build(saga => saga
            .Query("quote", step => step.Do(_ => HttpCommand.Get("https://a.example/")))
            .Delay("wait", x => x.Result<Window>("quote").Length)));

        saga.Reply("""{"from":"2026-01-05T00:00:00Z","to":"2026-01-06T00:00:00Z","day":"2026-01-05"}""");

        Assert.Equal(TimeSpan.FromDays(1), saga.State.WaitTime);
    }

    [Theory]
    [InlineData("Tue, 05-Jan-2027 12:00:00 GMT", true)]
    [InlineData("20270105T120000Z", true)]
    [InlineData("Jan 5 12:00 +0200", false)]
    [InlineData("Jan 5 12:00:00.1234 GMT", false)]
    public void A_date_in_JSON_needs_a_year(string date, bool isValid)
    {
        var blueprint = RefusalDefinitionTests.Read("{'name':'a','delayUntil':'{{id}}'}");

        Assert.Equal(isValid, blueprint.ReadInput(date, """{"list":[]}""").Refusal is null);
    }

    [Fact]
    public void An_event_continues_the_chain_that_has_started_its_saga()
    {
        var blueprint = Build(saga => saga
            .Query("quote", step => step.Do(_ => HttpCommand.Get("https://a.example/")))
            .Emit(_ => new Served()));
        var cause = new CalledBy("subscription/again") { Chain = new(Hops: 7, Width: 0) };
        var origin = new SagaOrigin(1) { Chain = SagaOrigin.ChainOf(cause.Chain, blueprint.Plan) };

        var events = new Run(blueprint, origin).Reply("{}");

        Assert.Equal(7, events[0].Chain?.Hops);
    }

    [Fact]
    public void A_saga_that_is_late_at_its_start_emits_nothing()
    {
        var blueprint = Build(saga => saga.Deadline(new(0, 30, 0)).Emit(_ => new Served()));

        var saga = new Run(blueprint, new SagaOrigin(1) { Deadline = Now.Utc.AddMinutes(-1) });

        Assert.Equal((SagaStatus.Compensated, null), (saga.State.Status, saga.State.ResultOf("emit-served")));
    }

    [Fact]
    public void A_signal_that_has_lost_one_wait_can_win_a_later_one()
    {
        var saga = new Run(Build(saga => saga
            .WaitForAny("first", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)
            .WaitForAny("second", TimeSpan.FromDays(1), Meal.Open, Meal.Rejected)));
        saga.Act(SagaVerb.Pause);

        Assert.Equal([true, true, false], new[] { saga.Signal("accepted"), saga.Signal("rejected"), saga.Signal("open") });
        saga.Act(SagaVerb.Resume);

        Assert.Equal(("\"accepted\"", "\"rejected\""), (saga.State.ResultOf("first"), saga.State.ResultOf("second")));
    }

    [Fact]
    public void One_approval_does_not_pass_two_waits()
    {
        var saga = new Run(Build(saga => saga
            .WaitForAny("manager", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)
            .WaitForAny("director", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)));

        saga.Signal("accepted");
        saga.Signal("accepted");

        Assert.Equal(("director", null), (saga.State.Step, saga.State.ResultOf("director")));
        Assert.Equal("rejected", SagaDescriptions.Of("1", saga.State, saga.Plan).AwaitedSignal);
    }

    [Fact]
    public void An_operator_can_pass_the_second_wait_with_the_same_signal()
    {
        var saga = new Run(Build(saga => saga
            .WaitForAny("manager", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)
            .WaitForAny("director", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)));
        saga.Signal("accepted");
        saga.Act(SagaVerb.Pause);

        saga.Act(SagaVerb.MarkDone, """{"accepted":{}}""");

        Assert.Equal(["accepted", "manager", "director"], saga.State.Results.Select(result => result.Step));
    }

    [Fact]
    public void A_signal_that_an_earlier_wait_will_take_leaves_the_later_one_open()
    {
        var saga = new Run(Build(saga => saga
            .WaitFor(Meal.Accepted, TimeSpan.FromDays(1))
            .WaitForAny("second", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)));
        saga.Act(SagaVerb.Pause);

        Assert.Equal([true, true], new[] { saga.Signal("accepted"), saga.Signal("rejected") });
        saga.Act(SagaVerb.Resume);

        Assert.Equal("\"rejected\"", saga.State.ResultOf("second"));
    }

    [Fact]
    public void A_signal_that_ends_an_optional_wait_passes_the_wait_after_the_reminder()
    {
        var saga = new Run(Build(saga => saga
            .WaitForAnyOptional("early", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)
            .WaitForAny("answer", TimeSpan.FromDays(1), Meal.Accepted, Meal.Rejected)));

        saga.Signal("accepted");

        Assert.Equal(SagaStatus.Completed, saga.State.Status);
    }

    [Theory]
    [InlineData(true, 1, false)]
    [InlineData(true, 0, true)]
    [InlineData(false, 1, true)]
    public void An_event_with_equal_data_is_a_repeat_unless_the_stored_one_has_another_id(bool hasId, int second, bool isRepeat)
    {
        Guid[] ids = [Guid.NewGuid(), Guid.NewGuid()];
        var saga = new Run(Build(saga => saga.WaitFor(Meal.Open, TimeSpan.FromDays(1))));
        saga.Signal("open", "hash", hasId ? ids[0] : null);

        Assert.Equal(isRepeat, saga.Signal("open", "hash", ids[second]));
    }

    [Theory]
    [InlineData(null, "event", false)]
    [InlineData("event", null, false)]
    [InlineData(null, null, true)]
    public void An_equal_signal_is_no_repeat_if_only_one_of_the_two_is_from_a_caller(string? first, string? second, bool isRepeat)
    {
        var saga = new Run(Build(saga => saga.WaitFor(Meal.Open, TimeSpan.FromDays(1))));
        saga.Signal("open", first);

        Assert.Equal(isRepeat, saga.Signal("open", second));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_step_without_an_undo_that_is_left_in_doubt_is_not_shown_as_not_done(bool isLoop)
    {
        var mail = HttpCommand.Get("https://a.example/");
        var saga = new Run(Build(saga => isLoop
            ? saga.ForEach("mail", _ => Enumerable.Range(0, 1), step => step.Do(_ => mail).WithoutUndo())
            : saga.Compensatable("mail", step => step.Do(_ => mail).WithoutUndo())));
        if (isLoop) saga.StartLoop();

        saga.Act(SagaVerb.Cancel);

        var step = PlanDescriptions.Of(saga.State, saga.Plan).Steps[0];
        Assert.Equal((SagaStatus.Compensated, SagaStepStatus.Current), (saga.State.Status, step.Status));
    }

    [Fact]
    public void A_forgotten_undo_is_refused_with_the_way_to_declare_none()
    {
        var mail = HttpCommand.Get("https://a.example/");
        var forgotten = Build(saga => saga.Compensatable("mail", step => step.Do(_ => mail)));
        var both = Build(saga => saga.Compensatable("mail", step => step.Do(_ => mail).Undo(_ => mail).WithoutUndo()));

        Assert.Contains("WithoutUndo", Assert.Single(forgotten.Faults));
        Assert.Contains("Remove one", Assert.Single(both.Faults));
    }

    [Fact]
    public void An_event_under_a_lock_is_in_the_commit_of_the_grant_and_waits_for_a_lock_that_was_broken()
    {
        var saga = new Run(Build(saga => saga.Hold("kitchen", x => x.Id, held => held
            .Emit(_ => new Placed())
            .WaitFor(Meal.Open, TimeSpan.FromDays(1))
            .Emit(_ => new Served()))));
        Assert.Equal(["placed"], saga.Grant());

        saga.Break();
        saga.Signal("open");
        saga.Act(SagaVerb.Retry);

        Assert.Equal(["served", "saga-completed"], saga.Grant());
    }

    [Theory]
    [InlineData("start", 3)]
    [InlineData("signal:paid", 4)]
    public void A_row_with_a_signal_has_a_format_that_earlier_releases_refuse(string command, int format)
    {
        var send = new StoredSend
        {
            Name = "send-1-1",
            Kind = "saga/meal",
            Key = "1",
            Command = command,
            Body = "{}",
            Chain = default,
            DueAt = Now.Utc,
            TriedSince = Now.Utc,
        };

        Assert.StartsWith($"{{\"format\":{format},", StateJson.Write(new EntityState { Sends = [send] }));
    }

    private static SagaBlueprint Build(Func<SagaBuilder<Placed>, SagaBuilder<Placed>> steps)
        => steps(new SagaBuilder<Placed>()).ToBlueprint(new SagaAttribute("rules")).WithDefaultRetries();

    private sealed record Quote(DateTime At);

    private sealed record Window(DateTimeOffset From, DateTimeOffset To, DateTime? Day = null)
    {
        public TimeSpan Length { get; } = To > From ? To - From : throw new ArgumentException("The window is empty.");
    }

    /// <summary>A started saga without a driver.</summary>
    private sealed class Run
    {
        private readonly SagaOptions _options = new();
        private readonly SagaBlueprint _blueprint;
        private RecordImage<SagaState> _image;

        internal Run(SagaBlueprint blueprint, SagaOrigin? origin = null)
        {
            _blueprint = blueprint;
            Commit(SagaMachine.Start(At(_image, Plan, Now, _options), new StartSaga { Input = "{}" }, "", origin ?? new(1)));
        }

        internal SagaPlan Plan => _blueprint.Plan;

        internal SagaState State => _image.State!;

        private string ClaimId => SagaHolds.Live(State).Single().Claim.Id;

        internal void Act(SagaVerb verb, string? result = null)
        {
            var action = new ActOnSaga { Verb = verb, RequestId = $"{verb}", Result = result };
            Commit(SagaOperatorMachine.Act(At(_image, Plan, Now, _options), action));
        }

        internal bool Signal(string name, string? eventHash = null, Guid? eventId = null)
        {
            var signal = new SignalSaga(name, "{}") { EventId = eventId };
            return Commit(SagaSignalMachine.Signal(At(_image, Plan, Now, _options), signal, eventHash: eventHash)).Reply.Refusal is null;
        }

        internal void StartLoop()
            => Commit(SagaLoopMachine.Start(At(_image, Plan, Now), SagaRounds.NextAttempt(State, 0), LoopItem.ListOf("mail", ["1"])));

        internal ImmutableArray<RecordEvent> Reply(string result)
            => Commit(SagaStepMachine.Done(At(_image, Plan, Now), SagaRounds.NextAttempt(State, State.Cursor), new(result))).Events;

        /// <summary>Claims and grants the lock of the first step. Returns the events of the grant's commit.</summary>
        internal IEnumerable<string> Grant()
        {
            var (attempt, step) = (SagaRounds.NextAttempt(State, State.Cursor), Plan.Steps[0]);
            Commit(SagaHoldMachine.Claim(At(_image, Plan, Now), attempt, step, RecordKey.Create("saga/rules", "1"), "1"));
            return Commit(SagaHoldMachine.Grant(At(_image, Plan, Now), attempt, step, ClaimId, token: 1)).Events.Select(one => one.Type);
        }

        internal void Break() => Commit(SagaHoldMachine.Lose(At(_image, Plan, Now), ClaimId, "Broken.", by: null));

        private Decision<SagaState, MachineReply> Commit(Decision<SagaState, MachineReply> decision)
        {
            decision = LocalSteps.AddTo("1", _blueprint, At(_image, Plan, Now), decision);
            _image = _image.Commit(decision, Plan, Now);
            return decision;
        }
    }
}
