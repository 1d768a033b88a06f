using Actors.Attempts;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>The key that a request of a saga class is sent with.</summary>
public sealed class IdempotencyKeyTests
{
    [Theory]
    [InlineData("Idempotency-Key")]
    [InlineData("idempotency-key")]
    public void An_own_key_replaces_the_generated_one_also_in_the_undo_that_names_it(string header)
    {
        var call = CallOf(request => request.WithHeader(header, "invoice-1"));

        Assert.Null(StepCommands.Make(call, out var command));
        Assert.Equal("invoice-1", IdempotencyKeys.Of(call, command));
        Assert.Equal("invoice-1", IdempotencyKeys.OfUndone(UndoOf(call)));
        Assert.Empty(IdempotencyKeys.Remove(command));
    }

    [Theory]
    [InlineData("", 1, "is empty")]
    [InlineData(" ", 1, "is empty")]
    [InlineData("k", 256, "has 256 characters")]
    [InlineData("é", 1, "cannot carry")]
    [InlineData("a\r\nHost: b", 1, "cannot carry")]
    [InlineData("a ", 1, "cannot carry")]
    public void A_key_that_a_header_cannot_carry_fails_the_step_before_it_is_sent(string part, int times, string reason)
    {
        var call = CallOf(request => request.WithHeader("Idempotency-Key", string.Concat(Enumerable.Repeat(part, times))));

        var failure = StepCommands.Make(call, out _);

        Assert.Equal((SagaErrorCodes.InvalidKey, FailureKind.Invalid), (failure?.Code, failure?.Kind));
        Assert.Contains(reason, failure?.Detail);
    }

    [Fact]
    public void An_undo_with_the_key_of_its_step_is_not_sent()
    {
        var call = CallOf(request => request.WithHeader("Idempotency-Key", "invoice-1"), isShared: true);

        Assert.Equal(SagaErrorCodes.InvalidKey, StepCommands.Make(UndoOf(call), out _)?.Code);
    }

    internal static StepCall UndoOf(StepCall call) => call with { Attempt = call.Attempt with { Undo = true } };

    internal static StepCall CallOf(Func<HttpCommand, HttpCommand> withKey, bool ownKeys = true, bool isShared = false)
    {
        var request = HttpCommand.Post("https://a.example/");
        var blueprint = new SagaBuilder<Order>()
            .Compensatable("pay", step => step.Do(_ => withKey(request)).Undo(_ => isShared ? withKey(request) : request))
            .ToBlueprint(new SagaAttribute("bill")).WithDefaultRetries();
        var now = new Moment(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
        var start = new StartSaga { Input = ActorsJson.Write(SagaWorld.Input) };
        var origin = new SagaOrigin(AttemptKeys.NonceOf(Random.Shared.NextInt64())) { OwnKeys = ownKeys };
        var state = SagaMachine.Start(At(default, blueprint.Plan, now, SagaWorld.Options), start, "", origin).Next!;
        return new StepCall("1", blueprint, state, new SagaAttempt(0, Undo: false, 1, InDoubt: false), now.Utc);
    }
}
