using Actors.Cli.Store;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>A backup from any step of a move restores a whole store, whose plan continues.</summary>
[SecondTier]
public sealed class GrowthBackupTests(SharedPostgres postgres) : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_backup_needs_every_member_and_no_spare()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, founders: 2);
        var away = OpenStore.Through(store.Addresses[2], LoopbackPorts.Next());

        var refusal = Assert.Throws<StoreTaskException>(() => BackUp(store.Addresses[0], away, store.Addresses[2]));
        var backup = BackUp(store.Addresses[0], store.Addresses[1], away);

        Assert.Equal((StoreTaskFault.Unavailable, 2), (refusal.Fault, backup.Manifest.Databases.Count));
    }

    [Fact]
    public async Task A_backup_needs_no_removed_database_however_it_fails_and_knows_its_store()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, founders: 2);
        const string layout = $"select value from actors.meta where key = '{MetaKeys.Layout}'";
        await store.PlanAsync(PlanAction.Add, 2);
        await store.StepUntilAsync((view, _) => view[store.Ids[1]].Layout.Roster.Members.Length == 3);
        var earlier = await store.SqlAsync(1, layout);
        await store.Growth.CancelAsync(Cancel);
        await store.FinishAsync();
        await store.Growth.RemoveAsync(store.Ids[2], Cancel);

        // The removal has not reached this member yet.
        await store.SqlAsync(1, $"update actors.meta set value = $${earlier}$$ where key = '{MetaKeys.Layout}'");
        var backup = BackUp($"{store.Addresses[2]};Username=dropped", store.Addresses[0], store.Addresses[1]);

        Assert.Equal(store.Ids[..2], backup.Manifest.Databases.Select(part => part.Contents.Id));
        Assert.Equal(store.Ids[..2], Backup.Open(_folder.Path).Manifest.Founders);
    }

    [Theory]
    [InlineData(MoveStage.Copying)]
    [InlineData(MoveStage.Paused)]
    [InlineData(MoveStage.Given)]
    internal async Task The_plan_continues_after_a_restore(MoveStage stage)
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        await Task.WhenAll(Enumerable.Range(0, 200).Select(n => store.Silo.WriteAsync($"k{n}", "written")));
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((view, _) => view.Home.Layout.Move?.Stage == stage && view[store.Ids[1]].Layout.Move is not null);

        var backup = BackUp(store.Addresses);
        string[] targets = [await postgres.CreateDatabaseAsync(Cancel), await postgres.CreateDatabaseAsync(Cancel)];
        var location = StoreLocation.Find(null, [.. targets]);
        await RestoreCommand.RunAsync(Backup.Open(_folder.Path), location, new Recovery(TimeSpan.Zero), TestLocation.Silent);
        await using var restored = await GrowingStore.OpenAsync(targets);
        await restored.FinishAsync();

        Assert.Equal(2, backup.Manifest.Databases.Count);
        Assert.Equal([512, 512], (await restored.Silo.Port.DescribeAsync(Cancel)).Databases.Select(database => database.SlotCount));
        Assert.Equal(200, await restored.Silo.Store.CountAsync(new RecordQuery { Kind = "entity/thing" }, Cancel));
        var key = GrowingStore.MovedFirst().First();
        Assert.True(await restored.Silo.WriteAsync(key, "later") > restored.Silo.EpochOf(key));
        await Eventually.HoldsAsync(async () =>
        {
            var read = await restored.Silo.Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter(KeyPrefix: key), 1000, Cancel);
            return read.Events.Where(item => item.Event.Key.Key == key).Select(item => item.Event.Type).SequenceEqual(["written", "later"]);
        });
    }

    private Backup BackUp(params string[] addresses)
        => BackupCommand.Run(StoreLocation.Find(null, [.. addresses]), _folder.Path, TestLocation.Silent);
}
