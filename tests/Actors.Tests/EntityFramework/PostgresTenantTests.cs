using System.Data.Common;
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
        await Eventually.HoldsAsync(async () => await count.ExecuteScalarAsync(Cancel) is 0L);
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
    public async Task A_data_source_is_used_if_its_connection_string_is_not_enough()
    {
        // Multiplexing cannot do without a pool, so this stands for a password that only the data source has.
        await using var source = NpgsqlDataSource.Create($"{await CreateDatabaseAsync()};Multiplexing=true");
        _app.Catalog["a"] = options => options.UseNpgsql(source);
        await TenantApp.SaveAsync(_app.NewInstance(), "a", books => books.SendCommand(_journal, new Append("a")));

        await _app.StartInstanceAsync();

        await _app.AdvanceUntilAsync(async () => (await silo.EntriesAsync(_journal)).Length == 1);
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
