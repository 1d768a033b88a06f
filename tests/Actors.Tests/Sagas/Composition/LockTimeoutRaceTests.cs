using Actors.Records;
using Actors.Sagas;
using Actors.Storage;
using static Actors.Tests.Sagas.SagaCommits;

namespace Actors.Tests.Sagas;

/// <summary>A grant and a timeout are two writes of one row, so the first one decides.</summary>
public sealed class LockTimeoutRaceTests
{
    private static readonly Moment Now = new(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
    private static readonly SagaAttempt Attempt = new(Step: 0, Undo: false, Number: 1, InDoubt: false);

    private static readonly SagaPlan Plan = SagaRows.Plan
        .With(SagaRows.Hold, step => step with { Class = SagaStepClass.Hold, Undo = null, LockTimeout = TimeSpan.FromHours(2) })
        .With(SagaRows.Pay, step => step with { Hold = "hold" });

    private RecordImage<SagaState> _image = new(SagaRows.Calling(SagaRows.Hold), Version: 1);

    public LockTimeoutRaceTests()
        => Commit(SagaHoldMachine.Claim(At(_image, Plan, Now), Attempt, Plan.Steps[0], RecordKey.Create("saga/order", "1"), "stove"));

    private SagaHold Hold => Assert.Single(_image.State!.Holds!.Value);

    [Fact]
    public void A_grant_after_the_timeout_is_withdrawn()
    {
        TimeOut();
        Grant();

        Assert.Equal((SagaStatus.Compensated, null), (_image.State!.Status, Hold.Token));
        Assert.Equal([Hold], SagaDuties.Of(_image.State).Withdrawals);
    }

    [Fact]
    public void A_timeout_after_the_grant_changes_nothing()
    {
        Grant();
        TimeOut();

        Assert.Equal((SagaStatus.Running, "pay", false), (_image.State!.Status, _image.State.Step, Hold.IsOver));
    }

    private void Grant() => Commit(SagaHoldMachine.Grant(At(_image, Plan, Now), Attempt, Plan.Steps[0], Hold.Claim.Id, token: 1));

    private void TimeOut()
    {
        var failure = new CallOutcome.Failed(FailureKind.Refused, SagaErrorCodes.LockTimeout, "");
        Commit(SagaRoundMachine.Decide(At(_image, Plan, Now), [new EndedAttempt(Attempt, failure)], jitter: 0));
    }

    private void Commit(Decision<SagaState, MachineReply> decision) => _image = _image.Commit(decision, Plan, Now);
}
