using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Enters the tenant of a job, a step or a subscriber. It also runs beside the application's own filters, which may only log or measure.
/// </summary>
internal sealed class OutboxTenantFilter<TTenants>(IServiceProvider scope) : IActorsFilter
    where TTenants : IOutboxTenants
{
    public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
    {
        if (call.Context.Tenant is not { } tenant) return proceed();
        return scope.GetRequiredService<TTenants>().EnterAsync(tenant, proceed, call.CancellationToken);
    }
}
