using System.Collections.Concurrent;
using Actors.EntityFrameworkCore;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.EntityFramework;

/// <summary>An application whose context takes its database from an ambient tenant. Its clock stands still, so nothing is swept.</summary>
internal sealed class TenantApp(BooksHost silo) : IAsyncDisposable
{
    private static readonly AsyncLocal<string?> Current = new();

    private readonly List<IHost> _instances = [];

    internal static string? Tenant => Current.Value;

    internal FakeTimeProvider Clock { get; } = new(silo.Host.Services.GetRequiredService<TimeProvider>().GetUtcNow());

    /// <summary>The clock of the deadlines for lookups and queries. None passes unless a test moves it.</summary>
    internal FakeTimeProvider Deadlines { get; } = new();

    /// <summary>Gives the instances running clocks instead.</summary>
    internal bool HasRealTime { get; set; }

    /// <summary>The databases of the listed tenants.</summary>
    internal ConcurrentDictionary<string, Action<DbContextOptionsBuilder>> Catalog { get; } = [];

    /// <summary>The database outside of any tenant. Without one, the context cannot be created there.</summary>
    internal Action<DbContextOptionsBuilder>? Default { get; set; }

    /// <summary>Runs before a tenant is entered.</summary>
    internal Func<string, Task> OnEnter { get; set; } = _ => Task.CompletedTask;

    /// <summary>Runs before the tenants are listed.</summary>
    internal Func<Task> OnList { get; set; } = () => Task.CompletedTask;

    /// <summary>Whether a call that hangs in <see cref="OnEnter"/> or <see cref="OnList"/> outlasts its cancellation.</summary>
    internal bool IgnoresTokens { get; set; }

    internal Func<string, bool> IsListed { get; set; } = _ => true;

    public async ValueTask DisposeAsync()
    {
        foreach (var instance in _instances)
        {
            await instance.StopAsync(Cancel);
            instance.Dispose();
        }
    }

    internal static async Task SaveAsync(IHost instance, string? tenant, Action<Books> change)
    {
        Current.Value = tenant;
        await OutboxSpec.SaveAsync(instance, change);
    }

    internal static OutboxStatus StatusOf(IHost instance) => ShardsOf(instance).Status;

    internal static IOutboxShards ShardsOf(IHost instance) => DbContextOutbox.Find(instance.Services, typeof(Books))!.Shards;

    internal static async Task<HealthStatus> HealthOfAsync(IHost instance)
        => (await CheckHealthAsync(instance)).Status;

    internal static async Task<HealthReportEntry> CheckHealthAsync(IHost instance)
        => (await instance.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel)).Entries.Values.Single();

    internal static async Task<Action<DbContextOptionsBuilder>> MigrateAsync(Action<DbContextOptionsBuilder> database)
    {
        await using var books = new Books(OptionsOf(database));
        await books.Database.EnsureCreatedAsync(Cancel);
        return database;
    }

    internal async Task AddAsync(string tenant) => Catalog[tenant] = await MigrateAsync(await silo.CreateDatabaseAsync());

    /// <summary>It delivers nothing until it is started, like an instance that dies after its commits.</summary>
    internal IHost NewInstance(bool buildsOptionsByHand = false) => NewInstance(services => buildsOptionsByHand
        ? services.AddScoped(_ => new Books(OptionsOf(Configure)))
        : services.AddDbContext<Books>(Configure));

    /// <summary>Its contexts come from a pool, so all tenants have one database.</summary>
    internal IHost NewPooledInstance(Action<DbContextOptionsBuilder> database)
        => NewInstance(services => services.AddPooledDbContextFactory<Books>(database));

    internal async Task<IHost> StartInstanceAsync(bool buildsOptionsByHand = false)
    {
        var instance = NewInstance(buildsOptionsByHand);
        await instance.StartAsync(Cancel);
        return instance;
    }

    internal Task WaitForEntriesAsync(string journal, params string[] entries)
        => Eventually.ReadAsync(() => silo.EntriesAsync(journal), found => found.SequenceEqual(entries));

    /// <summary>Moves the clock until a condition holds.</summary>
    internal Task AdvanceUntilAsync(Func<Task<bool>> condition) => Eventually.StepAsync(condition, () =>
    {
        Clock.Advance(TimeSpan.FromSeconds(10));
        return Task.CompletedTask;
    });

    /// <summary>Lets the deadlines of the calls in progress pass, until a condition holds.</summary>
    internal Task ExpireUntilAsync(Func<bool> condition) => ExpireUntilAsync(() => Task.FromResult(condition()));

    /// <inheritdoc cref="ExpireUntilAsync(Func{bool})"/>
    internal Task ExpireUntilAsync(Func<Task<bool>> condition) => Eventually.StepAsync(condition, () =>
    {
        Deadlines.Advance(TimeSpan.FromSeconds(1));
        return Task.CompletedTask;
    });

    private static DbContextOptions<Books> OptionsOf(Action<DbContextOptionsBuilder> database)
    {
        var options = new DbContextOptionsBuilder<Books>();
        database(options);
        return options.Options;
    }

    private IHost NewInstance(Func<IServiceCollection, IServiceCollection> addContext)
    {
        var instance = silo.NewInstance(services =>
        {
            if (!HasRealTime) services.AddSingleton<TimeProvider>(Clock).AddSingleton(new DeadlineClock(Deadlines));
            return addContext(services.AddSingleton(this).AddActorsOutbox<Books>(outbox => outbox.UseTenants<Tenants>()));
        });
        _instances.Add(instance);
        return instance;
    }

    private void Configure(DbContextOptionsBuilder options)
    {
        var database = Tenant is { } tenant ? Catalog[tenant] : Default;
        (database ?? throw new InvalidOperationException("No tenant was resolved."))(options);
    }

    internal sealed class Tenants(TenantApp app) : IOutboxTenants
    {
        public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
        {
            IReadOnlyList<string> listed = [.. app.Catalog.Keys.Where(app.IsListed)];
            await app.OnList().WaitAsync(app.IgnoresTokens ? Cancel : cancellationToken);
            return listed;
        }

        public async Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken)
        {
            await app.OnEnter(tenant).WaitAsync(app.IgnoresTokens ? Cancel : cancellationToken);
            Current.Value = tenant;
            await proceed();
        }
    }
}
