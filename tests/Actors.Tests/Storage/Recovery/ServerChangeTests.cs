using Actors.Hosting;
using Actors.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>The address of a silo leads to another server than before. The servers are this test's own.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(ServerChangeTests))]
public sealed class ServerChangeTests : IAsyncLifetime
{
    private const string RowWriters = "select string_agg(xmin::text, ',' order by position) from actors.event where type like 'old%'";

    private PostgresServer _first = null!;
    private TcpProxy _name = null!;

    private string Address => Through(_first.ConnectionString, _name.Port);

    public async ValueTask InitializeAsync()
    {
        _first = await ServerCopies.StartAsync();
        _name = new TcpProxy(_first.Port);
    }

    public async ValueTask DisposeAsync()
    {
        if (_name is not null) await _name.DisposeAsync();
        if (_first is not null) await _first.DisposeAsync();
    }

    [Fact]
    public async Task Events_and_cursors_go_on_after_a_dump_on_a_younger_server_also_if_all_were_purged_or_it_has_no_stamp()
    {
        await ServerCopies.AgeAsync(Address);
        await using var second = await ServerCopies.StartAsync();
        foreach (var (isPurged, isStamped) in new[] { (false, true), (true, true), (false, false), (true, false) })
        {
            var name = $"purged{isPurged}_stamped{isStamped}".ToUpperInvariant();
            var (source, target) = (await _first.CreateDatabaseAsync(name, Cancel), await second.CreateDatabaseAsync(name, Cancel));
            FeedCursor cursor;
            await using (var before = await OnPostgresAsync(source))
            {
                await before.WriteAsync("a", "old1");
                if (isPurged) await before.Store.PurgeAsync(TimeSpan.Zero, Cancel);
                cursor = await before.Store.FeedEndAsync(Cancel);
                if (!isPurged) await before.WriteAsync("a", "old2");
            }

            if (!isStamped) await SqlAsync(source, "delete from actors.meta where key in ('stamp', 'members')");
            await ServerCopies.LoadAsync(await ServerCopies.DumpAsync(source), target);
            var writers = await SqlAsync(target, RowWriters);

            await using var silo = await OnPostgresAsync(target);
            await silo.WriteAsync("a", "new");
            Assert.Equal(isPurged ? ["new"] : ["old2", "new"], await silo.EventsAfterAsync(cursor));
            Assert.Equal(writers, await SqlAsync(target, RowWriters));
            Assert.Equal(isStamped, silo.EpochOf("a") > 0);
            Assert.Equal(isStamped, silo.HoldLeft("a") == StoreRecovery.Endless);
        }
    }

    [Fact]
    public async Task Events_go_on_in_a_running_silo_after_a_move_by_logical_replication()
    {
        await _first.ExecuteAsync("alter system set wal_level = logical", Cancel);
        await _first.StopAsync(Cancel);
        await _first.StartAsync(Cancel);
        await ServerCopies.AgeAsync(Address);
        await using var silo = await OnPostgresAsync(Address);
        await silo.WriteAsync("a", "old1");
        var cursor = await silo.Store.FeedEndAsync(Cancel);
        await using var second = await ServerCopies.StartAsync();
        await ServerCopies.LoadAsync(await ServerCopies.DumpAsync(Address), second.ConnectionString);
        await second.ExecuteAsync("truncate actors.meta, actors.record, actors.event, actors.slot_floor", Cancel);
        await second.ExecuteAsync("alter table actors.event alter position restart", Cancel);
        await _first.ExecuteAsync("create publication everything for all tables", Cancel);
        var source = ServerCopies.Url(_first, "postgres");
        await second.ExecuteAsync($"create subscription moving connection '{source}' publication everything", Cancel);
        await silo.WriteAsync("a", "old2");
        const string isCopied =
            "select bool_and(srsubstate in ('s', 'r')) and (select count(*) = 2 from actors.event) from pg_subscription_rel";
        await Eventually.HoldsAsync(async () => await second.ScalarAsync("postgres", isCopied, Cancel) == "True");

        SwitchTo(second);
        await silo.WriteSoonAsync("a", "new");
        Assert.Equal(["old2", "new"], await silo.EventsAfterAsync(cursor));
    }

    [Fact]
    public async Task A_restart_after_a_crash_changes_no_number_and_holds_nothing()
    {
        await using var silo = await OnPostgresAsync(Address);
        await silo.WriteAsync("a");
        _first.Kill();
        await _first.StartAsync(Cancel);

        Assert.Equal(2, await silo.WriteSoonAsync("a"));
        await using var later = await OnPostgresAsync(Address);
        Assert.Equal((0, TimeSpan.Zero), (later.EpochOf("a"), later.HoldLeft("a")));
    }

    [Fact]
    public async Task A_base_backup_that_was_simply_started_is_noticed_by_the_silo_whose_commit_it_lacks()
    {
        await using var silo = await OnPostgresAsync(Address);
        await silo.WriteAsync("a");
        await using var copy = await _first.CloneAsync(follows: false, Cancel);
        await silo.WriteAsync("a");

        SwitchTo(copy);
        Assert.True(await silo.WriteSoonAsync("a") > 2);
        Assert.Equal(StoreRecovery.Endless, silo.HoldLeft("a"));
    }

    [Theory]
    [InlineData(true, true, false)]
    [InlineData(false, true, true)]
    [InlineData(true, false, true)]
    public async Task A_failover_recovers_unless_a_running_silo_knew_it_to_be_synchronous(bool isSynchronous, bool runs, bool recovers)
    {
        await using var running = await OnPostgresAsync(Address);
        await using var standby = await _first.CloneAsync(follows: true, Cancel);
        await _first.ExecuteAsync($"alter system set synchronous_standby_names = '{(isSynchronous ? "*" : "")}'", Cancel);
        await _first.ExecuteAsync("select pg_reload_conf()", Cancel);
        var state = isSynchronous ? "sync" : "async";
        await Eventually.HoldsAsync(async () => await SqlAsync(Address, "select sync_state from pg_stat_replication") == state);
        await running.WriteAsync("a");
        await Eventually.HoldsAsync(async () => await SqlAsync(standby.ConnectionString, "select count(*) from actors.record") == "1");

        SwitchTo(standby);
        await standby.ExecuteAsync("select pg_promote()", Cancel);
        if (runs) await running.WriteSoonAsync("a");
        await using var starting = await OnPostgresAsync(Address);
        Assert.Equal(recovers, starting.EpochOf("a") > 0);
        Assert.Equal(recovers, starting.HoldLeft("a") > TimeSpan.Zero);
        Assert.NotEqual(StoreRecovery.Endless, starting.HoldLeft("a"));
    }

    [Fact]
    public async Task A_silo_that_wrote_nothing_does_not_take_the_promotion_of_an_old_copy_for_a_synchronous_failover()
    {
        await (await OnPostgresAsync(Address)).DisposeAsync();
        await using var old = await _first.CloneAsync(follows: false, Cancel);
        await old.BecomeReplicaAsync(Cancel);
        await using var standby = await _first.CloneAsync(follows: true, Cancel);
        await _first.ExecuteAsync("alter system set synchronous_standby_names = '*'", Cancel);
        await _first.ExecuteAsync("select pg_reload_conf()", Cancel);
        await Eventually.HoldsAsync(async () => await SqlAsync(Address, "select sync_state from pg_stat_replication") == "sync");
        await using (var gone = await OnPostgresAsync(Address)) await gone.WriteAsync("a");
        await using var idle = await OnPostgresAsync(Address);

        SwitchTo(old);
        await old.ExecuteAsync("select pg_promote()", Cancel);
        Assert.True(await idle.WriteSoonAsync("a") > 1);
    }

    [Fact]
    public async Task A_name_that_leads_to_a_standby_for_a_while_gives_no_stale_read_and_no_lasting_outage()
    {
        await using var silo = await OnPostgresAsync(Address);
        await silo.WriteAsync("a");
        await using var standby = await _first.CloneAsync(follows: true, Cancel);
        var decided = await silo.DecideAsync("a");

        _name.LeadTo(standby.Port);
        await _first.ExecuteAsync("select pg_terminate_backend(pid) from pg_stat_activity where application_name like 'actors%'", Cancel);
        await Eventually.HoldsAsync(async () =>
        {
            var commit = await Assert.ThrowsAnyAsync<Exception>(() => silo.Store.CommitAsync(decided));
            var read = await Assert.ThrowsAnyAsync<Exception>(() => silo.Store.ReadAsync(Key("a"), Cancel));
            return commit is StoreOverloadedException && read is ActorsSetupException;
        });

        _name.LeadTo(_first.Port);
        Assert.Equal(2, await silo.WriteSoonAsync("a"));
    }

    private void SwitchTo(PostgresServer to)
    {
        _name.LeadTo(to.Port);
        _first.Kill();
    }
}
