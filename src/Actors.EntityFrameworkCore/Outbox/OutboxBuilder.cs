using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Actors.EntityFrameworkCore;

/// <summary>Configures the outbox of one type of context.</summary>
public sealed class OutboxBuilder
{
    private readonly IServiceCollection _services;

    internal OutboxBuilder(IServiceCollection services) => _services = services;

    /// <summary>The application's <see cref="IOutboxTenants"/>; null if the context has one database.</summary>
    internal Type? Tenants { get; private set; }

    /// <summary>Null if the health check is left out.</summary>
    internal IReadOnlyList<string>? HealthCheckTags { get; private set; } = [];

    /// <summary>
    /// Delivers messages from the database of each tenant, also of tenants that are created later. A message without a tenant gets the
    /// only tenant of its database. Jobs, steps and subscribers enter their tenant through <typeparamref name="TTenants"/>.
    /// </summary>
    /// <typeparam name="TTenants">Lists and enters the tenants. It is added as a scoped service, unless you have registered it.</typeparam>
    public OutboxBuilder UseTenants<TTenants>()
        where TTenants : class, IOutboxTenants
    {
        _services.TryAddScoped<TTenants>();

        // First, so that the application's own filters run in the tenant.
        var hasFilter = _services.Any(service => service.ImplementationType == typeof(OutboxTenantFilter<TTenants>));
        if (!hasFilter) _services.Insert(0, ServiceDescriptor.Scoped<IActorsFilter, OutboxTenantFilter<TTenants>>());
        Tenants = typeof(TTenants);
        return this;
    }

    /// <summary>Gives the health check tags, by which your endpoints for readiness can leave it out.</summary>
    public OutboxBuilder TagHealthCheck(params string[] tags)
    {
        ArgumentNullException.ThrowIfNull(tags);
        HealthCheckTags = [.. tags];
        return this;
    }

    /// <summary>Adds no health check. The metrics, the console and <c>actors doctor</c> still show failed messages.</summary>
    public OutboxBuilder WithoutHealthCheck()
    {
        HealthCheckTags = null;
        return this;
    }
}
