using System.Data.Common;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Actors.Tests.EntityFramework;

/// <summary>Tenants on a PostgreSQL that allows 100 connections, and asks for a password.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class TenantConnectionTests(PostgresBooks silo) : IAsyncLifetime
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TenantApp _app = new(silo) { HasRealTime = true, IgnoresTokens = true };
    private readonly string _journal = $"connections-{Guid.NewGuid():N}";
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private PostgresServer _server = null!;

    // It keeps its connection, because each new one would cost a process of the server.
    private NpgsqlDataSource? _monitor;

    public enum Setup
    {
        Plain,
        MapEnum,
        DataSource,
        Interceptor,
    }

    public async ValueTask InitializeAsync()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        _server = server;
        await _server.StopAsync(Cancel);
        _server.Arguments = ["-c", "max_connections=100", "-c", "fsync=off", "-c", "autovacuum=off"];
        await _server.StartAsync(Cancel);
        _monitor = NpgsqlDataSource.Create($"{_server.ConnectionString}{PostgresServer.Patient};Pooling=true");
        await _server.ExecuteAsync("create role app login password 'secret'", Cancel);
        await _server.AskForPasswordAsync("app", Cancel);
        await _server.ExecuteAsync("create database model owner app", Cancel);
        await TenantApp.MigrateAsync(options => options.UseNpgsql($"{AddressOf("model")};Pooling=false"));
    }

    public async ValueTask DisposeAsync()
    {
        _end.SetResult();
        await _app.DisposeAsync();
        if (_monitor is not null) await _monitor.DisposeAsync();
        if (_server is not null) await _server.DisposeAsync();
    }

    [Fact]
    public async Task Two_hundred_active_tenants_are_served_while_three_hang()
    {
        string[] hanging = ["silent", "blocking", "locked"];
        string[] sound = [.. Enumerable.Range(0, 197).Select(number => $"sound{number}")];
        foreach (var tenant in hanging.Concat(sound)) await AddAsync(tenant);
        var dead = _app.NewInstance();
        foreach (var tenant in hanging) await SendAsync(dead, tenant, messages: 20);
        await using var blocker = await LockTableAsync("locked");
        _app.OnEnter = Hang;
        var instance = await _app.StartInstanceAsync();
        using var watching = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var peak = WatchConnectionsAsync(watching.Token);

        var requests = new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = Cancel };
        await Parallel.ForEachAsync(sound, requests, async (tenant, _) => await SendAsync(instance, tenant, messages: 3));
        foreach (var tenant in sound) await WaitForMessagesAsync(tenant, messages: 3);
        await Eventually.HoldsAsync(async () => await NamesOnlyAsync(instance, hanging), timeout: Patience);

        _app.OnEnter = _ => Task.CompletedTask;
        await blocker.CloseAsync();
        foreach (var tenant in hanging) await WaitForMessagesAsync(tenant, messages: 20);
        await Eventually.HoldsAsync(async () => await TenantApp.HealthOfAsync(instance) == HealthStatus.Healthy, timeout: Patience);
        await watching.CancelAsync();

        // Sessions that are ending are still counted.
        Assert.InRange(await peak, 1, 32);
        Assert.DoesNotContain(GuestTests.WarningsOf(instance), line => line.Contains("migration") || line.Contains("tenant 'sound"));
        await Eventually.HoldsAsync(async () => await CountConnectionsAsync() == 0, timeout: Patience);
    }

    [Theory]
    [InlineData(Setup.Plain)]
    [InlineData(Setup.MapEnum)]
    [InlineData(Setup.DataSource)]
    [InlineData(Setup.Interceptor)]
    public async Task An_active_tenant_leaves_no_connection_behind(Setup setup)
    {
        _app.HasRealTime = false;
        await AddAsync("acme");
        await SendAsync(_app.NewInstance(), "acme", messages: 5);
        var address = AddressOf("acme");
        await using var source = NpgsqlDataSource.Create(address);
        var chooser = new Chooser(address);
        _app.Catalog["acme"] = options => _ = setup switch
        {
            Setup.MapEnum => options.UseNpgsql(address, npgsql => npgsql.MapEnum<DayOfWeek>()),
            Setup.DataSource => options.UseNpgsql(source),
            Setup.Interceptor => options.UseNpgsql().AddInterceptors(chooser),
            _ => options.UseNpgsql(address),
        };
        var instance = await _app.StartInstanceAsync();
        await TenantOutboxTests.WaitForCountsAsync(instance, shards: 1);

        await DeliverAsActiveAsync(instance, messages: 5);

        await _app.ExpireUntilAsync(async () => await CountConnectionsAsync() == 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pooled_context_leaves_no_connection_behind_and_still_serves_requests(bool hasDataSource)
    {
        _app.HasRealTime = false;
        await AddAsync("acme");
        await SendAsync(_app.NewInstance(), "acme", messages: 5);
        var instance = _app.NewPooledInstance(options => options.UseNpgsql(AddressOf("acme"), npgsql =>
        {
            if (hasDataSource) npgsql.MapEnum<DayOfWeek>();
        }));
        await instance.StartAsync(Cancel);
        await TenantOutboxTests.WaitForCountsAsync(instance, shards: 1);

        await DeliverAsActiveAsync(instance, messages: 5);

        await _app.ExpireUntilAsync(async () => await CountConnectionsAsync() == 0);
        await instance.StopAsync(Cancel);
        var contexts = instance.Services.GetRequiredService<IDbContextFactory<Books>>();
        Books[] pooled = [.. Enumerable.Range(0, 8).Select(_ => contexts.CreateDbContext())];
        foreach (var books in pooled) Assert.False(await books.Lines.AnyAsync(Cancel));
        Assert.Equal(1, await CountConnectionsAsync());
    }

    [Fact]
    public async Task A_server_without_free_connections_gets_no_advice_to_migrate()
    {
        await AddAsync("acme");
        await _server.ExecuteAsync("alter role app connection limit 0", Cancel);

        var instance = await _app.StartInstanceAsync();

        await Eventually.HoldsAsync(() => GuestTests.WarningsOf(instance).Count > 0);
        Assert.DoesNotContain("migration", GuestTests.WarningsOf(instance)[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_database_without_the_table_keeps_no_connection()
    {
        await _server.ExecuteAsync("create database unmigrated owner app", Cancel);
        _app.Catalog["unmigrated"] = options => options.UseNpgsql(AddressOf("unmigrated"));

        var instance = await _app.StartInstanceAsync();

        await Eventually.HoldsAsync(() => GuestTests.WarningsOf(instance).Exists(line => line.Contains("migration")));
        await Eventually.HoldsAsync(async () => await CountConnectionsAsync() == 0);
    }

    private static async Task<bool> NamesOnlyAsync(IHost instance, string[] tenants)
    {
        var health = await TenantApp.CheckHealthAsync(instance);
        var areNamed = tenants.All(tenant => health.Description!.Contains($"'{tenant}'", StringComparison.Ordinal));
        return areNamed && TenantApp.StatusOf(instance).Unreachable == tenants.Length;
    }

    private Task Hang(string tenant)
    {
        if (tenant == "blocking") _end.Task.Wait(Patience * 2, Cancel);
        return tenant == "silent" ? _end.Task : Task.CompletedTask;
    }

    private string AddressOf(string database)
        => $"{_server.ConnectionString};Database={database};Username=app;Password=secret;Application Name=outbox";

    private async Task AddAsync(string tenant)
    {
        await _server.ExecuteAsync($"create database {tenant} template model owner app strategy file_copy", Cancel);
        _app.Catalog[tenant] = options => options.UseNpgsql(AddressOf(tenant));
    }

    /// <summary>A request keeps no connection, so all that stay are the outbox's.</summary>
    private Task SendAsync(IHost instance, string tenant, int messages) => TenantApp.SaveAsync(instance, tenant, books =>
    {
        books.Database.SetConnectionString($"{AddressOf(tenant)};Application Name=request;Pooling=false");
        for (var message = 0; message < messages; message++) books.SendCommand($"{_journal}-{tenant}-{message}", new Append("a"));
    });

    private async Task WaitForMessagesAsync(string tenant, int messages)
    {
        foreach (var journal in Enumerable.Range(0, messages).Select(message => $"{_journal}-{tenant}-{message}"))
        {
            await Eventually.HoldsAsync(async () => await silo.EntriesAsync(journal) is ["a"], $"{journal} has its entry", Patience);
        }
    }

    /// <summary>Does what a save would, but without a connection of the application.</summary>
    private async Task DeliverAsActiveAsync(IHost instance, int messages)
    {
        var shard = TenantApp.ShardsOf(instance).All.Single();
        shard.Database.NoteActivity();
        shard.Queue.Add(await shard.Table.ListTargetsAsync(Cancel));
        await WaitForMessagesAsync("acme", messages);
        await Eventually.HoldsAsync(() => shard.Queue.IsIdle);
    }

    private async Task<NpgsqlConnection> LockTableAsync(string tenant)
    {
        var connection = new NpgsqlConnection($"{_server.ConnectionString};Database={tenant}{PostgresServer.Patient}");
        await connection.OpenAsync(Cancel);
        await using var command = new NpgsqlCommand("""begin; lock table "My Books".actors_outbox""", connection);
        await command.ExecuteNonQueryAsync(Cancel);
        return connection;
    }

    private async Task<int> CountConnectionsAsync()
    {
        await using var count = _monitor!.CreateCommand("select count(*)::int from pg_stat_activity where application_name = 'outbox'");
        return (int)(await count.ExecuteScalarAsync(Cancel))!;
    }

    /// <summary>Returns the highest count.</summary>
    private async Task<int> WatchConnectionsAsync(CancellationToken over)
    {
        var peak = 0;
        await Eventually.HoldsAsync(CountAsync, timeout: Patience * 3);
        return peak;

        async Task<bool> CountAsync()
        {
            peak = Math.Max(peak, await CountConnectionsAsync());
            return over.IsCancellationRequested;
        }
    }

    private sealed class Chooser(string address) : DbConnectionInterceptor
    {
        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            connection.ConnectionString = address;
            return new(result);
        }
    }
}
