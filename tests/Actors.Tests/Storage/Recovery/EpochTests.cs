using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Sqlite;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>The epoch, the gate and the hold, on one server.</summary>
public sealed class EpochTests(SharedPostgres postgres)
{
    [Fact]
    [SecondTier]
    public async Task One_dump_restored_twice_beneath_a_running_silo_repeats_no_version_and_no_position()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await silo.WriteAsync("a", "kept");
        var dump = await ServerCopies.DumpAsync(address);
        var kept = await silo.Store.FeedEndAsync(Cancel);
        var issued = await silo.WriteAsync("a", "lost");
        for (var restore = 0; restore < 2; restore++)
        {
            var lost = await silo.Store.FeedEndAsync(Cancel);
            await ServerCopies.LoadAsync(dump, address);
            var version = await silo.WriteAsync("a", "new");
            Assert.True(version > issued, $"{version} follows {issued}");
            Assert.True(silo.HoldLeft("a") > TimeSpan.Zero);
            Assert.Equal(["new"], await silo.EventsAfterAsync(kept));
            Assert.True((await silo.ReadFeedAsync(lost)).Gone);
            Assert.True((await silo.Store.FeedEndAsync(Cancel)).Positions.Values.Single() > lost.Positions.Values.Single());
            issued = version;
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_write_that_was_decided_before_a_recovery_conflicts_also_in_a_silo_that_has_not_heard_of_it()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await using var other = await OnPostgresAsync(address);
        await silo.WriteAsync("a");
        var decided = await silo.DecideAsync("a");

        var epoch = await other.Store.RecoverAsync(hold: null, above: null, Cancel);
        Assert.Equal(WriteResult.Conflict, await silo.Store.CommitAsync(decided));
        Assert.Equal(epoch + 1, await silo.WriteAsync("a"));
    }

    [Fact]
    [SecondTier]
    public async Task A_read_of_one_statement_notices_a_recovery_by_another_silo()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await using var other = await OnPostgresAsync(address);
        Func<Task>[] reads = [() => silo.Store.ReadVersionAsync(Key("a"), Cancel), () => silo.Store.ReadAsync(Key("a"), Cancel)];

        foreach (var read in reads)
        {
            var epoch = await other.Store.RecoverAsync(hold: null, above: null, Cancel);
            await read();
            Assert.Equal(epoch, silo.EpochOf("a"));
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_commit_that_waits_at_the_gate_sees_the_epoch_that_was_raised_behind_it()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await silo.WriteAsync("a");
        var decided = await silo.DecideAsync("a");
        await using var recovery = new NpgsqlConnection(address + ";Pooling=false");
        await recovery.OpenAsync(Cancel);
        await Sql.ScalarAsync(recovery, $"begin; {CommitGate.Close}; insert into actors.meta values ('epoch', '1000')", Cancel);

        var commit = silo.Store.CommitAsync(decided);
        await Eventually.HoldsAsync(async () => await WaitingAtGateAsync(address) == "1");
        await Sql.ScalarAsync(recovery, "commit", Cancel);
        Assert.Equal(WriteResult.Conflict, await commit.WaitAsync(Eventually.DefaultTimeout, Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task Gate_and_guard_in_one_statement_notice_a_recovery_that_their_snapshot_does_not_show()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        var token = await SqlAsync(address, $"select {StoredFacts.TokenSql}");
        await using var commit = new NpgsqlConnection(address + ";Pooling=false");
        await commit.OpenAsync(Cancel);
        Assert.Equal(true, await EnterAsync());

        // The snapshot stays, as in a statement that was delayed between its snapshot and the gate.
        await Sql.ScalarAsync(commit, "begin isolation level repeatable read; select 1", Cancel);
        await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        Assert.Equal(token, await Sql.ScalarAsync(commit, $"select {StoredFacts.TokenSql}", Cancel));
        Assert.Equal(false, await EnterAsync());

        await Sql.ScalarAsync(commit, "rollback", Cancel);
        token = await SqlAsync(address, $"select {StoredFacts.TokenSql}");
        Assert.Equal(true, await EnterAsync());

        Task<object?> EnterAsync() => Sql.ScalarAsync(commit, $"select {CommitGate.TryEnter("$1")}", Cancel, Sql.Text(token));
    }

    [Fact]
    [SecondTier]
    public async Task Plain_updates_are_committed_after_a_recovery_that_was_rolled_back()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await silo.WriteAsync("a");
        await SqlAsync(address, "begin; update actors.meta set value = value where key = 'stamp'; rollback");
        Assert.Equal(2, await silo.WriteAsync("a"));
    }

    [Fact]
    [SecondTier]
    public async Task A_recovery_waits_for_a_commit_that_has_passed_the_gate()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await using var commit = new NpgsqlConnection(address + ";Pooling=false");
        await commit.OpenAsync(Cancel);
        await Sql.ScalarAsync(commit, $"begin; select pg_advisory_xact_lock_shared({CommitGate.Key})", Cancel);

        var recovery = silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        await Eventually.HoldsAsync(async () => await WaitingAtGateAsync(address) == "1");
        Assert.Equal("", await SqlAsync(address, "select value from actors.meta where key = 'epoch'"));
        await Sql.ScalarAsync(commit, "commit", Cancel);
        Assert.True(await recovery.WaitAsync(Eventually.DefaultTimeout, Cancel) > 0);
    }

    [Fact]
    [SecondTier]
    public async Task A_reader_gets_every_event_in_order_while_recoveries_race_the_writers()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        await using var other = await OnPostgresAsync(address);
        var writers = Task.WhenAll(Enumerable.Range(0, 4).Select(async writer =>
        {
            for (var n = 0; n < 25; n++) await (writer % 2 == 0 ? silo : other).WriteSoonAsync($"w{writer}", $"{n}");
        }));
        var read = new List<StoredEvent>();
        var cursor = FeedCursor.Start;
        for (var recoveries = 0; recoveries < 8; recoveries++)
        {
            await other.Store.RecoverAsync(TimeSpan.Zero, above: null, Cancel);
            await ReadOnAsync();
        }

        await writers;
        await ReadOnAsync();
        var expected = Enumerable.Range(0, 25).Select(n => $"{n}").ToArray();
        Assert.Equal(100, read.Count);
        Assert.All(read.GroupBy(item => item.Key), events => Assert.Equal(expected, events.Select(item => item.Type)));

        async Task ReadOnAsync()
        {
            var page = await silo.ReadFeedAsync(cursor);
            read.AddRange(page.Events.Select(item => item.Event));
            cursor = page.Next;
        }
    }

    [Fact]
    [SecondTier]
    public async Task The_hold_counts_from_when_all_databases_have_the_epoch_and_ends_for_later_starts()
    {
        string[] addresses = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        await (await OnPostgresAsync(addresses)).DisposeAsync();
        await SqlAsync(addresses[0], "insert into actors.meta values ('restored', '')");
        await using var away = new TcpProxy(LoopbackPorts.Next());
        var time = new FakeTimeProvider();
        await using var silo = await OnPostgresAsync(time, addresses[0], Through(addresses[1], away.Port));
        await silo.Store.FirstMember.ResumeAsync(silo.EpochOf(KeyIn(0)), Cancel);

        // Sessions in the second database may still be renewed, by other silos.
        time.Advance(TimeSpan.FromHours(1));
        Assert.True(silo.HoldLeft(KeyIn(0)) > TimeSpan.FromSeconds(63));
        away.LeadTo(new NpgsqlConnectionStringBuilder(addresses[1]).Port);
        await Eventually.HoldsAsync(() => silo.HoldLeft(KeyIn(0)) == TimeSpan.FromSeconds(63));
        Assert.Equal(silo.EpochOf(KeyIn(0)), silo.EpochOf(KeyIn(1)));

        time.Advance(TimeSpan.FromSeconds(62));
        Assert.Equal(TimeSpan.FromSeconds(1), silo.HoldLeft(KeyIn(1)));
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.Zero, silo.HoldLeft(KeyIn(1)));
        await Eventually.HoldsAsync(async () => await SqlAsync(addresses[1], "select count(*) from actors.meta where key = 'hold'") == "0");
        await using var later = await OnPostgresAsync(new FakeTimeProvider(), addresses);
        Assert.Equal((silo.EpochOf(KeyIn(0)), TimeSpan.Zero), (later.EpochOf(KeyIn(0)), later.HoldLeft(KeyIn(0))));
    }

    [Fact]
    [SecondTier]
    public async Task One_database_from_before_a_finished_recovery_starts_a_new_epoch_in_all()
    {
        string[] addresses = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        await (await OnPostgresAsync(addresses)).DisposeAsync();
        await SqlAsync(addresses[0], "insert into actors.meta values ('epoch', '1000')");

        await using var silo = await OnPostgresAsync(addresses);
        Assert.True(silo.EpochOf(KeyIn(1)) > 1000);
        Assert.Equal(silo.EpochOf(KeyIn(0)), silo.EpochOf(KeyIn(1)));
        Assert.True(silo.HoldLeft(KeyIn(0)) > TimeSpan.Zero);
    }

    [Fact]
    [SecondTier]
    public async Task Silos_that_meet_a_restore_at_once_agree_on_one_epoch()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await (await OnPostgresAsync(address)).DisposeAsync();
        await ServerCopies.LoadAsync(await ServerCopies.DumpAsync(address), address);
        var epochs = await Task.WhenAll(Enumerable.Range(0, 5).Select(async _ =>
        {
            await using var silo = await OnPostgresAsync(address);
            return silo.EpochOf("a");
        }));
        Assert.True(Assert.Single(epochs.Distinct()) > 0);
    }

    [Fact]
    [SecondTier]
    public async Task A_clock_behind_the_epoch_recovers_only_above_a_number_of_the_operator()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        var future = Epochs.At(DateTimeOffset.UtcNow.AddYears(1));
        await (await OnPostgresAsync(address)).DisposeAsync();
        await SqlAsync(address, $"insert into actors.meta values ('epoch', '{future}'), ('restored', '')");
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => OnPostgresAsync(address));
        Assert.Contains("actors store restored --above N", refused.Message, StringComparison.Ordinal);

        var database = new PostgresDatabase(new PostgresStorageOptions { ConnectionString = address });
        await using (var command = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System))
        {
            await Assert.ThrowsAsync<ActorsSetupException>(() => command.RecoverAsync(hold: null, future, Cancel));
            await Assert.ThrowsAsync<ActorsSetupException>(() => command.RecoverAsync(hold: null, long.MaxValue, Cancel));
            Assert.Equal(future + 5, await command.RecoverAsync(hold: null, future + 5, Cancel));
        }

        await using var silo = await OnPostgresAsync(address);
        Assert.Equal(future + 6, await silo.WriteAsync("a"));
    }

    [Fact]
    [SecondTier]
    public async Task After_a_recovery_the_fence_refuses_earlier_leases()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await using var silo = await OnPostgresAsync(address);
        var held = await silo.DecideAsync("a") with { Key = RecordKey.Create("lock", "a"), State = """{"holders":[{"token":1}]}""" };
        await silo.Store.CommitAsync(held);
        await SqlAsync(address, "select actors.check_fence('a', 1)");

        await silo.Store.RecoverAsync(hold: null, above: null, Cancel);
        var stale = await Assert.ThrowsAsync<PostgresException>(() => SqlAsync(address, "select actors.check_fence('a', 1)"));
        Assert.Equal(FenceFunction.StaleToken, stale.SqlState);
    }

    [Fact]
    [SecondTier]
    public async Task A_user_who_may_only_change_rows_and_not_ask_for_the_timeline_still_recovers()
    {
        var address = await postgres.CreateDatabaseAsync(Cancel);
        await (await OnPostgresAsync(address)).DisposeAsync();
        await ServerCopies.LoadAsync(await ServerCopies.DumpAsync(address), address);
        var role = $"user_{new NpgsqlConnectionStringBuilder(address).Database}";
        await SqlAsync(
            address,
            $"""
            create role {role} login; grant usage on schema actors to {role};
            grant select, insert, update, delete on all tables in schema actors to {role};
            revoke execute on function pg_walfile_name, pg_control_system from public
            """);

        await using var silo = await OnPostgresAsync(new NpgsqlConnectionStringBuilder(address) { Username = role }.ToString());
        Assert.True(await silo.WriteAsync("a", "event") > Epochs.At(DateTimeOffset.UtcNow.AddHours(-1)));
    }

    [Fact]
    public async Task A_marked_SQLite_file_is_recovered_once_and_not_by_a_clock_that_is_behind()
    {
        var folder = Directory.CreateTempSubdirectory("actors-epochs-");
        var path = Path.Combine(folder.FullName, "actors.db");
        var now = new DateTimeOffset(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);
        await using (var node = await OpenAsync(now)) await node.WriteAsync("a", "event");
        using (var file = new SqliteSession(path)) SqliteSchema.SetMeta(file, MetaKeys.Restored, "");

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => OpenAsync(now.AddHours(-1)));
        Assert.Contains("Correct the clock", refused.Message, StringComparison.Ordinal);
        await using (var node = await OpenAsync(now)) Assert.Equal(Epochs.At(now) + 1, await node.WriteAsync("a"));
        await using (var node = await OpenAsync(now.AddDays(1)))
        {
            Assert.Equal(Epochs.At(now) + 2, await node.WriteAsync("a"));
            Assert.True(await new StorePause(node.Store).ResumeAsync(Cancel));
            Assert.Equal(TimeSpan.FromSeconds(63), node.HoldLeft("a"));
        }

        folder.Delete(recursive: true);

        Task<OpenStore> OpenAsync(DateTimeOffset at)
            => OfAsync(new FakeTimeProvider(at), new SqliteDatabase(new SqliteStorageOptions { Path = path }, new FakeTimeProvider(at)));
    }

    private static Task<string> WaitingAtGateAsync(string address)
        => SqlAsync(address, "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'advisory'");
}
