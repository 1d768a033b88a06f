using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>Enters the tenant of a job, a step or a subscriber, in an application that has no filter of its own.</summary>
internal abstract class OutboxTenantFilter(IServiceProvider scope, Type tenants) : IActorsFilter
{
    public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
    {
        if (call.Context.Tenant is not { } tenant) return proceed();

        // The application can add its filter after the outbox, so the registration cannot tell.
        var hasOwnFilter = scope.GetServices<IActorsFilter>().Any(filter => filter is not OutboxTenantFilter);
        if (hasOwnFilter) return proceed();

        return ((IOutboxTenants)scope.GetRequiredService(tenants)).EnterAsync(tenant, proceed, call.CancellationToken);
    }
}

/// <summary>There is one for each class of tenants, however many outboxes use it.</summary>
internal sealed class OutboxTenantFilter<TTenants>(IServiceProvider scope) : OutboxTenantFilter(scope, typeof(TTenants))
    where TTenants : IOutboxTenants;
