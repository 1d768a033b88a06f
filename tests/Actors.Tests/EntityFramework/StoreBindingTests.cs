using System.Data.Common;
using Actors.Calls;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Restores;
using Actors.Tests.Storage;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.EntityFramework;

/// <summary>The table of an outbox belongs to one store. Its applications here are clients of different stores.</summary>
[SecondTier]
public sealed class StoreBindingTests(TwoStores stores, SharedPostgres postgres) : IClassFixture<TwoStores>, IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);
    private readonly List<IHost> _instances = [];
    private readonly string _journal = $"{Guid.NewGuid():N}";

    private string Address => $"Data Source={_folder.Combine("books.db")};Pooling=False";

    private Action<DbContextOptionsBuilder> Database
    {
        get => field ??= options => options.UseSqlite(Address);
        set;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var instance in _instances)
        {
            await instance.StopAsync(Cancel);
            instance.Dispose();
        }

        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_process_with_another_store_does_not_start_until_the_table_is_released(bool onPostgres)
    {
        if (onPostgres)
        {
            Assert.SkipWhen(ServerBinaries.FindPostgres() is null, ServerBinaries.PostgresMissing);
            var address = await postgres.CreateDatabaseAsync(Cancel);
            Database = options => options.UseNpgsql(address, npgsql => npgsql.EnableRetryOnFailure());
        }

        await StartAsync(stores.First);
        await SendAsync(NewInstance(stores.First), "waiting");

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(stores.Second));
        Assert.Empty(await EntriesAsync(stores.Second));

        await using var books = NewContext();
        await books.Database.ExecuteSqlRawAsync(refusal.Message[refusal.Message.IndexOf("DELETE", StringComparison.Ordinal)..], Cancel);
        await BacklogOutbox.DrainAsync(await StartAsync(stores.Second));

        Assert.Equal(["waiting"], await EntriesAsync(stores.Second));
        await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(stores.First));
    }

    [Fact]
    public async Task A_message_that_a_process_with_another_store_saves_goes_to_the_store_of_its_table()
    {
        var own = await StartAsync(stores.First);
        var other = NewInstance(stores.Second);

        await SendAsync(other, "a");
        await Assert.ThrowsAsync<ActorsSetupException>(() => BacklogOutbox.DrainAsync(other));
        await BacklogOutbox.DrainAsync(own);

        Assert.Equal(["a"], await EntriesAsync(stores.First));
        Assert.Contains("belongs to the store", (await TenantApp.CheckHealthAsync(other)).Description, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_binding_counts_as_no_message()
    {
        var instance = await StartAsync(stores.First);
        _clock.Advance(TimeSpan.FromHours(1));

        var health = await TenantApp.CheckHealthAsync(instance);

        Assert.Equal((HealthStatus.Healthy, 0L), (health.Status, health.Data["pending"]));
    }

    [Fact]
    public async Task A_running_process_stops_to_deliver_when_another_store_has_got_its_table()
    {
        var former = NewInstance(stores.First);
        await SendAsync(former, "a");
        await BacklogOutbox.DrainAsync(former);
        await using var books = NewContext();
        await books.Set<OutboxMessage>().ExecuteDeleteAsync(Cancel);
        await StartAsync(stores.Second);
        _clock.Advance(TimeSpan.FromSeconds(10));

        await SendAsync(former, "b");

        await Assert.ThrowsAsync<ActorsSetupException>(() => BacklogOutbox.DrainAsync(former));
        Assert.Equal(["a"], await EntriesAsync(stores.First));
    }

    [Fact]
    public async Task Of_two_stores_that_find_an_unbound_table_only_one_gets_it()
    {
        var slow = NewInstance(stores.First, onRead: () => StartAsync(stores.Second));

        await Assert.ThrowsAsync<ActorsSetupException>(() => slow.StartAsync(Cancel));

        await StartAsync(stores.Second);
    }

    [Fact]
    public async Task A_table_whose_constraint_refuses_the_binding_is_still_served()
    {
        var instance = NewInstance(stores.First);
        await using var books = NewContext();
        await books.Database.ExecuteSqlRawAsync(
            "CREATE TRIGGER picky BEFORE INSERT ON actors_outbox WHEN NEW.type = 14 BEGIN SELECT RAISE(ABORT, 'no'); END", Cancel);

        await SendAsync(instance, "a");
        await BacklogOutbox.DrainAsync(instance);

        Assert.Equal(["a"], await EntriesAsync(stores.First));
    }

    [Fact]
    public async Task A_table_of_an_earlier_release_with_the_applications_conventions_is_bound()
    {
        await using var created = new AuditedBooks(new DbContextOptionsBuilder().UseSqlite(Address).Options);
        await created.Database.EnsureCreatedAsync(Cancel);

        await StartAuditedAsync(stores.First);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAuditedAsync(stores.Second));
        Assert.Contains(Path.Combine("first", "actors.db"), refusal.Message, StringComparison.Ordinal);

        Task StartAuditedAsync(ActorsTestHost silo) => Build(
            silo, isTest: false, services => services.AddDbContext<AuditedBooks>(Database).AddActorsOutbox<AuditedBooks>())
            .StartAsync(Cancel);
    }

    [Fact]
    public async Task A_test_binds_nothing_and_takes_only_its_own_targets_from_a_bound_table()
    {
        await StartAsync(stores.Second, isTest: true);
        await StartAsync(stores.First);
        await SendAsync(NewInstance(stores.First), "real");
        var test = await StartAsync(stores.Second, isTest: true);

        await OutboxSpec.SaveAsync(test, books => books.SendCommand($"{_journal}-test", new Append("own")));
        await BacklogOutbox.DrainAsync(test);

        Assert.Empty(await EntriesAsync(stores.Second));
        Assert.Equal(["own"], await EntriesAsync(stores.Second, $"{_journal}-test"));
    }

    [Fact]
    public async Task A_store_in_memory_binds_nothing()
    {
        await using var temporary = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Journal>());
        var instance = await StartAsync(temporary);
        await SendAsync(instance, "a");
        await BacklogOutbox.DrainAsync(instance);
        await instance.StopAsync(Cancel);

        await StartAsync(stores.First);

        Assert.Equal(["a"], await EntriesAsync(temporary));
    }

    [Fact]
    public async Task A_store_of_development_gives_way_only_to_its_successor_in_the_same_place_and_to_a_deployment()
    {
        await DevelopAsync("data");
        await Assert.ThrowsAsync<ActorsSetupException>(() => DevelopAsync("other"));

        Directory.Delete(_folder.Combine("data"), recursive: true);
        await DevelopAsync("data");

        await StartAsync(stores.First);
        await Assert.ThrowsAsync<ActorsSetupException>(() => DevelopAsync("data"));

        async Task DevelopAsync(string folder)
        {
            await using var silo = await TwoStores.StartAsync(_folder.Combine(folder), Environments.Development);
            await (await StartAsync(silo)).StopAsync(Cancel);
        }
    }

    [Fact]
    public async Task A_copy_of_the_store_in_another_place_keeps_its_tables()
    {
        await using (var silo = await TwoStores.StartAsync(_folder.Combine("data"))) await (await StartAsync(silo)).StopAsync(Cancel);
        Directory.Move(_folder.Combine("data"), _folder.Combine("moved"));

        await using var moved = await TwoStores.StartAsync(_folder.Combine("moved"));
        var instance = await StartAsync(moved);
        await SendAsync(instance, "a");
        await BacklogOutbox.DrainAsync(instance);

        Assert.Equal(["a"], await EntriesAsync(moved));
        await instance.StopAsync(Cancel);
    }

    [Fact]
    public async Task A_client_delivers_nothing_to_a_restored_copy_until_that_is_resumed()
    {
        await using var node = await RestoredNode.StartAsync();
        node.BackUp();
        await node.RestorePausedAsync();
        var client = NewInstance(node.Host);
        var note = node.Client.Entities.Get<Note>("n");
        await OutboxSpec.SaveAsync(client, books => books.SendCommand("n", new Write(1)));

        await BacklogOutbox.DrainAsync(client);
        Assert.Null(await note.DescribeAsync(Cancel));

        await node.ResumeAsync();
        await Eventually.StepAsync(async () => await note.DescribeAsync(Cancel) is not null, () =>
        {
            _clock.Advance(OutboxRelay.SweepPeriod);
            return BacklogOutbox.DrainAsync(client);
        });
    }

    [Fact]
    public async Task Only_the_tenant_whose_table_belongs_to_another_store_is_not_served()
    {
        await StartAsync(stores.First);
        await SendAsync(NewInstance(stores.First), "foreign");
        var own = await TenantApp.MigrateAsync(options => options.UseSqlite($"Data Source={_folder.Combine("own.db")};Pooling=False"));
        var instance = Build(stores.Second, isTest: false, services => services
            .AddSingleton(TimeProvider.System)
            .AddDbContext<Books>(options => (TwoTenants.Current.Value == "foreign" ? Database : own)(options))
            .AddActorsOutbox<Books>(outbox => outbox.UseTenants<TwoTenants>()));
        await instance.StartAsync(Cancel);

        await SendAsync(instance, "own");

        await Eventually.ReadAsync(() => EntriesAsync(stores.Second), entries => entries.Length > 0);
        await Eventually.ReadAsync(
            () => TenantApp.CheckHealthAsync(instance),
            health => health.Description!.Contains("the tenant 'foreign'", StringComparison.Ordinal));
        Assert.Equal(["own"], await EntriesAsync(stores.Second));
    }

    private async Task<IHost> StartAsync(ActorsTestHost silo, bool isTest = false)
    {
        var instance = NewInstance(silo, isTest);
        await instance.StartAsync(Cancel);
        return instance;
    }

    private IHost NewInstance(ActorsTestHost silo, bool isTest = false, Func<Task>? onRead = null)
    {
        using (var books = NewContext()) books.Database.EnsureCreated();
        var interceptor = new AfterFirstRead(onRead);
        return Build(silo, isTest, services => services
            .AddSingleton<TimeProvider>(_clock)
            .AddDbContext<Books>(options => Database(options.AddInterceptors(interceptor)))
            .AddActorsOutbox<Books>());
    }

    private IHost Build(ActorsTestHost silo, bool isTest, Action<IServiceCollection> add)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        if (!isTest) builder.Configuration.AddInMemoryCollection([new(HostDefaults.EnvironmentKey, Environments.Production)]);
        builder.Services.AddSingleton(new DeadlineClock(new FakeTimeProvider()));
        add(builder.Services.AddSingleton(silo.Client).AddSingleton(silo.Services.GetRequiredService<GrainCalls>()));
        var instance = builder.Build();
        _instances.Add(instance);
        return instance;
    }

    private Books NewContext()
    {
        var options = new DbContextOptionsBuilder();
        Database(options);
        return new Books(options.Options);
    }

    private Task SendAsync(IHost instance, string text)
        => OutboxSpec.SaveAsync(instance, books => books.SendCommand(_journal, new Append(text)));

    private async Task<string[]> EntriesAsync(ActorsTestHost silo, string? journal = null)
        => (await silo.Client.Entities.Get<Journal>(journal ?? _journal).DescribeAsync(Cancel))?.State.Entries ?? [];

    /// <summary>Runs once, when a query has ended and its caller has not acted on it yet.</summary>
    private sealed class AfterFirstRead(Func<Task>? act) : DbConnectionInterceptor
    {
        private Func<Task>? _act = act;

        public override Task ConnectionClosedAsync(DbConnection connection, ConnectionEndEventData eventData)
            => Interlocked.Exchange(ref _act, null)?.Invoke() ?? Task.CompletedTask;
    }

    /// <summary>It lacks the column for metadata, has a required one of its own, encodes its texts, and saves only in a request.</summary>
    private sealed class AuditedBooks(DbContextOptions options) : DbContext(options)
    {
        public override Task<int> SaveChangesAsync(bool acceptAllChangesOnSuccess, CancellationToken cancellationToken = default)
            => throw new InvalidOperationException("No user is signed in.");

        protected override void OnModelCreating(ModelBuilder modelBuilder)
            => modelBuilder.AddActorsOutbox().Entity<OutboxMessage>().Property<string>("CreatedBy").IsRequired();

        protected override void ConfigureConventions(ModelConfigurationBuilder configurationBuilder)
            => configurationBuilder.Properties<string>().HaveConversion<byte[]>();
    }

    private sealed class TwoTenants : IOutboxTenants
    {
        internal static AsyncLocal<string?> Current { get; } = new();

        public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
            => Task.FromResult<IReadOnlyList<string>>(["foreign", "own"]);

        public async Task EnterAsync(string tenant, Func<Task> proceed, CancellationToken cancellationToken)
        {
            Current.Value = tenant;
            await proceed();
        }
    }
}
