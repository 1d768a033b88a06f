using System.Diagnostics.Metrics;
using Actors;
using Actors.Calls;
using Actors.Commands;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the outbox of a context.</summary>
public static class ActorsOutboxServiceCollectionExtensions
{
    /// <summary>
    /// Lets a context start sagas, signal them and send commands, and delivers those messages after their commit. Also adds
    /// <see cref="Outbox{TContext}"/>, and a health check that is degraded while a message fails. Needs <c>AddActorsServer</c> or
    /// <c>AddActorsClient</c>, and <c>AddActorsOutbox</c> on the context's model.
    /// </summary>
    /// <example>
    /// <code>
    /// builder.Services.AddDbContext&lt;OrdersDb&gt;(options => options.UseNpgsql(connectionString));
    /// builder.Services.AddActorsOutbox&lt;OrdersDb&gt;();
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsOutbox<TContext>(this IServiceCollection services)
        where TContext : DbContext
    {
        ArgumentNullException.ThrowIfNull(services);
        if (services.Any(service => service.ServiceType == typeof(Outbox<TContext>))) return services;

        // An application can have several contexts, each with its own outbox.
        var key = typeof(TContext);
        services.TryAddSingleton(TimeProvider.System);
        services.AddMetrics();
        services.AddScoped<ContextOwner<TContext>>();
        services.AddKeyedSingleton<TargetQueue>(key);
        services.AddKeyedSingleton(key, (provider, _) => new OutboxTable(provider.GetRequiredService<IServiceScopeFactory>(), ContextOf));
        services.AddKeyedSingleton(key, (provider, _) => new RelayDatabase(provider.GetRequiredKeyedService<OutboxTable>(key)));
        services.AddKeyedSingleton(key, (provider, _) => new OutboxInstruments(
            provider.GetRequiredService<IMeterFactory>(), key.Name, provider.GetRequiredService<TimeProvider>()));
        services.AddKeyedSingleton(key, (provider, _) => new Parts(provider, key).CreateInterceptors());
        services.AddKeyedSingleton(key, (provider, _) => new Parts(provider, key).CreateRelay());
        services.AddSingleton(provider => new Parts(provider, key).CreateOutbox<TContext>());
        services.AddSingleton<IHostedService>(provider => provider.GetRequiredKeyedService<OutboxRelay>(key));
        services.AddSingleton<IPendingWork>(provider => provider.GetRequiredKeyedService<OutboxRelay>(key));
        services.ConfigureDbContext<TContext>(
            (provider, options) => options.AddInterceptors(provider.GetRequiredKeyedService<IInterceptor[]>(key)));
        services.AddHealthChecks().Add(new HealthCheckRegistration(
            $"actors-outbox-{key.Name}", provider => new Parts(provider, key).CreateHealthCheck(), HealthStatus.Degraded, tags: null));
        return services;

        static DbContext ContextOf(IServiceProvider scope) => scope.GetRequiredService<ContextOwner<TContext>>().Context;
    }

    /// <summary>Creates the parts of one outbox from those that they share.</summary>
    private sealed class Parts(IServiceProvider provider, Type key)
    {
        private OutboxTable Table => provider.GetRequiredKeyedService<OutboxTable>(key);

        private RelayDatabase Database => provider.GetRequiredKeyedService<RelayDatabase>(key);

        private TargetQueue Queue => provider.GetRequiredKeyedService<TargetQueue>(key);

        private OutboxInstruments Instruments => provider.GetRequiredKeyedService<OutboxInstruments>(key);

        private TimeProvider Time => provider.GetRequiredService<TimeProvider>();

        private ILogger Logger => provider.GetRequiredService<ILoggerFactory>().CreateLogger("Actors.EntityFrameworkCore.Outbox");

        internal IInterceptor[] CreateInterceptors()
        {
            var writer = new OutboxWriter(Time, provider.GetService<ILocalTargets>, new LostValues(Logger));
            return [new OutboxInterceptor(writer, Queue), new DatabaseGuard(writer, Database)];
        }

        internal OutboxHealthCheck CreateHealthCheck() => new(Table, Time);

        internal Outbox<TContext> CreateOutbox<TContext>()
            where TContext : DbContext
            => new(Table, Queue, Instruments, Time, Logger);

        internal OutboxRelay CreateRelay()
        {
            var client = provider.GetService<ActorsClient>() ?? throw new ActorsSetupException(
                $"The outbox of {key.Name} needs ActorsClient. Call builder.AddActorsServer() or builder.AddActorsClient().");
            var sender = new MessageSender(provider.GetRequiredService<GrainCalls>(), client.Sagas, Time);
            var courier = new OutboxCourier(Table, sender, Instruments, Time, Logger);
            return new OutboxRelay(Table, Database, Queue, courier, Instruments, Time, Logger);
        }
    }
}
