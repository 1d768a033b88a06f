using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

public sealed class GroupWriteTests
{
    private static readonly Moment Now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);

    [Fact]
    public async Task The_results_of_a_group_take_one_commit()
    {
        await using var world = new SagaWorld(CrashMode.Crash, at: -1) { Plan = HolidaySaga.Plan };

        var saga = await world.RunAsync();

        // The start, a group of three, a condition, two steps and a group of two.
        Assert.Equal((SagaStatus.Completed, 6), (saga.Status, saga.Version));
        var done = saga.History.Where(entry => entry.Outcome == "done").Select(entry => entry.Step);
        Assert.Equal("hotel flight car expensive voucher pay ticket mail", string.Join(' ', done));
    }

    [Fact]
    public async Task A_row_without_room_for_a_group_keeps_the_results_that_fit()
    {
        await using var world = new SagaWorld(CrashMode.Crash, at: -1)
        {
            Plan = HolidaySaga.Plan,
            ReservedBytes = saga => saga.ResultOf("flight") is null ? 0 : RecordWrite.StateBytesMax,
        };

        AssertStuckAtFlight(await world.RunAsync());
    }

    [Fact]
    public void A_result_above_the_limit_of_the_data_keeps_those_before_it_and_leaves_the_others_in_doubt()
    {
        var plan = HolidaySaga.Plan;
        var start = new StartSaga { Input = "{}" };
        var image = SagaMachine.Start(At(default, plan, Now, SagaWorld.Options, "node"), start, "", new SagaOrigin(Nonce: 1)).Reply.Image;
        string[] results = ["1", $"\"{new string('x', SagaState.DataBytesMax)}\"", "3"];
        var members = results.Select(
            (result, step) => new EndedAttempt(new(step, Undo: false, Number: 1, InDoubt: false), new CallOutcome.Done(result)));

        var decision = SagaRoundMachine.Decide(At(image, plan, Now), [.. members], jitter: 0);

        AssertStuckAtFlight(decision.Next!);
        Assert.Equal(["saga-stuck"], decision.Events.Select(one => one.Type));
        Assert.Equal(DueChange.Never, decision.Due);
    }

    private static void AssertStuckAtFlight(SagaState saga)
    {
        Assert.Equal((SagaStatus.Stuck, "flight", SagaErrorCodes.TooLarge), (saga.Status, saga.Step, saga.LastError?.Code));
        Assert.Equal(["hotel"], saga.Results.Select(result => result.Step));
        Assert.Equal([1, 2], SagaRounds.NextAttempts(saga, HolidaySaga.Plan).Where(one => one.InDoubt).Select(one => one.Step));
    }
}
