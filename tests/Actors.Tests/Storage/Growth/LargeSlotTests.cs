using Actors.Cli.Store;
using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Storage.Postgres.Backups;
using Actors.Tests.Backups;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Storage;

/// <summary>The pause of a large slot depends on what has changed. Whatever disturbs its log, the rows arrive as they are.</summary>
[SecondTier]
public sealed class LargeSlotTests(SharedPostgres postgres)
{
    [Theory]
    [InlineData(LargeSlot.Rows, 20)]
    [InlineData(20, LargeSlot.Rows)]
    public async Task The_pause_reads_only_the_rows_that_have_changed_since_the_copy(int records, int receipts)
    {
        string[] addresses;
        string expected;
        await using (var store = await GrowingStore.CreateAsync(postgres))
        {
            await LargeSlot.PrepareAsync(store, records, receipts);
            await store.SqlAsync(0, LargeSlot.AddReceipts(300, lifetime: "-1 hour"));
            await LargeSlot.CopyAsync(store);

            // What a long copy leaves, and what retention does meanwhile.
            await store.SqlAsync(0, LargeSlot.AddReceipts(2500));
            await LargeSlot.CopyAsync(store);
            await store.Silo.Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
            await EndCopyAsync(store);

            await ChangeRowsAsync(store);

            // As autovacuum does. Without statistics, each view counts up to 10,000 records.
            foreach (var address in store.Addresses) await OpenStore.SqlAsync(address, "analyze actors.record");
            (addresses, expected) = (store.Addresses, await store.SqlAsync(0, LargeSlot.Digest));
        }

        var before = await LargeSlot.CountReadRowsAsync(addresses);
        await using (var store = await GrowingStore.OpenAsync(addresses))
        {
            await store.StepUntilAsync((view, _) => view[store.Ids[1]].Layout.Held.Contains(512));
        }

        Assert.InRange(await LargeSlot.CountReadRowsAsync(addresses) - before, 1, 100);
        Assert.Equal(expected, await OpenStore.SqlAsync(addresses[1], LargeSlot.Digest));
    }

    [Theory]
    [InlineData("a mover of 0.3.0 writes an outdated row", 1, "update actors.record set version = 0")]
    [InlineData("a mover of 0.3.0 deletes a row", 1, "delete from actors.receipt where id = (select id from actors.receipt limit 1)")]
    [InlineData("a crash empties the log", 0, "truncate actors.move_log, actors.move_watch")]
    [InlineData("a late mover drops the log", 0, "drop function actors.log_move cascade; drop table actors.move_log, actors.move_watch")]
    [InlineData("the source is recovered", 0, "truncate actors.move_log; insert into actors.meta values ('epoch', '0')")]
    [InlineData(
        "the target is recovered",
        1,
        "set session_replication_role = replica; delete from actors.record; insert into actors.meta values ('epoch', '0')")]
    public async Task All_rows_are_compared_if(string cause, int database, string sql)
    {
        TestContext.Current.TestOutputHelper?.WriteLine(cause);
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await ChangeRowsAsync(store);

        await store.SqlAsync(database, sql);

        await EndCopyAsync(store);
        await LargeSlot.AssertArrivesAsync(store);
    }

    [Fact]
    public async Task A_write_after_another_change_of_the_layout_is_not_missed()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await EndCopyAsync(store);

        var view = await store.ViewAsync();
        await store.Growth.Mover.ChangeAsync(view, new MoveStep.Change(view.Home, view.Home.Layout));
        await ChangeRowsAsync(store);

        await LargeSlot.AssertArrivesAsync(store);
    }

    [Fact]
    public async Task A_mover_that_was_frozen_after_its_read_does_not_overwrite_a_later_row()
    {
        const string freeze =
            """
            create table thaw (at timestamptz);
            create function wait_for_thaw() returns trigger language plpgsql as $$ begin
                while current_setting('test.frozen', true) = 'on' and not exists (select from public.thaw) loop
                    perform pg_sleep(0.01);
                end loop;
                return null;
            end $$;
            create trigger wait_for_thaw before update on actors.move_watch execute function wait_for_thaw()
            """;
        const string sleepers = "select count(*) from pg_stat_activity where datname = current_database() and wait_event = 'PgSleep'";
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await store.SqlAsync(1, freeze);
        await using var frozen = await OpenStore.OnPostgresAsync(store.Addresses[0], $"{store.Addresses[1]};Options=-c test.frozen=on");
        await store.Silo.WriteAsync(LargeSlot.Key(1));
        var late = LargeSlot.CopyAsync(store, frozen);
        await Eventually.HoldsAsync(async () => await store.SqlAsync(1, sleepers) == "1");

        await store.Silo.WriteAsync(LargeSlot.Key(1));
        await LargeSlot.CopyAsync(store);
        await store.SqlAsync(1, "insert into thaw values (now())");

        await Assert.ThrowsAsync<LayoutChangedException>(() => late);
        await LargeSlot.AssertArrivesAsync(store);
    }

    [Fact]
    public async Task Two_movers_move_it_under_writers_and_leave_nothing_behind()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        OpenStore[] silos = [store.Silo, await store.StartSiloAsync()];
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        Task[] movers = [.. silos.Select(silo => silo.Store.Growth.RunAsync(isMover: () => true, stopping.Token))];
        var writers = Task.WhenAll(Enumerable.Range(1, 4).Select(WriteAsync));

        await Eventually.HoldsAsync(async () => (await store.ViewAsync()).IsAtRest, timeout: TimeSpan.FromMinutes(2));
        await stopping.CancelAsync();
        await Task.WhenAll(movers);

        var receipts = LargeSlot.Rows + (await writers).Sum();
        Assert.Equal($"{receipts}", await store.SqlAsync(1, "select count(*) from actors.receipt"));
        Assert.Equal("0", await store.SqlAsync(0, "select count(*) from actors.receipt"));
        Assert.Equal(("0", "0"), (await store.SqlAsync(0, LargeSlot.Leftovers), await store.SqlAsync(1, LargeSlot.Leftovers)));

        // Each key has one writer, who knows its version.
        async Task<int> WriteAsync(int key)
        {
            var writes = 0;
            for (; !stopping.IsCancellationRequested; writes++)
            {
                Assert.Equal(writes + 1, (await silos[key % 2].DecideAsync(LargeSlot.Key(key))).ExpectedVersion);
                Assert.Equal(WriteResult.Committed, await LargeSlot.WriteAsync(silos[key % 2], key));
                await Task.Delay(10, Cancel);
            }

            return writes;
        }
    }

    [Fact]
    public async Task A_backup_has_no_log_and_its_plan_continues()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await EndCopyAsync(store);
        await ChangeRowsAsync(store);
        using var folder = new TempFolder();
        string[] targets = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        BackupCommand.Run(StoreLocation.Find(null, [.. store.Addresses]), folder.Path, TestLocation.Silent);
        var location = StoreLocation.Find(null, [.. targets]);
        await RestoreCommand.RunAsync(Backup.Open(folder.Path), location, new Recovery(TimeSpan.Zero), TestLocation.Silent);

        using var backup = new PostgresBackup([.. store.Addresses.Select(one => new PostgresStorageOptions { ConnectionString = one })]);
        Assert.Empty(backup.FindOthers(0));
        await using var restored = await GrowingStore.OpenAsync(targets);
        Assert.Equal("0", await restored.SqlAsync(0, LargeSlot.Leftovers));
        await LargeSlot.AssertArrivesAsync(restored);
    }

    [Fact]
    public async Task Any_silo_drops_the_log_that_a_mover_of_an_earlier_release_has_left()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await store.Growth.CancelAsync(Cancel);
        var (view, _) = await store.StepUntilAsync((_, step) => step is MoveStep.DropIndexes);
        foreach (var member in view.Members)
        {
            var ended = view.Roster with { Version = view.Roster.Version + 1, Plan = null };
            await store.Growth.Mover.ChangeAsync(view, LayoutChanges.SetRoster(member, ended));
        }

        await store.SqlAsync(0, "drop index actors.record_moves, actors.receipt_moves");
        await ChangeRowsAsync(store);
        Assert.Equal("0", await store.SqlAsync(0, "select count(*) from actors.move_log"));

        // As a backup does. A request for the tables would make all writers wait behind it.
        await using var reader = new NpgsqlConnection(store.Addresses[0] + PostgresServer.Patient);
        await reader.OpenAsync(Cancel);
        await using var reading = new NpgsqlCommand("begin; select from actors.record", reader);
        await reading.ExecuteNonQueryAsync(Cancel);
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var worker = store.Growth.RunAsync(isMover: () => false, stopping.Token);
        const string looks = "select count(*) from pg_stat_activity where datname = current_database() and query like 'select array (%'";
        await Eventually.HoldsAsync(async () => await store.SqlAsync(0, looks) == "1");
        await ChangeRowsAsync(store, firstKey: 5);
        await reader.CloseAsync();

        await Eventually.HoldsAsync(async () => await store.SqlAsync(0, LargeSlot.Leftovers) == "0");
        await Eventually.HoldsAsync(async () => await store.SqlAsync(1, LargeSlot.Leftovers) == "0");
        await stopping.CancelAsync();
        await worker;
    }

    [Fact]
    public async Task A_plan_ends_with_an_empty_log_if_the_transactions_of_users_leave_no_gap()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await ChangeRowsAsync(store);
        await store.Growth.CancelAsync(Cancel);
        await store.StepUntilAsync((_, step) => step is MoveStep.DropIndexes);

        // These wait only for the transactions that are open, so one transaction can stand for a chain of them.
        await store.SqlAsync(0, "drop index actors.record_moves, actors.receipt_moves");
        await using var user = new NpgsqlConnection(store.Addresses[0] + PostgresServer.Patient);
        await user.OpenAsync(Cancel);
        await using var reading = new NpgsqlCommand("begin; select from actors.record", user);
        await reading.ExecuteNonQueryAsync(Cancel);

        await store.FinishAsync().WaitAsync(TimeSpan.FromMinutes(1), Cancel);

        Assert.NotNull(await store.Growth.FindRestAsync(Cancel));
        Assert.Equal("0", await store.SqlAsync(0, "select count(*) from actors.move_log"));
    }

    /// <summary>Makes the change that follows the copy, without another pass.</summary>
    private static async Task EndCopyAsync(GrowingStore store)
    {
        var (view, step) = await store.StepUntilAsync((_, step) => step is MoveStep.Copy);
        await store.Growth.Mover.ChangeAsync(view, ((MoveStep.Copy)step).Then);
    }

    /// <summary>Updates a record in both ways, deletes one, creates one again, and inserts one.</summary>
    private static async Task ChangeRowsAsync(GrowingStore store, int firstKey = 1)
    {
        await store.Silo.WriteAsync(LargeSlot.Key(firstKey));
        foreach (var (key, deletes) in new[] { (firstKey + 1, false), (firstKey + 2, true), (firstKey + 3, true), (firstKey + 3, false) })
        {
            Assert.Equal(WriteResult.Committed, await LargeSlot.WriteAsync(store.Silo, key, deletes));
        }

        await store.Silo.WriteAsync(LargeSlot.Key(-firstKey));
    }
}
