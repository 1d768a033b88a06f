using Actors.Records;
using Actors.Sagas;
using static Actors.Tests.Sagas.SagaCommits;
using static Actors.Tests.Sagas.SagaRows;

namespace Actors.Tests.Sagas;

public sealed class RestoredPivotTests
{
    [Fact]
    public void A_restored_saga_that_is_stuck_again_at_its_pivot_has_no_deadline()
    {
        var now = new Moment(TimeSpan.Zero, DateTimeOffset.UnixEpoch);
        var saga = Calling(Hold) with
        {
            Status = SagaStatus.Stuck,
            DeadlineAt = now.Utc.AddHours(1),
            Recovery = new SagaRecovery(Epoch: 1, Hold, Since: default, Refusals: 0),
        };
        var image = new RecordImage<SagaState>(saga, Version: 1);

        var decision = SagaOperatorMachine.Act(At(image, Plan, now), new ActOnSaga { Verb = SagaVerb.MarkDone, RequestId = "1" });

        var after = image.Commit(decision, Plan, now).State!;
        Assert.Equal(("pay", SagaErrorCodes.Restored, null), (after.Step, after.LastError?.Code, after.DeadlineAt));
    }
}
