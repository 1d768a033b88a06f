using Actors.Storage;
using Actors.Storage.Postgres;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>Each of the three safeguards of a move, in the race that needs it.</summary>
[SecondTier]
public sealed class SafeguardTests(SharedPostgres postgres)
{
    private const string CountWaiting =
        "select count(*) from pg_stat_activity where datname = current_database() and wait_event_type = 'Lock'";

    [Fact]
    public async Task A_commit_that_has_passed_its_guard_is_not_left_behind()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepToAsync(MoveStage.Paused);

        // The commit waits for this row, behind the gate and the guard.
        var slow = await store.StartSiloAsync(lockTimeout: TimeSpan.FromSeconds(10));
        await using var holder = new NpgsqlConnection(store.Addresses[0] + ";Pooling=false");
        await holder.OpenAsync(Cancel);
        await using var hold = await holder.BeginTransactionAsync(Cancel);
        await using var locking = new NpgsqlCommand("select from actors.record for share", holder);
        await locking.ExecuteNonQueryAsync(Cancel);
        var commit = slow.WriteAsync(key, "late");
        await Eventually.HoldsAsync(async () => await store.SqlAsync(0, CountWaiting) == "1");

        var refusal = await Record.ExceptionAsync(() => store.StepUntilAsync((view, _) => view[store.Ids[1]].Layout.Held.Count > 0));
        await hold.RollbackAsync(Cancel);
        var version = await commit;
        await store.FinishAsync();

        Assert.Equal(version, (await store.Silo.Store.ReadAsync(Key(key), Cancel)).Record!.Version);
        Assert.Contains("is busy", refusal?.Message, StringComparison.Ordinal);

        // The other silo has not heard of the move, and first asks the former owner.
        Assert.Equal(await store.Silo.WriteAsync(key), (await slow.Store.ReadVersionAsync(Key(key), Cancel)).Version);
    }

    [Fact]
    public async Task A_mover_that_was_frozen_changes_nothing_in_the_new_owner()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        await store.PlanAsync(PlanAction.Add, 1);
        var copy = await store.StepUntilAsync((_, step) => step is MoveStep.Copy);
        await store.StepAsync();
        await store.Growth.CancelAsync(Cancel);
        var removal = await store.StepUntilAsync((_, step) => step is MoveStep.Delete);
        await store.FinishAsync();
        await store.RunAsync(PlanAction.Add, 1);
        var version = await store.Silo.WriteAsync(key);

        foreach (var (view, step) in new[] { copy, removal })
        {
            await Assert.ThrowsAsync<LayoutChangedException>(() => store.Growth.Mover.RunAsync(view, step, Cancel));
        }

        Assert.Equal(version, (await store.Silo.Store.ReadAsync(Key(key), Cancel)).Record?.Version);
    }

    [Fact]
    public async Task A_mover_writes_nothing_if_the_layout_has_changed_since_its_read()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.Silo.WriteAsync(GrowingStore.MovedFirst().First());
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((_, step) => step is MoveStep.Copy);
        await store.StepAsync();
        await store.Growth.CancelAsync(Cancel);
        var (view, removal) = await store.StepUntilAsync((_, step) => step is MoveStep.Delete);

        // Until this change is committed, the mover's read sees the old layout, and its write waits at the gate.
        const string raiseVersion = $"update actors.meta set value = value::bigint + 1 where key = '{MetaKeys.LayoutVersion}'";
        await using var changer = new NpgsqlConnection(store.Addresses[1] + ";Pooling=false");
        await changer.OpenAsync(Cancel);
        await using var change = await changer.BeginTransactionAsync(Cancel);
        await using var changing = new NpgsqlCommand($"{CommitGate.Close}; {raiseVersion}", changer);
        await changing.ExecuteNonQueryAsync(Cancel);
        var late = store.Growth.Mover.RunAsync(view, removal, Cancel);
        await Eventually.HoldsAsync(async () => await store.SqlAsync(1, CountWaiting) == "1");
        await change.CommitAsync(Cancel);

        await Assert.ThrowsAsync<LayoutChangedException>(() => late);
        Assert.Equal("1", await store.SqlAsync(1, "select count(*) from actors.record"));
    }

    [Fact]
    public async Task The_events_of_a_key_keep_their_order_there_and_back()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var (key, start) = (GrowingStore.MovedFirst().First(), await store.Silo.Store.FeedEndAsync(Cancel));
        await WriteAsync();
        await store.RunAsync(PlanAction.Add, 1);
        await WriteAsync();
        await store.RunAsync(PlanAction.Drain, 1);
        await WriteAsync();

        foreach (var (cursor, limit) in new[] { (start, 1), (start, 100), (FeedCursor.Start, 2) })
        {
            List<long> versions = [];
            var next = cursor;
            await Eventually.HoldsAsync(async () =>
            {
                var read = await store.Silo.Store.ReadFeedAsync(next, new FeedFilter(), limit, Cancel);
                versions.AddRange(read.Events.Select(item => item.Event.Version));
                next = read.Next;
                return versions.Count >= 9;
            });
            Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9], versions);
        }

        async Task WriteAsync()
        {
            for (var n = 0; n < 3; n++) await store.Silo.WriteAsync(key, "written");
        }
    }
}
