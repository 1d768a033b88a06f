using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Records;

namespace Actors.Tests.Sagas;

internal static class SagaCommits
{
    /// <summary>Does what a cell does with a decision: asserts the invariants, and keeps only what survives the stored format.</summary>
    internal static RecordImage<SagaState> Commit(
        this RecordImage<SagaState> image, Decision<SagaState, MachineReply> decision, SagaPlan plan, Moment now)
    {
        if (!decision.Writes) return image;

        Assert.Null(SagaInvariants.FindViolation(new Transition<SagaState>(image, image.After(decision.Next), now), plan));
        return image.After(SagaState.Type.Reload(decision.Next!));
    }
}
