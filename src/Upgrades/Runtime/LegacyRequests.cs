using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Storage;

namespace Actors.Upgrades;

/// <summary>What an entity does for the requests and receipts of earlier releases. The inbox knows no other type of this folder.</summary>
internal static class LegacyRequests
{
    /// <summary>Whether the call is a step of a saga that 0.1.0 has started. 0.2.0 may have sent it under another id.</summary>
    internal static bool HasTwoIds(CommandCall call) => LegacyStepIds.IsLegacy(call);

    /// <summary>Returns the receipt of a call that <see cref="HasTwoIds"/>, under either of them.</summary>
    internal static Task<StoredReceipt?> FindReceiptAsync(RecordCell<EntityState> cell, CommandCall call)
        => LegacyStepIds.FindReceiptAsync(cell, call.RequestId);

    /// <summary>Makes an undo that <see cref="HasTwoIds"/> name its step by the id that has a receipt.</summary>
    internal static async Task<CommandCall> WithStoredUndoesAsync(RecordCell<EntityState> cell, CommandCall call)
        => await LegacyStepIds.FindReceiptAsync(cell, call.Undoes) is { } step ? call with { Undoes = step.RequestId } : call;

    /// <summary>Whether 0.1.0 would have given the call's receipt this hash.</summary>
    internal static bool HadHash(Guid hash, CommandCall call, EntityType type) => LegacyReceipts.Matches(hash, call, type);
}
