using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.ManagedServers.Connections;

namespace Actors.Tests.ManagedServers;

/// <summary>The record store and membership behind PgBouncer.</summary>
[SecondTier]
public sealed class PgBouncerTests(SharedPostgres postgres)
{
    [Theory]
    [InlineData("")]
    [InlineData("ignore_startup_parameters = options,search_path")]
    [InlineData("server_round_robin = 1")]
    public async Task In_session_mode_every_connection_has_its_settings(string settings)
    {
        var direct = await postgres.CreateDatabaseAsync(Cancel);
        var name = new NpgsqlConnectionStringBuilder(direct).Database;
        await ScalarAsync(direct, $"alter database {name} set default_transaction_isolation = serializable");
        await using var pooler = await StartAsync(direct, settings);
        await using var sources = new PostgresSources(new PostgresStorageOptions { ConnectionString = pooler.ConnectionString });
        await using var membership = await StartMembershipAsync(pooler.ConnectionString);

        // The second round uses connections that were in their pools.
        for (var round = 0; round < 2; round++)
        {
            Assert.Equal("100ms", await ScalarAsync(sources.Commits, "show lock_timeout"));
            Assert.Equal("10s", await ScalarAsync(sources.Lists, "show statement_timeout"));
            foreach (var source in (NpgsqlDataSource[])[sources.Commits, sources.Reads, sources.Lists, sources.Start])
            {
                Assert.Equal("read committed", await ScalarAsync(source, "show transaction_isolation"));
                Assert.Equal("force_generic_plan", await ScalarAsync(source, "show plan_cache_mode"));
            }

            Assert.Equal("read committed", await ScalarAsync(membership.Source, "show transaction_isolation"));
            Assert.Equal("0", await WriteAsync(membership));
        }

        Assert.Equal("0", await ScalarAsync(direct, "select count(*) from pg_tables where schemaname = 'public'"));
    }

    [Fact]
    public async Task An_unrelated_write_is_committed_beside_held_fences()
    {
        await using var pooler = await StartAsync(await postgres.CreateDatabaseAsync(Cancel), "");
        await using var database = await StartStoreAsync(pooler.ConnectionString);
        const string held = """{"holders":[{"token":1}]}""";
        RecordWrite[] grants = [Insert("lock", "a", held), Insert("lock", "b", held)];
        await database.CommitAsync(grants);
        await using var user = new NpgsqlConnection($"{pooler.ConnectionString};Pooling=false");
        await user.OpenAsync(Cancel);
        await using var fences = new NpgsqlCommand("begin; select actors.check_fence('a', 1), actors.check_fence('b', 1)", user);
        await fences.ExecuteNonQueryAsync(Cancel);

        var releases = grants.Select(grant => grant with { Action = WriteAction.Update, ExpectedVersion = 1, State = "{}" });
        var results = await database.CommitAsync([.. releases, Insert("document", "unrelated")]);

        Assert.Equal([WriteResult.Busy, WriteResult.Busy, WriteResult.Committed], results);
    }

    [Fact]
    public async Task While_no_standby_answers_no_more_commits_are_sent()
    {
        await using var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        await using var pooler = await StartAsync(server.ConnectionString, "");
        var options = new PostgresStorageOptions { ConnectionString = pooler.ConnectionString, CommandTimeout = TimeSpan.FromSeconds(2) };
        await using var database = await StartStoreAsync(options);
        await server.ExecuteAsync("alter system set synchronous_standby_names = 'absent'", Cancel);
        await server.ExecuteAsync("select pg_reload_conf()", Cancel);

        // The setting takes effect a moment later.
        var key = 0;
        await Eventually.HoldsAsync(
            async () => await Record.ExceptionAsync(() => database.CommitAsync([Insert("document", $"{key++}")])) is not null);

        await Assert.ThrowsAsync<StoreOverloadedException>(() => database.CommitAsync([Insert("document", "next")]));
    }

    [Theory]
    [InlineData("pool_mode = transaction", 0)]
    [InlineData("pool_mode = transaction", 3)]
    [InlineData("pool_mode = transaction\nserver_round_robin = 1", 2)]
    [InlineData("pool_mode = transaction\nserver_round_robin = 1", 7)]
    [InlineData("pool_mode = transaction\ndefault_pool_size = 1", 0)]
    [InlineData("pool_mode = statement", 0)]
    public async Task Other_modes_are_refused_by_name_and_leave_no_setting_behind(string settings, int idleSessions)
    {
        var direct = await postgres.CreateDatabaseAsync(Cancel);
        await using var pooler = await StartAsync(direct, settings);
        await Task.WhenAll(Enumerable.Range(0, idleSessions).Select(_ => ScalarAsync(pooler.ConnectionString, "select pg_sleep(0.3)")));

        var store = await Assert.ThrowsAsync<ActorsSetupException>(() => StartStoreAsync(pooler.ConnectionString));
        var membership = await Assert.ThrowsAsync<ActorsSetupException>(() => StartMembershipAsync(pooler.ConnectionString));

        Assert.Contains("transaction or statement mode", store.Message, StringComparison.Ordinal);
        Assert.Contains("pool_mode = session", membership.Message, StringComparison.Ordinal);
        Assert.Equal("0", await ScalarAsync(direct, "select count(*) from pg_namespace where nspname like 'actors%'"));
        for (var session = 0; session <= idleSessions; session++)
        {
            Assert.Equal("0", await ScalarAsync(pooler.ConnectionString, "select count(*) from pg_settings where source = 'session'"
                + " and name in ('enable_seqscan', 'search_path')"));
        }
    }

    [Fact]
    public async Task A_pool_that_is_too_small_is_named()
    {
        await using var pooler = await StartAsync(await postgres.CreateDatabaseAsync(Cancel), "default_pool_size = 1");

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartStoreAsync($"{pooler.ConnectionString};Timeout=2"));

        Assert.Contains("default_pool_size", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Options_in_the_connection_string_that_the_pooler_refuses_are_named()
    {
        await using var pooler = await StartAsync(await postgres.CreateDatabaseAsync(Cancel), "");

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(
            () => StartStoreAsync($"{pooler.ConnectionString};Options=-c jit=off"));

        Assert.Contains("Remove Options", refused.Message, StringComparison.Ordinal);
    }

    private static async Task<PgBouncerServer> StartAsync(string database, string settings)
    {
        var pooler = await PgBouncerServer.TryStartAsync(database, settings, Cancel);
        Assert.SkipWhen(pooler is null, ServerBinaries.PgBouncerMissing);
        return pooler;
    }
}
