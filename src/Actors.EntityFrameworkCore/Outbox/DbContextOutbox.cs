using System.Diagnostics.Metrics;
using Actors.Calls;
using Actors.Commands;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The outbox of one type of <see cref="DbContext"/> in one application. It creates and holds the parts.</summary>
internal sealed class DbContextOutbox : IDisposable
{
    /// <summary>All outboxes of a host share one budget, because they usually share the servers.</summary>
    private const string BudgetKey = "actors-outbox-connections";

    private readonly IServiceProvider _services;
    private readonly DbContextSource _source;
    private readonly MessageCipher _cipher;
    private readonly OwnStore _store;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lazy<OutboxRelay> _relay;
    private readonly TenantShards? _tenants;

    private DbContextOutbox(IServiceProvider services, DbContextSource source)
    {
        _services = services;
        _source = source;
        _time = services.GetRequiredService<TimeProvider>();
        _logger = LoggerOf(services);
        _cipher = new MessageCipher(new SecretKeys(services));
        _store = new OwnStore(services.GetRequiredService<GrainCalls>, isTest: HostKinds.Of(services) == HostKind.Test);
        _relay = new Lazy<OutboxRelay>(CreateRelay);
        ContextType = source.Type;
        _tenants = source.HasTenants ? CreateTenantShards() : null;
        Shards = (IOutboxShards?)_tenants ?? new SingleShard(source, _logger);
        var stamps = _tenants is null ? null : new TenantStamps(_tenants);
        Instruments = new OutboxInstruments(services.GetRequiredService<IMeterFactory>(), ContextType.Name, () => Shards.Status, _time);
        Writer = new OutboxWriter(Shards, _cipher, _time, services.GetService<ILocalTargets>, _logger)
        {
            Store = _store,
            Stamps = stamps,
        };
        Interceptors = [new DatabaseGuard(Writer, Shards), new MessageNumbering(), new RetryWatcher()];
        if (stamps is not null) Interceptors = [.. Interceptors, stamps];
    }

    /// <summary>Is raised when this process has stored the failure of a message.</summary>
    internal event Action? FailureStored;

    internal Type ContextType { get; }

    internal IOutboxShards Shards { get; }

    internal OutboxInstruments Instruments { get; }

    internal OutboxWriter Writer { get; }

    internal IInterceptor[] Interceptors { get; }

    internal OutboxRelay Relay => _relay.Value;

    public void Dispose()
    {
        RunningOutboxes.Remove(this);
        _tenants?.Dispose();
    }

    /// <summary>Returns null if the outbox has not been added.</summary>
    internal static OutboxBuilder? FindBuilder(IServiceCollection services, Type contextType)
    {
        var registration = services.FirstOrDefault(service => new BuilderKey(contextType).Equals(service.ServiceKey));
        return (OutboxBuilder?)registration?.KeyedImplementationInstance;
    }

    /// <summary>
    /// Tests replace a context by removing all services whose type names it or EF Core. The type of these registrations names neither.
    /// </summary>
    internal static OutboxBuilder Add<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        var type = typeof(TContext);
        var builder = new OutboxBuilder(services);
        services.AddKeyedSingleton<object>(new BuilderKey(type), builder);
        services.AddKeyedSingleton<object>(new Key(type), (provider, _) => new DbContextOutbox(provider, CreateSource(provider)));
        services.TryAddKeyedSingleton<object>(BudgetKey, (host, _) => new ConnectionBudget(DeadlineClockOf(host), LoggerOf(host)));
        return builder;

        DbContextSource CreateSource(IServiceProvider provider)
            => new(provider.GetRequiredService<IServiceScopeFactory>(), type, CreateContext, builder.Tenants);

        static DbContext? CreateContext(IServiceProvider scope) => scope.GetService<IDbContextFactory<TContext>>()?.CreateDbContext();
    }

    /// <summary>Returns the outbox of a type of context or of a base class of it; null if the application has none.</summary>
    internal static DbContextOutbox? Find(IServiceProvider services, Type contextType)
    {
        if (services is not IKeyedServiceProvider keyed) return null;
        if (keyed.GetKeyedService(typeof(object), new Key(contextType)) is DbContextOutbox outbox) return outbox;
        return contextType.BaseType is { } baseType ? Find(services, baseType) : null;
    }

    internal OutboxHealthCheck CreateHealthCheck() => new(Shards, _services.GetService<IStorePause>(), _time);

    internal Outbox<TContext> CreateOutbox<TContext>()
        where TContext : DbContext
        => new(Shards, Instruments, _time, _logger);

    private static ILogger LoggerOf(IServiceProvider services)
        => services.GetRequiredService<ILoggerFactory>().CreateLogger("Actors.EntityFrameworkCore.Outbox");

    private static TimeProvider DeadlineClockOf(IServiceProvider services)
        => services.GetService<DeadlineClock>()?.Time ?? TimeProvider.System;

    private TenantShards CreateTenantShards()
    {
        var budget = _services.GetRequiredKeyedService<object>(BudgetKey);
        return new TenantShards(_source, (ConnectionBudget)budget, _time, DeadlineClockOf(_services), _logger);
    }

    private OutboxRelay CreateRelay()
    {
        var client = _services.GetService<ActorsClient>() ?? throw new ActorsSetupException(
            $"The outbox of {ContextType.Name} needs ActorsClient. Call builder.AddActorsServer() or builder.AddActorsClient().");
        var sender = new MessageSender(_services.GetRequiredService<GrainCalls>(), client.Sagas, client.Jobs, _time);
        var courier = new OutboxCourier(sender, _cipher, _services.GetService<IStorePause>(), Instruments, _time, _logger);
        courier.FailureStored += () => FailureStored?.Invoke();
        _cipher.RequireValidKeys();
        RunningOutboxes.Add(this);
        return new OutboxRelay(Shards, courier, _store, RequireUsable, _time, _logger) { Deadlines = DeadlineClockOf(_services) };
    }

    /// <summary>The context of a tenant is checked at its first message.</summary>
    private void RequireUsable()
    {
        Shards.RequireUsable();
        if (_source.HasTenants) return;
        _source.Use(context =>
        {
            Writer.RequireOrder(context);
            return true;
        });
    }

    private sealed record Key(Type ContextType);

    private sealed record BuilderKey(Type ContextType);
}
