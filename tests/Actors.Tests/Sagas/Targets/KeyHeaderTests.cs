using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>A key in another header is checked like one in Idempotency-Key.</summary>
public sealed class KeyHeaderTests
{
    private const string Header = "Cko-Idempotency-Key";

    private static readonly HttpCommand Plain = HttpCommand.Post("https://a.example/") with { KeyLifetime = TimeSpan.FromDays(1) };
    private static readonly HttpCommand Named = Plain with { KeyHeader = Header };
    private static readonly HttpCommand Keyed = Named.WithHeader("cko-idempotency-key", "invoice-1");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_own_key_is_sent_alone_whichever_release_has_started_the_saga(bool ownKeys)
    {
        var call = RequestFingerprints.WithCommand(CallOf(Keyed, ownKeys: ownKeys));

        Assert.Equal("invoice-1", IdempotencyKeys.Of(call, call.Command!.Value));
        Assert.Equal("invoice-1", IdempotencyKeys.OfUndone(UndoOf(call)));
    }

    [Fact]
    public void An_own_key_is_no_credential()
    {
        var call = CallOf(Keyed);

        Assert.Equal("invoice-1", OpenCalls.Describe(call.Id, call.State, call.Blueprint, new SagaOptions())[0].IdempotencyKey);
    }

    [Fact]
    public void A_request_without_a_lifetime_is_refused_at_the_start_and_before_its_first_attempt()
    {
        var call = CallOf(Named with { KeyLifetime = null });

        Assert.Contains("KeyLifetime", SharedKeys.CheckStart("1", call.Blueprint, ActorsJson.Write(SagaWorld.Input))?.Detail);
        Assert.Contains("KeyLifetime", StepCommands.Make(call, out _)?.Detail);
    }

    [Fact]
    public void An_undo_without_a_lifetime_is_refused_before_its_step_runs()
    {
        var call = CallOf(Named, undo: Named with { KeyLifetime = null });

        Assert.Contains("KeyLifetime", SharedKeys.CheckStart("1", call.Blueprint, ActorsJson.Write(SagaWorld.Input))?.Detail);
    }

    [Fact]
    public void A_query_needs_no_lifetime()
    {
        var asking = new SagaBuilder<Order>().Query("ask", step => step.Do(_ => Named with { KeyLifetime = null }));

        Assert.Null(StepCommands.Make(CallOf(asking), out _));
    }

    [Theory]
    [InlineData(Header, 50, false)]
    [InlineData(Header, 60, true)]
    [InlineData("Idempotency-Key", 60, false)]
    public void A_call_in_doubt_without_a_lifetime_is_repeated_for_an_hour(string header, int minutes, bool hasExpired)
    {
        var first = CallOf(Plain with { KeyHeader = header, KeyLifetime = null });
        var repeat = first with
        {
            State = first.State with { CallSince = first.Now },
            Attempt = first.Attempt with { InDoubt = true },
            Now = first.Now.AddMinutes(minutes),
        };

        Assert.Null(StepCommands.Make(repeat, out var command));
        Assert.Equal(hasExpired, repeat.HasOutlivedKey(command));
    }

    [Fact]
    public void An_invalid_key_is_not_sent()
        => Assert.Contains($"'{Header}' is empty", StepCommands.Make(CallOf(Named.WithHeader(Header, "")), out _)?.Detail);

    [Fact]
    public void An_undo_with_the_key_of_its_step_is_not_sent()
        => Assert.Equal(SagaErrorCodes.InvalidKey, StepCommands.Make(UndoOf(CallOf(Keyed, undo: Keyed)), out _)?.Code);

    [Fact]
    public void A_start_that_gives_two_steps_one_key_is_refused()
    {
        var blueprint = new SagaBuilder<Order>()
            .Pivot("pay", step => step.Do(_ => Keyed))
            .Retriable("tip", step => step.Do(_ => Keyed))
            .ToBlueprint(new SagaAttribute("bill")).WithDefaultRetries();

        Assert.Equal(SagaErrorCodes.InvalidKey, SharedKeys.CheckStart("1", blueprint, ActorsJson.Write(SagaWorld.Input))?.Reason);
    }

    [Theory]
    [InlineData("Idempotency-Key", Header, true)]
    [InlineData(Header, "Idempotency-Key", true)]
    [InlineData(Header, "PayPal-Request-Id", true)]
    [InlineData(Header, "cko-idempotency-key", false)]
    [InlineData("Idempotency-Key", "idempotency-key", false)]
    public void Another_header_makes_another_request(string before, string after, bool hasChanged)
    {
        var sent = RequestFingerprints.WithCommand(CallOf(Plain with { KeyHeader = before }));
        var repeat = CallOf(Plain with { KeyHeader = after }) with { State = RequestFingerprints.Add(sent.State, sent) };

        Assert.Null(StepCommands.Make(repeat, out var command));
        Assert.Equal(hasChanged, RequestFingerprints.HasChanged(repeat, command));
    }

    [Fact]
    public void The_fingerprint_with_the_default_header_is_the_one_that_releases_have_stored()
    {
        var call = RequestFingerprints.WithCommand(CallOf(Plain.WithHeader("Idempotency-Key", "k")));

        var stored = RequestFingerprints.Add(call.State, call).Fingerprints!["pay"];

        Assert.Equal(RequestFingerprints.Hash("POST\nhttps://a.example/\nk\nFalse\n", bytes: 9), stored);
    }

    [Theory]
    [InlineData("'keyHeader':''", "cannot carry")]
    [InlineData("'keyHeader':'Request Id'", "cannot carry")]
    [InlineData("'keyHeader':'Actors-Step'", "cannot carry")]
    [InlineData("'keyHeader':'authorization'", "cannot carry")]
    [InlineData("'keyHeader':'Expires'", "cannot carry")]
    [InlineData("'keyHeader':'Request-Id','headers':{'request-id':'fixed'}", "All sagas would have the same key")]
    [InlineData("'keyHeader':'Request-Id','headers':{'Idempotency-Key':'{{id}}'}", "Move the key")]
    [InlineData("'doneCodes':['ok']", "Set both")]
    [InlineData("'doneCodePath':'status'", "Set both")]
    [InlineData("'doneCodePath':'$.status','doneCodes':['ok']", "is not valid")]
    [InlineData("'doneCodePath':'status','doneCodes':['ok ']", "is not valid")]
    [InlineData("'doneCodePath':'status','doneCodes':['ok'],'refusedCodes':['ok']", "both done and refused")]
    public void A_declaration_that_cannot_work_is_refused(string members, string expected)
    {
        var document = $"{{'input':{{}},'steps':[{{'name':'pay','class':'pivot','do':{{'url':'https://a.example/',{members}}}}}]}}";

        var fault = Assert.Throws<DefinitionException>(
            () => DefinitionReader.Read("bill", 1, document.Replace('\'', '"'), new Dictionary<string, string>()));

        Assert.Contains(expected, fault.Message, StringComparison.Ordinal);
    }

    private static StepCall UndoOf(StepCall call) => call with { Attempt = call.Attempt with { Undo = true }, Command = null };

    private static StepCall CallOf(HttpCommand request, HttpCommand? undo = null, bool ownKeys = true)
        => CallOf(new SagaBuilder<Order>().Compensatable("pay", step => step.Do(_ => request).Undo(_ => undo ?? Plain)), ownKeys);

    private static StepCall CallOf(SagaBuilder<Order> saga, bool ownKeys = true)
    {
        var blueprint = saga.ToBlueprint(new SagaAttribute("bill")).WithDefaultRetries();
        var now = new Moment(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
        var start = new StartSaga { Input = ActorsJson.Write(SagaWorld.Input) };
        var origin = new SagaOrigin(AttemptKeys.NonceOf(1)) { OwnKeys = ownKeys };
        var state = SagaMachine.Start(At(default, blueprint.Plan, now, SagaWorld.Options), start, "", origin).Next!;
        return new StepCall("1", blueprint, state, new SagaAttempt(0, Undo: false, 1, InDoubt: false), now.Utc);
    }
}
