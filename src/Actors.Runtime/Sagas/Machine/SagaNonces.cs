using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace Actors.Sagas;

/// <summary>The random number in the request ids of a saga, and when it may change. Targets/README.md has the safety argument.</summary>
internal static class SagaNonces
{
    // Above every version of a record, which earlier releases used instead.
    private const long Min = 1L << 62;

    internal static long From(long randomBits) => Min | (randomBits & long.MaxValue);

    /// <summary>A child that a restore has lost gets the same number again, so its services know its keys.</summary>
    internal static long OfChild(ParentLink parent)
        => From(BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes(parent.Request))));

    internal static bool IsRedirect(string code) => code.StartsWith("http-3", StringComparison.Ordinal);

    /// <summary>Whether an operator's retry needs a new request id, because a target may have stored its refusal of the old one.</summary>
    internal static bool NeedsRenewal(SagaState saga, SagaPlan plan)
    {
        if (saga is not { Start: >= Min, Status: SagaStatus.Stuck, LastError.Code: { } code }) return false;
        if (SagaRequests.IsAnyInDoubt(saga)) return false;

        // The lost time of a restore can have sent the later requests under their current ids.
        if (code == SagaErrorCodes.Restored) return false;

        // A service that was not reached has stored nothing, and one that redirects may have executed the request.
        if (code == WireNames.Of(ActorsErrorCode.Unavailable) || IsRedirect(code)) return false;
        if (saga.Direction == SagaDirection.Backward) return SagaRecovery.IsOutside(SagaPath.StepOf(plan, saga.Step!).Undo);

        // Up to the pivot, an undo may still have to name the request id of its step.
        return saga.Cursor > plan.Pivot && SagaPath.OpenSteps(saga, plan).Any(step => MayStoreRefusals(plan.Steps[step]));
    }

    private static bool MayStoreRefusals(SagaPlanStep step) => SagaRecovery.IsOutside(step.Do) || step.ExpectsRefusals;
}
