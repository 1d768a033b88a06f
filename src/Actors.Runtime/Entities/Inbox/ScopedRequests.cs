using Actors.Commands;
using Actors.Records;

namespace Actors.Entities;

/// <summary>Gives the request ids that a tenant chooses receipts of their own, also on an entity that tenants share.</summary>
internal static class ScopedRequests
{
    /// <summary>Returns the tenant whose own the call's request id is; null if it has none, or the id is unique.</summary>
    internal static string? TenantOf(CommandCall call) => call is { RequestId: not null, HasUniqueId: false } ? Tenants.Current : null;

    /// <summary>Returns the call with the ids of its receipts.</summary>
    internal static CommandCall Scope(CommandCall call, string? tenant)
    {
        if (tenant is null || call.HasUniqueId) return call;
        return call with { RequestId = ScopeId(call.RequestId), Undoes = ScopeId(call.Undoes) };

        string? ScopeId(string? id) => id is null ? null : Ownership.ScopeRequestId(id, tenant);
    }
}
