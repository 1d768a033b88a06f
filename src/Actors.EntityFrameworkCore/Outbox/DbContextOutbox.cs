using System.Diagnostics.Metrics;
using Actors.Calls;
using Actors.Commands;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The outbox of one type of <see cref="DbContext"/> in one application. It creates and holds the parts.</summary>
internal sealed class DbContextOutbox : IDisposable
{
    private readonly IServiceProvider _services;
    private readonly TargetQueue _queue = new();
    private readonly RelayDatabase _place;
    private readonly MessageCipher _cipher;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lazy<OutboxRelay> _relay;

    private DbContextOutbox(IServiceProvider services, Type contextType, Func<IServiceProvider, DbContext?> createContext)
    {
        _services = services;
        _time = services.GetRequiredService<TimeProvider>();
        _logger = services.GetRequiredService<ILoggerFactory>().CreateLogger("Actors.EntityFrameworkCore.Outbox");
        _cipher = new MessageCipher(services, _logger);
        _relay = new Lazy<OutboxRelay>(CreateRelay);
        ContextType = contextType;
        Database = new OutboxDatabase(services.GetRequiredService<IServiceScopeFactory>(), contextType, createContext);
        _place = new RelayDatabase(Database);

        var memory = new MemoryRows();
        var handover = new Handover(Database, memory, _queue);
        Table = new OutboxTable(Database, memory);
        Instruments = new OutboxInstruments(services.GetRequiredService<IMeterFactory>(), contextType.Name, _time);
        Writer = new OutboxWriter(Database, handover, _cipher, _time, services.GetService<ILocalTargets>, _logger);
        Interceptors = [new DatabaseGuard(Writer, _place), new MessageNumbering(), new RetryWatcher()];
    }

    internal Type ContextType { get; }

    internal OutboxDatabase Database { get; }

    internal OutboxTable Table { get; }

    internal OutboxInstruments Instruments { get; }

    internal OutboxWriter Writer { get; }

    internal IInterceptor[] Interceptors { get; }

    internal OutboxRelay Relay => _relay.Value;

    public void Dispose()
    {
        RunningOutboxes.Remove(this);
        Database.Dispose();
    }

    internal static bool IsAdded(IServiceCollection services, Type contextType)
        => services.Any(service => new Key(contextType).Equals(service.ServiceKey));

    /// <summary>
    /// Tests replace a context by removing all services whose type names it or EF Core. The type of this registration names neither.
    /// </summary>
    internal static void Add<TContext>(IServiceCollection services)
        where TContext : DbContext
    {
        var type = typeof(TContext);
        services.AddKeyedSingleton<object>(new Key(type), (provider, _) => new DbContextOutbox(provider, type, CreateContext));

        static DbContext? CreateContext(IServiceProvider scope) => scope.GetService<IDbContextFactory<TContext>>()?.CreateDbContext();
    }

    /// <summary>Returns the outbox of a type of context or of a base class of it; null if the application has none.</summary>
    internal static DbContextOutbox? Find(IServiceProvider services, Type contextType)
    {
        if (services is not IKeyedServiceProvider keyed) return null;
        if (keyed.GetKeyedService(typeof(object), new Key(contextType)) is DbContextOutbox outbox) return outbox;
        return contextType.BaseType is { } baseType ? Find(services, baseType) : null;
    }

    internal OutboxHealthCheck CreateHealthCheck() => new(Table, _services.GetService<IStorePause>(), _time);

    internal Outbox<TContext> CreateOutbox<TContext>()
        where TContext : DbContext
        => new(Table, _queue, Instruments, _time, _logger);

    private OutboxRelay CreateRelay()
    {
        var client = _services.GetService<ActorsClient>() ?? throw new ActorsSetupException(
            $"The outbox of {ContextType.Name} needs ActorsClient. Call builder.AddActorsServer() or builder.AddActorsClient().");
        var sender = new MessageSender(_services.GetRequiredService<GrainCalls>(), client.Sagas, _time);
        var courier = new OutboxCourier(Table, sender, _cipher, _services.GetService<IStorePause>(), Instruments, _time, _logger);
        _cipher.RequireValidKeys();
        RunningOutboxes.Add(this);
        return new OutboxRelay(Table, Database, _place, _queue, courier, Instruments, _time, _logger);
    }

    private sealed record Key(Type ContextType);
}
