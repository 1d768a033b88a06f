using System.Collections.Concurrent;
using Actors.Storage;
using Actors.Storage.Queries;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>Everything moves with its slot, and readers notice nothing.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(MoveTests))]
public sealed class MoveTests(SharedPostgres postgres)
{
    private static readonly RecordQuery Things = new() { Kind = "entity/thing", Limit = 1000 };

    [Fact]
    public async Task Rows_arrive_as_they_were_and_leave_the_source()
    {
        const string rows = "select md5(string_agg(r::text, ',' order by kind, key)) from actors.record r where slot >= 512";
        await using var store = await GrowingStore.CreateAsync(postgres);
        await Task.WhenAll(Enumerable.Range(0, 300).Select(n => store.Silo.Store.CommitAsync(new RecordWrite
        {
            Key = RecordKey.Create(n % 2 == 0 ? "saga/order" : "grain/x", $"k \"{n}' ü😀\\"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = n < 8 ? new string('é', 500_000) : "{\"text\": \"a\\u0000\\n\"}\r\n",
            Status = "running",
            Tags = ["a,\"b\"", "NULL", "\u0001entry"],
            Start = n + 1,
            Due = DueChange.In(TimeSpan.FromTicks(n * 1234567)),
            Place = n % 3 == 0 ? null : new QueuePlace(DateTimeOffset.UnixEpoch.AddTicks(n * 1234567), n % 3 == 1 ? "" : "é \"lane"),
        })));
        var before = await store.SqlAsync(0, rows);

        await store.RunAsync(PlanAction.Add, 1);

        Assert.Equal((before, ""), (await store.SqlAsync(1, rows), await store.SqlAsync(0, rows)));
        const string tagsAndIndexes = """
            select (select count(*) from actors.record_tag) - 3 * (select count(*) from actors.record)
                + (select count(*) from pg_indexes where indexname like '%_moves')
            """;
        Assert.Equal(("0", "0"), (await store.SqlAsync(0, tagsAndIndexes), await store.SqlAsync(1, tagsAndIndexes)));
    }

    [Fact]
    public async Task Inserts_deletes_and_floors_between_the_copy_and_the_pause_arrive()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var keys = GrowingStore.MovedFirst().Take(3).ToList();
        var (deleted, recreated, inserted) = (keys[0], keys[1], keys[2]);
        var outdated = await store.Silo.DecideAsync(deleted);
        await store.Silo.WriteAsync(deleted);
        await store.Silo.WriteAsync(recreated);
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepToAsync(MoveStage.Paused);

        var floor = await DeleteAsync(store.Silo, deleted);
        await DeleteAsync(store.Silo, recreated);
        long[] versions = [await store.Silo.WriteAsync(recreated), await store.Silo.WriteAsync(inserted)];
        await store.FinishAsync();

        var read = await store.Silo.Store.ReadAsync(Key(deleted), Cancel);
        Assert.Equal((null, floor), (read.Record, read.Floor));
        Assert.Equal(WriteResult.Conflict, await store.Silo.Store.CommitAsync(outdated));
        Assert.Equal(versions[0], (await store.Silo.Store.ReadAsync(Key(recreated), Cancel)).Record!.Version);
        Assert.Equal(versions[1], (await store.Silo.Store.ReadAsync(Key(inserted), Cancel)).Record!.Version);
    }

    [Fact]
    public async Task A_copy_with_more_rows_than_a_page_loses_those_that_the_source_has_deleted()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.SqlAsync(0, Fill(slot: 512, rows: 5000));
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepToAsync(MoveStage.Paused);
        await store.SqlAsync(0, "delete from actors.record where key not like '%00'");

        await store.FinishAsync();

        Assert.Equal("50", await store.SqlAsync(1, "select count(*) from actors.record"));
    }

    [Fact]
    public async Task Receipts_from_before_and_after_the_seal_answer_after_two_moves()
    {
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        var key = GrowingStore.MovedFirst().First();
        await WriteAsync("before");
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepToAsync(MoveStage.Paused);
        await WriteAsync("during");
        await store.FinishAsync();
        await store.RunAsync(PlanAction.Add, 2);
        await store.RunAsync(PlanAction.Drain, 0);
        await store.RunAsync(PlanAction.Drain, 1);

        Assert.Equal(store.Ids[2], (await store.Growth.LocateAsync(Key(key), Cancel)).Database);
        foreach (var request in new[] { "before", "during" })
        {
            Assert.Equal($"[\"{request}\"]", (await store.Silo.Store.ReadReceiptAsync(Key(key), request, Cancel)).Receipt?.Reply);
            Assert.Equal(WriteResult.ReceiptExists, await WriteAsync(request));
        }

        async Task<WriteResult> WriteAsync(string request)
        {
            var receipt = new NewReceipt(request, Guid.NewGuid(), $"[\"{request}\"]", TimeSpan.FromHours(1));
            return await store.Silo.Store.CommitAsync(await store.Silo.DecideAsync(key) with { Receipts = [receipt] });
        }
    }

    [Fact]
    public async Task Every_list_count_and_scan_has_each_record_once_at_every_step()
    {
        const int count = 200;
        const string index = "0123456789abcdef";
        await using var store = await GrowingStore.CreateAsync(postgres);
        var reader = await store.StartSiloAsync();
        foreach (var database in store.Silo.Port.Entries!.Databases)
        {
            await Eventually.HoldsAsync(() => database.Entries.TryRegisterAsync(IndexRegistration.Create("saga/thing", index), Cancel));
        }

        await Task.WhenAll(Enumerable.Range(0, count).Select(n => store.Silo.Store.CommitAsync(new RecordWrite
        {
            Key = RecordKey.Create("saga/thing", $"k{n}"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            Status = EntryTags.Status,
            Tags = n % 2 == 0 ? ["all", $"{EntryTags.Values(index)}{n}"] : ["all"],
            Start = n + 1,
            Due = DueChange.In(TimeSpan.Zero),
            Place = new QueuePlace(DateTimeOffset.UnixEpoch, "lane"),
        })));
        await store.PlanAsync(PlanAction.Add, 1);

        var all = Things with { Kind = "saga/thing" };
        var starts = new StartQuery(all, [EntryTags.Status], RecordOrder.OldestFirst);
        var values = EntryTags.Values(index);
        var entries = new EntryQuery(all.Kind, index, values, values + EntryTags.Top) { Limit = 1000, Counts = true };
        for (var step = 0; step < 25; step++)
        {
            await store.StepAsync();

            // Between its two owners, a slot makes lists wait.
            if (!(await store.ViewAsync()).IsWhole) continue;
            var indexed = await reader.Port.Entries!.ReadAsync(entries, Cancel);

            // That read has brought the reader's map up to date. A scan of the queue would refuse an outdated one.
            QueueScan[] scans = [new(all.Kind, Limit: 1000), new(all.Kind, Limit: 1000) { Lane = "lane" }];
            var queue = reader.Store.Queue;
            var queued = await Task.WhenAll(queue.Owners.Select(database => queue.ScanAsync(database, scans, Cancel)));
            var waiting = await Task.WhenAll(queue.Owners.Select(database => queue.CountAsync(database, all.Kind, Cancel)));
            long[] found =
            [
                (await reader.Store.ListAsync(all, Cancel)).Count,
                (await reader.Store.ListAsync(all with { Tag = "all" }, Cancel)).Count,
                await reader.Store.CountAsync(all, Cancel),
                (await reader.Store.CountByStatusAsync(all with { Kind = "saga/", KindIsPrefix = true }, Cancel)).Single().Count,
                await reader.Port.Starts!.CountAsync(starts, Cancel),
                (await reader.Port.Starts!.ListAsync(starts, Cancel)).Records.Count,
                indexed.Sum(read => read.Count + read.Marked.Records.Count),
                indexed.Sum(read => read.Page.Records.Count) * 2,
                (await Task.WhenAll(reader.Store.ScanDue(SlotRange.All, 1000, Cancel))).Sum(due => due.Count),
                queued.Sum(answer => answer.Found[0].Count),
                queued.Sum(answer => answer.Found[1].Count),
                waiting.Sum(counts => counts.Ready),
                await reader.Store.CountAsync(all with { Tag = "all" }, Cancel),
            ];
            Assert.Equal(Enumerable.Repeat((long)count, found.Length), found);
        }
    }

    [Fact]
    public async Task A_silo_that_has_missed_the_moves_reads_and_writes_at_the_new_owner()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        await store.Silo.WriteAsync(key);
        var (reader, writer, follower) = (await store.StartSiloAsync(), await store.StartSiloAsync(), await store.StartSiloAsync());
        var write = await writer.DecideAsync(key, "moved");
        await store.RunAsync(PlanAction.Add, 1);
        var cursor = await store.Silo.Store.FeedEndAsync(Cancel);

        Assert.Equal(WriteResult.Committed, await writer.Store.CommitAsync(write));
        Assert.Equal(2, (await reader.Store.ReadAsync(Key(key), Cancel)).Record!.Version);
        Assert.Equal(["moved"], await follower.EventsAfterAsync(cursor));
    }

    [Fact]
    public async Task A_last_commit_that_has_moved_away_is_no_sign_of_a_restore()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.Silo.WriteAsync(GrowingStore.MovedFirst().First());
        await store.RunAsync(PlanAction.Add, 1);

        // As a restart of the server does, another token makes the silo look for its last commits.
        await store.SqlAsync(0, "insert into actors.meta values ('epoch', '0')");

        Assert.Equal(1, await store.Silo.WriteAsync(KeyIn(0)));
    }

    [Theory]
    [InlineData(MoveStage.Paused)]
    [InlineData(MoveStage.Given)]
    internal async Task Another_silo_ends_the_wait_that_a_dead_mover_has_left(MoveStage stage)
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var key = GrowingStore.MovedFirst().First();
        var other = await store.StartSiloAsync();
        await store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, store.Ids[1]), Cancel);
        await store.StepUntilAsync((view, _) => view.Home.Layout.Move?.Stage == stage);

        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var rescuing = other.Store.Growth.RunAsync(isMover: () => false, stopping.Token);
        Assert.Equal(1, await other.WriteAsync(key));
        await stopping.CancelAsync();
        await rescuing;

        Assert.Equal("1", await store.SqlAsync(stage == MoveStage.Paused ? 0 : 1, "select count(*) from actors.record"));
    }

    [Fact]
    public async Task A_slot_that_is_too_large_for_the_pause_is_reported_and_the_others_move()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        await store.SqlAsync(0, Fill(slot: 512, rows: 1));
        await store.PlanAsync(PlanAction.Add, 1);
        while ((await store.Silo.Port.DescribeAsync(Cancel)).Plan!.Obstacle is null)
        {
            var (view, _) = await store.StepUntilAsync((_, step) => step is MoveStep.Copy);
            await store.Growth.Mover.RunAsync(view, (MoveStep.Copy)MoveMachine.Next(view)! with { PauseMax = TimeSpan.Zero }, Cancel);
        }

        await store.StepUntilAsync((_, step) => step is null);
        var plan = (await store.Silo.Port.DescribeAsync(Cancel)).Plan!;
        Assert.Equal((511, 512), (plan.Moved, plan.Total));
        Assert.StartsWith("The slots 512 could not be moved", plan.Obstacle, StringComparison.Ordinal);
        Assert.Equal(1, await store.Silo.Store.CountAsync(Things, Cancel));

        await store.Growth.PlanAsync(new PlanRequest(PlanAction.Add, store.Ids[1]) { PauseMax = TimeSpan.FromSeconds(4) }, Cancel);
        await store.FinishAsync();
        Assert.Equal("1", await store.SqlAsync(1, "select count(*) from actors.record"));
    }

    [Fact]
    public async Task Two_movers_grow_and_drain_a_store_under_writers_counters_and_a_follower()
    {
        const int fixedCount = 100;
        await using var store = await GrowingStore.CreateAsync(postgres, spares: 2);
        OpenStore[] silos = [store.Silo, await store.StartSiloAsync()];
        await Task.WhenAll(Enumerable.Range(0, fixedCount).Select(n => store.Silo.WriteAsync($"fixed{n}")));
        var cursor = await store.Silo.Store.FeedEndAsync(Cancel);
        var (written, seen) = (new ConcurrentDictionary<string, List<long>>(), new Dictionary<string, List<long>>());
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        Task[] movers = [.. silos.Select(silo => silo.Store.Growth.RunAsync(isMover: () => true, stopping.Token))];
        Task[] load = [.. Enumerable.Range(0, 8).Select(WriteAsync), CountAsync(), FollowAsync()];

        foreach (var (action, database) in new[] { (PlanAction.Add, 1), (PlanAction.Add, 2), (PlanAction.Drain, 0) })
        {
            await store.PlanAsync(action, database);
            await Eventually.HoldsAsync(async () => (await store.ViewAsync()).IsAtRest, timeout: TimeSpan.FromMinutes(2));
        }

        await stopping.CancelAsync();
        await Task.WhenAll([.. movers, .. load]);
        await Eventually.HoldsAsync(async () => await ReadAsync() >= written.Values.Sum(versions => versions.Count));
        Assert.Equal(written.OrderBy(key => key.Key), seen.OrderBy(key => key.Key), (one, other) => one.Value.SequenceEqual(other.Value));
        Assert.Equal("0", await store.SqlAsync(0, "select count(*) from actors.record"));

        // Each key has one writer, so any conflict is a lost write or an outdated read.
        async Task WriteAsync(int writer)
        {
            var random = new Random(writer);
            while (!stopping.IsCancellationRequested)
            {
                var (key, silo) = ($"w{writer}-{random.Next(40)}", silos[random.Next(2)]);
                var versions = written.GetOrAdd(key, _ => []);
                var write = await silo.DecideAsync(key, "written");
                Assert.True(write.ExpectedVersion >= versions.LastOrDefault());
                if (write.Action == WriteAction.Update) Assert.Equal(versions[^1], write.ExpectedVersion);
                if (write.Action == WriteAction.Update && random.Next(4) == 0) write = write with { Action = WriteAction.Delete };
                var result = await silo.Store.CommitAsync(write);

                // Another writer's delete can have raised the slot's floor.
                if (result == WriteResult.Conflict && write.Action == WriteAction.Insert) continue;
                Assert.Equal(WriteResult.Committed, result);
                versions.Add(write.NewVersion);
                await Task.Delay(2, Cancel);
            }
        }

        async Task CountAsync()
        {
            while (!stopping.IsCancellationRequested)
            {
                Assert.Equal(fixedCount, await silos[1].Store.CountAsync(Things with { KeyPrefix = "fixed" }, Cancel));
                await Task.Delay(5, Cancel);
            }
        }

        async Task FollowAsync()
        {
            while (!stopping.IsCancellationRequested)
            {
                await ReadAsync();
                await silos[1].Store.WaitForEventsAsync(cursor, TimeSpan.FromMilliseconds(100), Cancel);
            }
        }

        async Task<int> ReadAsync()
        {
            var read = await silos[1].Store.ReadFeedAsync(cursor, new FeedFilter { MayLag = true }, 200, Cancel);
            Assert.False(read.Gone);
            foreach (var (item, _) in read.Events)
            {
                seen.TryAdd(item.Key.Key, []);
                seen[item.Key.Key].Add(item.Version);
            }

            cursor = read.Next;
            return seen.Values.Sum(versions => versions.Count);
        }
    }

    private static string Fill(int slot, int rows) =>
        $"""
        insert into actors.record (kind, key, slot, version, state, status, tags, updated_at)
        select 'entity/thing', 'k' || n, {slot}, 1, '1', '', array[]::text[], now() from generate_series(1, {rows}) n
        """;

    private static async Task<long> DeleteAsync(OpenStore silo, string key)
    {
        var delete = await silo.DecideAsync(key) with { Action = WriteAction.Delete };
        Assert.Equal(WriteResult.Committed, await silo.Store.CommitAsync(delete));
        return delete.NewVersion;
    }
}
