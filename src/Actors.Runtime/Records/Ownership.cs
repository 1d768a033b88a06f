namespace Actors.Records;

/// <summary>Keeps a tenant away from the records of other tenants. README.md in this folder says why no call gets around it.</summary>
internal static class Ownership
{
    /// <exception cref="OtherTenantException">The state belongs to another tenant than the caller's.</exception>
    internal static void RequireOwn<TState>(this RecordType<TState> type, TState? state, string? caller)
        where TState : class
    {
        if (type.IsForeign(state, caller)) throw new OtherTenantException();
    }

    internal static bool IsForeign<TState>(this RecordType<TState> type, TState? state, string? caller)
        where TState : class
        => caller is not null && state is not null && Tenants.IsForeign(type.OwnerOf(state), caller);

    /// <summary>Returns the id of the receipt for a request id that a caller has chosen. Another tenant may choose the same.</summary>
    internal static string ScopeRequestId(string id, string? tenant)
        => tenant is null ? id : $"{Tenants.Name}/{RequestIdentity.HashOf($"{tenant}/{id}", body: null):N}";
}

/// <summary>The record belongs to another tenant. Nothing was read or written.</summary>
internal sealed class OtherTenantException() : Exception(Tenants.OtherTenant.Detail);
