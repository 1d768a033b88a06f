using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Microsoft.AspNetCore.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the outbox of a context.</summary>
public static class ActorsOutboxServiceCollectionExtensions
{
    /// <summary>
    /// Lets a context start, signal and cancel sagas and send commands, and delivers those messages after their commit. Also adds
    /// <see cref="Outbox{TContext}"/>, and a health check that is degraded while a message fails. Needs <c>AddActorsServer</c> or
    /// <c>AddActorsClient</c>, and <c>AddActorsOutbox</c> on the context's model. A web request that would succeed with an unsaved message
    /// then fails.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddDbContext&lt;OrdersDb&gt;(options => options.UseNpgsql(connectionString));
    /// builder.Services.AddActorsOutbox&lt;OrdersDb&gt;();
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsOutbox<TContext>(this IServiceCollection services)
        where TContext : DbContext
        => services.AddActorsOutbox<TContext>(_ => { });

    /// <summary>Adds the outbox of a context, with its tenants and the tags of its health check.</summary>
    /// <example>
    /// <code>
    /// builder.Services.AddActorsOutbox&lt;OrdersDb&gt;(outbox => outbox.UseTenants&lt;Tenants&gt;().TagHealthCheck("alerts"));
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsOutbox<TContext>(this IServiceCollection services, Action<OutboxBuilder> configure)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        configure(DbContextOutbox.FindBuilder(services, typeof(TContext)) ?? Add<TContext>(services));
        return services;
    }

    private static OutboxBuilder Add<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        services.TryAddSingleton(TimeProvider.System);
        services.AddMetrics();
        services.TryAddEnumerable(ServiceDescriptor.Singleton(typeof(IDbContextOptionsConfiguration<>), typeof(OutboxOptions<>)));
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IStartupFilter, RequestGuard>());
        GrainCallGuard.AddTo(services);
        var builder = DbContextOutbox.Add<TContext>(services);
        services.AddSingleton(provider => OutboxOf(provider).CreateOutbox<TContext>());

        // A build that generates OpenAPI starts the application, but must not touch its database.
        if (!BuildTool.IsRunning)
        {
            services.AddSingleton<IHostedService>(provider => OutboxOf(provider).Relay);
            services.AddSingleton<IHostedService>(provider => OutboxReporter.Create<TContext>(provider, OutboxOf(provider)));
        }

        services.AddSingleton<IPendingWork>(provider => OutboxOf(provider).Relay);
        services.AddHealthChecks();
        services.Configure<HealthCheckServiceOptions>(AddHealthCheck);
        return builder;

        static DbContextOutbox OutboxOf(IServiceProvider provider) => DbContextOutbox.Find(provider, typeof(TContext))!;

        void AddHealthCheck(HealthCheckServiceOptions health)
        {
            if (builder.HealthCheckTags is not { } tags) return;
            health.Registrations.Add(new HealthCheckRegistration(
                $"actors-outbox-{typeof(TContext).Name}", provider => OutboxOf(provider).CreateHealthCheck(), HealthStatus.Degraded, tags));
        }
    }
}
