using Actors.Cli.Store;
using Actors.Hosting;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Support;
using Npgsql;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>A store goes on without a database that is lost, or that a restore has left behind.</summary>
[SecondTier]
public sealed class LossTests(SharedPostgres postgres) : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task After_its_drained_first_database_is_given_up_the_store_has_backups_events_and_an_end_of_its_hold()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var behind = await store.Silo.Store.FeedEndAsync(Cancel);
        await store.Silo.WriteAsync(KeyIn(0), "old");
        var current = await store.Silo.Store.FeedEndAsync(Cancel);
        await store.ReplaceFirstAsync(LockMoves.WithSlots);
        await store.LoseAsync(0);
        await store.Silo.WriteAsync(KeyIn(0), "new");
        await store.SqlAsync(1, "insert into actors.meta values ('restored', '')");

        // The address has an empty database by now, and the other one needs a recovery, whose hold waits for all members.
        await using var silo = await OnPostgresAsync(await postgres.CreateDatabaseAsync(Cancel), store.Addresses[1]);
        await store.SqlAsync(1, "update actors.meta set value = '0' where key = 'hold'");
        var refusal = await Assert.ThrowsAsync<GrowthRefusedException>(() => silo.Store.Growth.RemoveAsync(store.Ids[0], Cancel));
        var preview = await silo.Store.Growth.GiveUpAsync([store.Ids[0]], isConfirmed: false, Cancel);
        Assert.Contains($"actors store give-up {store.Ids[0]}", refusal.Message, StringComparison.Ordinal);
        Assert.Equal((false, "", 2), (preview.IsDone, preview.LockSlots, silo.Store.Map.MemberIds.Length));
        Assert.NotEqual(TimeSpan.Zero, silo.HoldLeft(KeyIn(0)));

        await silo.Store.Growth.GiveUpAsync([store.Ids[0]], isConfirmed: true, Cancel);

        Assert.True((await silo.Store.Growth.GiveUpAsync([store.Ids[0]], isConfirmed: true, Cancel)).IsDone);
        await Eventually.HoldsAsync(() => Task.FromResult(silo.HoldLeft(KeyIn(0)) == TimeSpan.Zero));
        Assert.NotNull(await silo.Store.Growth.FindRestAsync(Cancel));
        Assert.Equal(["new"], await silo.EventsAfterAsync(current));
        Assert.True((await silo.ReadFeedAsync(behind)).Gone);
        var subscribed = await silo.Store.ReadFeedAsync(behind, new FeedFilter { PassesLostEvents = true }, 10, Cancel);
        Assert.Equal("new", Assert.Single(subscribed.Events).Event.Type);
        await silo.Store.PurgeAsync(TimeSpan.Zero, Cancel);
        Assert.Empty(await silo.EventsAfterAsync(FeedCursor.Start));
        Assert.Single(BackUp(store.Addresses[1]).Manifest.Databases);
        await (await OnPostgresAsync(store.Addresses[1])).DisposeAsync();
    }

    [Fact]
    public async Task A_read_with_an_end_has_no_later_event_of_any_database_and_tells_when_it_is_there()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, founders: 2, spares: 0);
        var start = await store.Silo.Store.FeedEndAsync(Cancel);
        foreach (var database in (int[])[0, 0, 1]) await store.Silo.WriteAsync(KeyIn(database), "before");
        var filter = new FeedFilter { Until = await store.Silo.Store.FeedEndAsync(Cancel) };
        foreach (var database in (int[])[0, 1]) await store.Silo.WriteAsync(KeyIn(database), "after");

        var first = await store.Silo.Store.ReadFeedAsync(start, filter, 1, Cancel);
        var rest = await store.Silo.Store.ReadFeedAsync(first.Next, filter, 10, Cancel);

        Assert.Equal((false, true), (first.IsLast, rest.IsLast));
        Assert.Equal(["before", "before", "before"], first.Events.Concat(rest.Events).Select(read => read.Event.Type));
        Assert.Equal(["after", "after"], await store.Silo.EventsAfterAsync(rest.Next));

        // As from a silo that knows of a later database.
        var ahead = filter with { Until = filter.Until.With("0123abcd", new FeedPosition(7, 7, 7)) };
        Assert.False((await store.Silo.Store.ReadFeedAsync(start, ahead, 10, Cancel)).IsLast);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Slots_that_were_given_to_a_lost_target_return_and_repeat_no_version(bool hasOpened)
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        var issued = await store.Silo.WriteAsync(key, "kept");
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((view, _) => view.Home.Layout.Move?.Stage == MoveStage.Given);
        if (hasOpened) await store.StepAsync();
        if (hasOpened) issued = await store.Silo.WriteAsync(key, "lost");
        await store.LoseAsync(1);
        var kept = await store.Silo.Store.ListAsync(new RecordQuery { Kind = "entity/thing", Beside = [store.Ids[1]] }, Cancel);
        Assert.Equal(key, Assert.Single(kept).Key.Key);

        var loss = await store.Growth.GiveUpAsync([store.Ids[1]], isConfirmed: true, Cancel);

        Assert.Equal(("512-575", "", true), (loss.Slots, loss.LockSlots, loss.CancelsPlan));
        Assert.Equal(1, (await store.Silo.Store.ReadAsync(Key(key), Cancel)).Record?.Version);
        Assert.True(await store.Silo.WriteAsync(key, "later") > issued + 1);
        await store.FinishAsync();
        Assert.Equal(["kept", "later"], await store.Silo.EventsAfterAsync(FeedCursor.Start));
    }

    [Fact]
    public async Task A_store_that_lacks_a_member_without_slots_is_recovered_paused_and_resumed_also_ahead_of_its_clock()
    {
        const long above = 1L << 50;
        string[] addresses;
        string lost;
        await using (var store = await GrowingStore.CreateAsync(postgres))
        {
            await store.MoveAsync(from: 0, to: 1, UnitSet.Between(1024, 1087));
            (addresses, lost) = ([store.Addresses[0], Through(store.Addresses[1], LoopbackPorts.Next())], store.Ids[1]);
        }

        var recovery = new Recovery(TimeSpan.Zero, above);
        var location = StoreLocation.Find(null, addresses);
        var partly = await Assert.ThrowsAsync<StoreTaskException>(() => RestoredCommand.RunAsync(location, recovery, TestLocation.Silent));
        await using var silo = await OnPostgresAsync(addresses);
        var refusal = await Assert.ThrowsAsync<MemberUnavailableException>(() => new StorePause(silo.Store).ResumeAsync(Cancel));
        await silo.Store.Growth.GiveUpAsync([lost], isConfirmed: true, Cancel);

        Assert.Equal(StoreTaskFault.Unavailable, partly.Fault);
        Assert.Contains($"lacks its database {lost}", partly.Message, StringComparison.Ordinal);
        Assert.Contains(lost, refusal.Message, StringComparison.Ordinal);
        Assert.True(await silo.WriteAsync("k") > above + 1_000_000_000);
        Assert.Equal(StoreRecovery.Endless, silo.HoldLeft("k"));
        Assert.True(await new StorePause(silo.Store).ResumeAsync(Cancel));
        await Eventually.HoldsAsync(() => Task.FromResult(silo.HoldLeft("k") == TimeSpan.Zero));
    }

    [Fact]
    public async Task A_database_with_the_only_copy_of_a_slot_cannot_be_given_up()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((view, _) => view.Home.Layout.LastGiven is not null);
        await store.LoseAsync(1);

        await RefusedAsync($"only copy of the slots 512-575 is in {store.Ids[1]}", store.Ids[1]);
        await RefusedAsync("only copy of the slots 0-1023", store.Ids);
        await RefusedAsync("name all lost ones", store.Ids[0]);

        Assert.Equal(store.Ids, store.Silo.Store.Map.MemberIds);

        async Task RefusedAsync(string cause, params string[] ids)
        {
            var refusal = await Assert.ThrowsAsync<GrowthRefusedException>(() => store.Growth.GiveUpAsync(ids, isConfirmed: true, Cancel));
            Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task The_events_of_a_key_keep_their_order_through_a_database_that_wrote_none_and_was_removed()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        var (key, start) = (GrowingStore.MovedFirst().First(), await store.Silo.Store.FeedEndAsync(Cancel));
        for (var n = 0; n < 3; n++) await store.Silo.WriteAsync(key, "written");
        await store.MoveAsync(from: 0, to: 1, UnitSet.Between(512, 575));
        await store.MoveAsync(from: 1, to: 2, UnitSet.Between(512, 575));
        await store.Growth.RemoveAsync(store.Ids[1], Cancel);
        await store.Silo.WriteAsync(key, "written");

        List<long> versions = [];
        await Eventually.HoldsAsync(async () =>
        {
            var read = await store.Silo.Store.ReadFeedAsync(start, new FeedFilter(), limit: 1, Cancel);
            versions.AddRange(read.Events.Select(item => item.Event.Version));
            start = read.Next;
            return versions.Count >= 4;
        });

        Assert.Equal([1, 2, 3, 4], versions);
    }

    [Fact]
    public async Task A_restored_store_refuses_a_database_that_was_added_after_its_backup_and_stays_as_it_is()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.Silo.WriteAsync(KeyIn(1));
        BackUp(store.Addresses);
        await store.MoveAsync(from: 0, to: 1, UnitSet.Between(512, 575));
        var restored = await postgres.CreateDatabaseAsync(Cancel);
        var location = StoreLocation.Find(null, [restored]);
        await RestoreCommand.RunAsync(Backup.Open(_folder.Path), location, new Recovery(TimeSpan.Zero), TestLocation.Silent);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(() => OnPostgresAsync(restored, store.Addresses[1]));

        Assert.Contains("changes that were undone", refusal.Message, StringComparison.Ordinal);
        Assert.Contains(new NpgsqlConnectionStringBuilder(store.Addresses[1]).Database!, refusal.Message, StringComparison.Ordinal);
        await using var alone = await OnPostgresAsync(restored);
        Assert.Null(alone.Store.Map.Roster);
    }

    private Backup BackUp(params string[] addresses)
        => BackupCommand.Run(StoreLocation.Find(null, [.. addresses]), _folder.Path, TestLocation.Silent);
}
