using System.Data.Common;
using Actors.EntityFrameworkCore;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Actors.Tests.EntityFramework;

/// <summary>The ways in which applications on PostgreSQL choose a tenant's database.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class PostgresTenantTests(PostgresBooks silo, SharedPostgres postgres) : IAsyncDisposable
{
    private readonly TenantApp _app = new(silo);
    private readonly string _journal = $"tenants-{Guid.NewGuid():N}";

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public async Task Idle_tenants_keep_no_connections_open_also_after_a_backlog(int messages)
    {
        var database = await CreateDatabaseAsync();
        _app.Default = options => options.UseNpgsql(database);
        await TenantApp.SaveAsync(_app.NewInstance(), tenant: null, books =>
        {
            for (var message = 0; message < messages; message++) books.SendCommand(_journal, new Append($"{message}"));
        });
        _app.Default = null;

        // Each has a pool of its own, as if it had its own database.
        for (var tenant = 0; tenant < 20; tenant++)
        {
            var own = $"{database};Application Name={_journal};Options=-c lock_timeout={1000 + tenant}";
            _app.Catalog[$"{tenant}"] = options => options.UseNpgsql(own);
        }

        await TenantOutboxTests.WaitForCountsAsync(await _app.StartInstanceAsync(), shards: 20);
        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == messages);

        await using var server = NpgsqlDataSource.Create(database);
        await using var count = server.CreateCommand($"select count(*) from pg_stat_activity where application_name = '{_journal}'");
        await _app.ExpireUntilAsync(async () => await count.ExecuteScalarAsync(Cancel) is 0L);
    }

    [Fact]
    public async Task A_connection_interceptor_can_choose_the_database()
    {
        var databases = new Dictionary<string, string> { ["a"] = await CreateDatabaseAsync(), ["b"] = await CreateDatabaseAsync() };
        var chooser = new Chooser(databases);
        _app.Catalog["a"] = _app.Catalog["b"] = options => options.UseNpgsql().AddInterceptors(chooser);
        var instance = await _app.StartInstanceAsync();

        await TenantApp.SaveAsync(instance, "a", books => books.SendCommand(_journal, new Append("a")));
        await _app.WaitForEntriesAsync(_journal, "a");
        await TenantApp.SaveAsync(instance, "b", books => books.SendCommand(_journal, new Append("b")));

        await _app.WaitForEntriesAsync(_journal, "a", "b");
    }

    [Fact]
    public async Task A_data_source_with_multiplexing_is_served()
    {
        await using var source = NpgsqlDataSource.Create($"{await CreateDatabaseAsync()};Multiplexing=true");
        _app.Catalog["a"] = options => options.UseNpgsql(source);
        await TenantApp.SaveAsync(_app.NewInstance(), "a", books => books.SendCommand(_journal, new Append("a")));

        await _app.StartInstanceAsync();

        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_session_that_needs_preparing_gets_it_and_only_an_initializer_needs_the_pool(bool hasInitializer)
    {
        var database = await CreateDatabaseAsync();
        await using var owner = NpgsqlDataSource.Create(database);
        await using var grant = owner.CreateCommand($"""create role "{_journal}" login noinherit in role postgres""");
        await grant.ExecuteNonQueryAsync(Cancel);
        var builder = new NpgsqlDataSourceBuilder($"{database};Username={_journal};No Reset On Close=true");
        if (hasInitializer) builder.UsePhysicalConnectionInitializer(_ => throw new NotSupportedException(), RoleSetter.SetAsync);
        await using var source = builder.Build();
        IInterceptor[] interceptors = hasInitializer ? [] : [new RoleSetter()];
        _app.Catalog["a"] = options => options.UseNpgsql(source).AddInterceptors(interceptors);
        var instance = await _app.StartInstanceAsync();

        await TenantApp.SaveAsync(instance, "a", books => books.SendCommand(_journal, new Append("a")));

        await _app.WaitForEntriesAsync(_journal, "a");
        Assert.Equal(hasInitializer, GuestTests.WarningsOf(instance).Exists(line => line.Contains("uses the application's pool")));
    }

    [Fact]
    public async Task A_password_that_keeps_changing_needs_the_pool()
    {
        var builder = new NpgsqlDataSourceBuilder(await CreateDatabaseAsync());
        await using var source = builder.UsePasswordProvider(_ => $"{Guid.NewGuid()}", (_, _) => new($"{Guid.NewGuid()}")).Build();
        _app.Catalog["a"] = options => options.UseNpgsql(source);
        var instance = _app.NewInstance();
        await TenantApp.ShardsOf(instance).RefreshAsync(Cancel);

        for (var count = 0; count < 20; count++) await TenantApp.ShardsOf(instance).All.Single().CountAsync(Cancel);

        Assert.Contains("uses the application's pool", Assert.Single(GuestTests.WarningsOf(instance)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task More_hanging_databases_than_connections_do_not_starve_another()
    {
        var locked = await CreateDatabaseAsync();
        for (var tenant = 0; tenant < 20; tenant++)
        {
            var own = $"{locked};Application Name={_journal};Options=-c lock_timeout={900_000 + tenant}";
            _app.Catalog[$"{tenant}"] = options => options.UseNpgsql(own);
        }

        await using var server = NpgsqlDataSource.Create(locked);
        await using var blocker = await server.OpenConnectionAsync(Cancel);
        await using var locking = new NpgsqlCommand("""begin; lock table "My Books".actors_outbox""", blocker);
        await locking.ExecuteNonQueryAsync(Cancel);
        await using var count = server.CreateCommand(
            $"select count(*) from pg_stat_activity where application_name = '{_journal}' and wait_event_type = 'Lock'");
        var instance = await _app.StartInstanceAsync();
        await Eventually.HoldsAsync(async () => await count.ExecuteScalarAsync(Cancel) is (long)ConnectionBudget.ConnectionsMax);
        var sound = await CreateDatabaseAsync();
        _app.Catalog["sound"] = options => options.UseNpgsql(sound);

        var saving = TenantApp.SaveAsync(instance, "sound", books => books.SendCommand(_journal, new Append("a")));
        await Eventually.HoldsAsync(() => TenantApp.ShardsOf(instance).All.Count == 21);

        // Long before the deadlines of their queries.
        _app.Deadlines.Advance(TimeSpan.FromSeconds(3));
        await saving.WaitAsync(TimeSpan.FromSeconds(20), Cancel);

        await _app.WaitForEntriesAsync(_journal, "a");
        await blocker.CloseAsync();
        await TenantOutboxTests.WaitForCountsAsync(instance, shards: 21);
    }

    [Fact]
    public async Task The_first_save_of_a_tenant_needs_no_second_connection_of_its_pool()
    {
        var database = $"{await CreateDatabaseAsync()};Maximum Pool Size=1";
        var instance = await _app.StartInstanceAsync();
        _app.Catalog["small"] = options => options.UseNpgsql(database);

        await TenantApp.SaveAsync(instance, "small", books => books.SendCommand(_journal, new Append("a")));

        await _app.WaitForEntriesAsync(_journal, "a");
    }

    private async Task<string> CreateDatabaseAsync()
    {
        var database = await postgres.CreateDatabaseAsync(Cancel);
        await TenantApp.MigrateAsync(options => options.UseNpgsql(database));
        return database;
    }

    private sealed class RoleSetter : DbConnectionInterceptor
    {
        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData, CancellationToken cancellationToken)
            => SetAsync(connection);

        internal static async Task SetAsync(DbConnection connection)
        {
            await using var command = connection.CreateCommand();
            command.CommandText = "set role postgres";
            await command.ExecuteNonQueryAsync();
        }
    }

    private sealed class Chooser(Dictionary<string, string> databases) : DbConnectionInterceptor
    {
        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            connection.ConnectionString = databases[TenantApp.Tenant!];
            return new(result);
        }
    }
}
