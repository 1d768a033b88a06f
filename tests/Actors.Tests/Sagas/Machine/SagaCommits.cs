using Actors.Records;
using Actors.Sagas;
using Actors.Tests.Records;

namespace Actors.Tests.Sagas;

internal static class SagaCommits
{
    private static readonly SagaOptions Defaults = new();

    internal static CallOutcome.Failed NotHere { get; } = new(FailureKind.NeedsBuild, SagaErrorCodes.DefinitionMissing, "Not here.");

    /// <summary>The context of a decision by an activation that does not know what is in flight.</summary>
    internal static DecisionContext At(
        RecordImage<SagaState> image, SagaPlan? plan, Moment now, SagaOptions? options = null, string process = "silo")
        => new(image, plan, now, options ?? Defaults, process);

    /// <summary>Does what a cell does with a decision: asserts the invariants, and keeps only what survives the stored format.</summary>
    internal static RecordImage<SagaState> Commit(
        this RecordImage<SagaState> image, Decision<SagaState, MachineReply> decision, SagaPlan plan, Moment now)
    {
        if (!decision.Writes) return image;

        Assert.Null(SagaInvariants.FindViolation(new Transition<SagaState>(image, image.After(decision.Next), now), plan));
        return image.After(SagaState.Type.Reload(decision.Next!));
    }
}
