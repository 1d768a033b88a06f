using Actors.Sagas;

namespace Actors.Tests.Sagas;

public sealed class UnsentRoundTests
{
    [Fact]
    public async Task A_cancellation_during_the_commit_of_a_take_over_does_not_undo_the_step_that_was_never_sent()
    {
        await using var world = new SagaWorld(CrashMode.Crash, at: -1);
        await (await world.StartAsync()).StartAndHandOverAsync();

        await (await world.NodeAsync()).TakeOverAndCancelAsync();

        var saga = (await world.ReadAsync())!;
        Assert.Equal((SagaStatus.Compensated, "note"), (saga.Status, string.Join(' ', saga.Undo)));
    }
}
