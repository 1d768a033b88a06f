using Actors.Sagas;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Sagas;

/// <summary>Targets remember calls for a time only. What a saga knows by itself outlives that; what it does not know is never guessed.</summary>
public sealed class SagaDoubtTests
{
    private static readonly Refusal No = new(ActorsErrorCode.CommandRefused, "No.") { Reason = "no" };
    private static readonly Refusal Unknown = new(ActorsErrorCode.OutcomeUnknown, "Who knows?");

    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);

    [Fact]
    public async Task What_was_done_is_undone_although_its_receipt_is_gone()
    {
        await using var world = new SagaWorld(CrashMode.Crash, -1);
        world.Participants.Refuse = step =>
        {
            if (step != "pay") return null;
            world.Participants.Forget();
            return No;
        };
        Assert.Equal(SagaStatus.Compensated, (await world.RunAsync()).Status);
        Assert.Equal(["hotel", "flight", "-flight", "-hotel", "-note"], world.Participants.Effects);
    }

    [Fact]
    public async Task A_call_in_doubt_for_longer_than_its_receipt_is_kept_is_repeated_only_at_an_operators_word()
    {
        await using var world = new SagaWorld(CrashMode.Crash, -1, _clock);
        world.Participants.Refuse = step => step == "pay" ? Unknown : null;
        Assert.Equal((SagaStatus.Stuck, "outcome-unknown"), Rest(await world.RunAsync()));

        _clock.Advance(TimeSpan.FromDays(90));
        world.Participants.Refuse = _ => null;
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), Rest(await RetryAsync(world)));
        Assert.Equal(["hotel", "flight"], world.Participants.Effects);

        Assert.Equal(SagaStatus.Completed, (await RetryAsync(world, notExecuted: "pay")).Status);
        Assert.Equal(["hotel", "flight", "pay", "ticket", "mail"], world.Participants.Effects);
    }

    [Fact]
    public async Task An_undo_of_a_step_in_doubt_for_too_long_is_left_to_the_operator_and_the_rest_is_undone()
    {
        await using var world = new SagaWorld(CrashMode.Crash, -1, _clock);
        world.Participants.Refuse = step => step switch { "flight" => Unknown, "-flight" => No, _ => null };
        Assert.Equal((SagaStatus.Stuck, "no"), Rest(await world.RunAsync()));

        _clock.Advance(TimeSpan.FromDays(90));
        world.Participants.Refuse = _ => null;
        Assert.Equal((SagaStatus.Stuck, SagaErrorCodes.DoubtExpired), Rest(await RetryAsync(world)));
        Assert.Equal(SagaStatus.Compensated, (await RetryAsync(world, notExecuted: "flight")).Status);
        Assert.Equal(["hotel", "-hotel", "-note"], world.Participants.Effects);
    }

    private static (SagaStatus Status, string? Code) Rest(SagaState state) => (state.Status, state.LastError?.Code);

    private static async Task<SagaState> RetryAsync(SagaWorld world, string? notExecuted = null)
    {
        Assert.Null(await (await world.NodeAsync()).ActAsync(SagaVerb.Retry, notExecuted));
        return (await world.ReadAsync())!;
    }
}
