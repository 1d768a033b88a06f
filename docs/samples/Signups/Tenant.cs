using Actors;

namespace Signups;

/// <summary>The tenant of a request or of a job. It is a scoped service.</summary>
public sealed class Tenant
{
    public string? Id { get; set; }
}

public sealed class TenantFilter(Tenant tenant) : IActorsFilter
{
    public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
    {
        tenant.Id = call.Context.Tenant;
        return proceed();
    }
}
