using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>Primaries, standbys, and what is true when one of them does not answer. The servers are this test's own.</summary>
[SecondTier]
public sealed class PostgresReplicationTests : IAsyncLifetime
{
    private PostgresServer _server = null!;

    public async ValueTask InitializeAsync() => _server = await StartServerAsync();

    public async ValueTask DisposeAsync()
    {
        if (_server is not null) await _server.DisposeAsync();
    }

    [Fact]
    [SagaScenario(35)]
    public async Task A_commit_that_no_standby_has_is_unknown_and_is_seen_by_nobody_before_one_has_it()
    {
        await using var database = await OpenAsync(_server.ConnectionString, TimeSpan.FromSeconds(1));
        await StandbyAsync("the_other_zone");
        await Assert.ThrowsAnyAsync<Exception>(() => database.CommitAsync([Insert("a")]));
        Assert.Equal("1", await WaitingAsync());
        Assert.Null((await database.ReadAsync([Key("a")], Cancel))[0].Record);

        // Here the standby answers; nothing else would have let the write through.
        await StandbyAsync("");
        await Eventually.HoldsAsync(async () => (await database.ReadAsync([Key("a")], Cancel))[0].Record is not null);
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert("b")]));
    }

    [Fact]
    public async Task While_no_standby_answers_one_commit_waits_at_the_server_and_no_more_are_sent()
    {
        var database = await OpenAsync(_server.ConnectionString, TimeSpan.FromSeconds(1));
        await using var store = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System);
        await StandbyAsync("the_other_zone");
        await Assert.ThrowsAsync<CommitUnknownException>(() => store.CommitAsync(Insert("a")));
        for (var i = 0; i < 5; i++)
        {
            var refused = await Assert.ThrowsAsync<StoreOverloadedException>(() => store.CommitAsync(Insert("b")));
            Assert.Contains("synchronous standby", refused.Message, StringComparison.Ordinal);
        }

        Assert.Equal("1", await WaitingAsync());
        await StandbyAsync("");
        await Eventually.HoldsAsync(async () => await WaitingAsync() == "0");
        Assert.Equal(WriteResult.Committed, await store.CommitAsync(Insert("b")));
    }

    [Fact]
    public async Task A_commit_whose_wait_for_a_standby_an_administrator_cancels_is_unknown()
    {
        await using var database = await OpenAsync(_server.ConnectionString, TimeSpan.FromMinutes(1));
        await StandbyAsync("the_other_zone");
        var commit = database.CommitAsync([Insert("a")]);
        await Eventually.HoldsAsync(async () => await WaitingAsync() == "1");
        await _server.ExecuteAsync("select pg_cancel_backend(pid) from pg_stat_activity where wait_event = 'SyncRep'", Cancel);
        var unknown = await Assert.ThrowsAnyAsync<Exception>(() => commit);
        Assert.Contains("synchronous standby", unknown.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_that_acknowledges_before_its_synchronous_standby_is_refused()
    {
        var local = _server.ConnectionString + ";Options=-c synchronous_commit=local";
        await StandbyAsync("the_other_zone");
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenAsync(local));
        Assert.Contains("has synchronous_commit local", refused.Message, StringComparison.Ordinal);
        await StandbyAsync("");
        await (await OpenAsync(local)).DisposeAsync();
    }

    [Fact]
    public async Task Of_several_hosts_the_primary_is_used_wherever_it_is_in_the_list()
    {
        await using var replica = await StartServerAsync();
        await replica.BecomeReplicaAsync(Cancel);
        await using var database = await OpenAsync($"Host=127.0.0.1:{replica.Port},127.0.0.1:{_server.Port};Username=postgres;Database=postgres");
        Assert.Equal([WriteResult.Committed], await database.CommitAsync([Insert("a")]));
        await database.PingAsync(Cancel);
    }

    [Fact]
    public async Task A_server_that_has_become_a_replica_does_not_pass_for_a_store()
    {
        await using var database = await OpenAsync(_server.ConnectionString);
        await database.PingAsync(Cancel);
        // A server that is told to stop waits for its clients.
        await _server.ExecuteAsync("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'actors%'", Cancel);
        await _server.BecomeReplicaAsync(Cancel);
        await Eventually.HoldsAsync(async () =>
        {
            // The connections of before the restart are found broken first.
            var fault = await Assert.ThrowsAnyAsync<Exception>(() => database.PingAsync(Cancel));
            return fault.Message.Contains("is a replica", StringComparison.Ordinal);
        });
    }

    private static async Task<PostgresServer> StartServerAsync()
    {
        var server = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(server is null, ServerBinaries.PostgresMissing);
        return server;
    }

    private static async Task<PostgresDatabase> OpenAsync(string connectionString, TimeSpan? commandTimeout = null)
    {
        var database = new PostgresDatabase(
            new PostgresStorageOptions { ConnectionString = connectionString, CommandTimeout = commandTimeout ?? TimeSpan.FromSeconds(10) });
        try
        {
            await database.MigrateAsync(SlotRange.All, Cancel);
            await database.CommitAsync([Insert($"first-{Guid.NewGuid()}")]);
            return database;
        }
        catch
        {
            await database.DisposeAsync();
            throw;
        }
    }

    private async Task StandbyAsync(string name)
    {
        await _server.ExecuteAsync($"alter system set synchronous_standby_names = '{name}'", Cancel);
        await _server.ExecuteAsync("select pg_reload_conf()", Cancel);
        await Eventually.HoldsAsync(async () => await _server.ScalarAsync("postgres", "show synchronous_standby_names", Cancel) == name);
    }

    private Task<string> WaitingAsync() => _server.ScalarAsync("postgres", "select count(*) from pg_stat_activity where wait_event = 'SyncRep'", Cancel);

    private static RecordKey Key(string key) => RecordKey.Create("entity/thing", key);

    private static RecordWrite Insert(string key) => new() { Key = Key(key), Action = WriteAction.Insert, ExpectedVersion = 0, State = "{}" };
}
