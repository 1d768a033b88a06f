using Actors.Sagas;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

public sealed class SagaPhaseTests
{
    private static readonly SagaState Asleep = Calling(Pay) with { Driver = null, RetryAt = DateTimeOffset.UnixEpoch };

    private static readonly Dictionary<SagaPhase, SagaState?> Rows = new()
    {
        [SagaPhase.Absent] = null,
        [SagaPhase.Calling] = Calling(Pay),
        [SagaPhase.Undoing] = Calling(Pay).Undoing(),
        [SagaPhase.HandedOver] = Calling(Pay) with { Driver = null },
        [SagaPhase.Waiting] = Asleep,
        [SagaPhase.Delayed] = Asleep with { LastError = new SagaError("pay", "unavailable", "Later.") },
        [SagaPhase.AwaitingBuild] = Asleep with { Status = SagaStatus.Waiting },
        [SagaPhase.Paused] = Calling(Pay) with { Status = SagaStatus.Paused, Driver = null },
        [SagaPhase.Stuck] = Calling(Pay) with { Status = SagaStatus.Stuck },
        [SagaPhase.Ended] = Calling(Pay) with { Status = SagaStatus.Terminated },
    };

    [Fact]
    public void Each_phase_is_read_from_its_row()
        => Assert.All(Enum.GetValues<SagaPhase>(), phase => Assert.Equal(phase, Rows[phase].Phase()));

    [Fact]
    public void Only_the_loss_of_a_driver_puts_an_open_request_in_doubt()
    {
        var inDoubt = Rows.Where(
            row => row.Value is { } saga && SagaRequests.DoubtInFlight(saga, Plan, InFlight.Unknown).Round.IsAnyInDoubt);
        Assert.Equal([SagaPhase.Calling, SagaPhase.Undoing], inDoubt.Select(row => row.Key));
    }

    [Fact]
    public void The_row_tells_what_has_become_of_a_step()
    {
        var hold = Plan.Steps[Hold];
        var skipped = Calling(Hold).WithRefusals("hold", new StepRefusals(0, "sold-out")) with { Cursor = Pay };

        Assert.Equal(new RequestState.Done("1", Unchanged: false), SagaRequests.OfStep(Calling(Pay).Undoing(), hold));
        Assert.Equal(new RequestState.Refused("sold-out"), SagaRequests.OfStep(skipped, hold));
        Assert.IsType<RequestState.InDoubt>(SagaRequests.OfStep(Calling(Hold).Undoing(), hold));
        Assert.IsType<RequestState.NotSent>(SagaRequests.OfStep(Calling(Hold).Undoing(), Plan.Steps[Pay]));
    }
}
