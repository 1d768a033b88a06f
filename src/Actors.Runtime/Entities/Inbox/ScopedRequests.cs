using Actors.Commands;
using Actors.Records;
using Actors.Storage;

namespace Actors.Entities;

/// <summary>
/// Makes the request id that a tenant chooses its own. The request has a receipt under an id with the tenant. It also takes the bare id if
/// that is free, so that a caller without a tenant can repeat it. The README has the argument.
/// </summary>
internal static class ScopedRequests
{
    /// <summary>Returns the tenant whose own the call's request id is; null if the caller has none, or the id is unique.</summary>
    internal static string? TenantOf(CommandCall call, string? caller)
        => call is { RequestId: not null, HasUniqueId: false } ? caller : null;

    /// <summary>Returns a request with the receipts of both its ids.</summary>
    internal static RequestIdentity<CommandReply> Scope(RequestIdentity<CommandReply> bare, string tenant) => bare with
    {
        Id = Ownership.ScopeRequestId(bare.Id, tenant),
        Others = [(bare.Id, bare.BodyHash)],
        MeetingId = bare.Id,
        Write = EntityReceipts.WriteOfTenant,
        IsOfOtherRequest = receipt => receipt.RequestId == bare.Id && EntityReceipts.IsOfTenant(receipt),
    };

    /// <summary>Returns the receipt of a tenant's request, or of one with its id from a caller without a tenant.</summary>
    internal static async Task<StoredReceipt?> FindReceiptAsync(RecordCell<EntityState> cell, string requestId, string? tenant)
    {
        if (tenant is null) return await cell.FindReceiptAsync(requestId);
        if (await cell.FindReceiptAsync(Ownership.ScopeRequestId(requestId, tenant)) is { } own) return own;
        return await cell.FindReceiptAsync(requestId) is { } bare && !EntityReceipts.IsOfTenant(bare) ? bare : null;
    }
}
