using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Actors.Attempts;

namespace Actors.Sagas;

/// <summary>Makes the random number in a saga's request ids, and says when it may change. Targets/README.md has the argument.</summary>
internal static class SagaNonces
{
    /// <summary>
    /// Derives a child's number from its parent's request. A child that a restore has lost then gets the same keys again.
    /// </summary>
    internal static long OfChild(ParentLink parent)
        => AttemptKeys.NonceOf(BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(parent.Request))));

    internal static bool IsRedirect(string code) => code.StartsWith("http-3", StringComparison.Ordinal);

    /// <summary>Whether an operator's retry needs a new request id, because a target may have stored its refusal of the old one.</summary>
    internal static bool NeedsRenewal(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Start: >= AttemptKeys.NonceMin, Status: SagaStatus.Stuck, LastError.Code: { } code }) return false;
        if (saga.Round.IsAnyInDoubt) return false;

        // The saga may have sent its later requests in the lost time of a restore, under their current ids.
        if (code == SagaErrorCodes.Restored) return false;

        // A service that was not reached has stored nothing, and one that redirects may have executed the request.
        if (code == WireNames.Of(ActorsErrorCode.Unavailable) || IsRedirect(code)) return false;
        if (saga.Direction == SagaDirection.Backward) return SagaRecovery.IsOutside(SagaPath.StepOf(plan, saga.Step!).Undo);

        // Up to the pivot, an undo may still have to name the request id of its step.
        return saga.Cursor > plan.Pivot && SagaPath.OpenSteps(saga, plan).Any(step => MayStoreRefusals(plan.Steps[step]));
    }

    private static bool MayStoreRefusals(SagaPlanStep step) => SagaRecovery.IsOutside(step.Do) || step.ExpectsRefusals;
}
