using Actors.Sagas;

namespace Actors.Tests.Sagas;

/// <summary>The real driver, with a crash, a lost reply, a second driver or a cancellation at every commit and call.</summary>
[SecondTier]
public sealed class LoopCrashTests
{
    private static readonly string[] All =
        ["hall", "pay", "pin[0]", "pin[1]", "pin[2]", "pin[3]", "pin[4]", "sell[0]", "sell[1]", "sell[2]"];

    public static MatrixTheoryData<CrashMode, string> Ways
        => new([CrashMode.Crash, CrashMode.Fault, CrashMode.Twin, CrashMode.Cancel], ["", "pin[0]", "pin[3]", "pay"]);

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_item_is_done_once_or_undone_once_wherever_the_saga_is_disturbed(CrashMode mode, string refused)
    {
        for (var at = 0; ; at++)
        {
            await using var world = new SagaWorld(mode, at) { Plan = SeatsSaga.Plan };
            world.Participants.Refuse = call => call == refused ? new Refusal(ActorsErrorCode.CommandRefused, "No.") : null;

            var state = await world.RunAsync();

            var effects = world.Participants.Effects;
            var expected = state.Status == SagaStatus.Completed
                ? All
                : effects.Where(effect => effect[0] != '-').Distinct().SelectMany(effect => new[] { effect, $"-{effect}" });
            var seen = $"At {at}: {state.Status} with {string.Join(' ', effects)}";
            Assert.True(state.IsFinal() && expected.Order().SequenceEqual(effects.Order()), seen);
            if (refused == "pin[3]") Assert.DoesNotContain("pin[4]", effects);
            if (mode != CrashMode.Cancel) Assert.Equal(refused == "" ? SagaStatus.Completed : SagaStatus.Compensated, state.Status);
            if (world.Boundaries <= at) break;
            Assert.True(at < 500);
        }
    }
}
