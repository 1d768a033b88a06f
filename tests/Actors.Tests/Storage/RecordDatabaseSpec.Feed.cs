using Actors.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

public abstract partial class RecordDatabaseSpec
{
    private static readonly FeedFilter Everything = new();

    [Fact]
    public async Task An_event_keeps_the_id_that_its_writer_chose()
    {
        var id = Guid.NewGuid();
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("made", "1") { Id = id }, new NewEvent("named", "2")] });
        Assert.Equal([true, false], (await AllEventsAsync()).Select(item => item.Id == id));
    }

    [Fact]
    public async Task An_event_keeps_its_metadata_until_it_is_erased()
    {
        const string Metadata = """{"context":{"tenant":"é😀"}}""";
        var marked = new NewEvent("made", "1") { Metadata = Metadata, HasContext = true };
        await CommitAsync(Insert(Key("a")) with { Events = [marked] });
        await CommitAsync(Insert(Key("b")) with { Events = [new NewEvent("made", "2"), marked] });
        Assert.Equal([Metadata, null, Metadata], (await AllEventsAsync()).Select(item => item.Metadata));

        var eraser = ((IStoreDriver)Database).Eraser;
        var finding = eraser.FindEventsAsync([$"{Key("a")}"], "other", Cancel);
        await foreach (var found in finding) await eraser.ReplaceEventsAsync(found, Cancel);

        var page = await Database.ReadFeedAsync(default, Everything, 10, Cancel);
        Assert.Equal([null, null, Metadata], page.Events.Select(item => item.Metadata));
    }

    [Fact]
    public async Task Metadata_counts_towards_the_size_of_a_page()
    {
        var large = new NewEvent("made", "1") { Metadata = new string('m', FeedPage.DataLengthMax / 2) };
        await CommitAsync(Insert(Key("a")) with { Events = [large, large, large] });

        var page = await Database.ReadFeedAsync(default, Everything, 10, Cancel);

        Assert.Equal((2, true), (page.Events.Count, page.More));
    }

    [Fact]
    public async Task The_feed_tells_what_was_written_in_the_order_of_commits()
    {
        var key = Key("a");
        await CommitAsync(Insert(key) with { Events = [new NewEvent("made", "1"), new NewEvent("named", "2", By: "ö/7")] });
        var end = await Store.FeedEndAsync(Cancel);
        await CommitAsync(Update(key, 1));
        await CommitAsync(Update(key, 2) with { Events = [new NewEvent("moved", "{\"é😀\":3}")] });

        var events = await AllEventsAsync();

        Assert.Equal([(1L, "made", "1", ""), (1L, "named", "2", "ö/7"), (3L, "moved", "{\"é😀\":3}", "")], events.Select(item => (item.Version, item.Type, item.Data, item.By)));
        Assert.All(events, item => Assert.Equal(key, item.Key));
        Assert.InRange(events[2].At, events[0].At, (await ReadAsync(key)).Now);
        Assert.Equal("moved", Assert.Single((await Store.ReadFeedAsync(end, Everything, 10, Cancel)).Events).Event.Type);
    }

    [Fact]
    public async Task Large_events_end_a_page_and_the_next_one_has_the_rest()
    {
        var start = await Store.FeedEndAsync(Cancel);
        await CommitAsync(Insert(Key("a")) with { Events = [.. Enumerable.Repeat(new NewEvent("large", new string('x', 200_000)), 5)] });

        var first = await Eventually.ReadAsync(() => Store.ReadFeedAsync(start, Everything, 1000, Cancel), read => read.Events.Count > 0);
        var rest = await Store.ReadFeedAsync(first.Next, Everything, 1000, Cancel);

        Assert.Equal((3, true, 2, false), (first.Events.Count, first.More, rest.Events.Count, rest.More));
    }

    [Fact]
    public async Task A_filter_leaves_out_without_holding_the_cursor_back()
    {
        await CommitAsync([.. "abc".Select(letter => Insert(Key($"k{letter}")) with { Events = [new NewEvent("made", "1")] })]);
        await CommitAsync(Insert(RecordKey.Create("entity/other", "ka")) with { Events = [new NewEvent("made", "2")] });
        await CommitAsync(Insert(RecordKey.Create("lock", "ka")) with { Events = [new NewEvent("made", "3")] });

        Assert.Equal(3, await CountAsync(new FeedFilter(Kind)));
        Assert.Equal(4, await CountAsync(new FeedFilter("entity")));
        Assert.Equal(3, await CountAsync(new FeedFilter(KeyPrefix: "ka")));
        Assert.Equal(5, await CountAsync(new FeedFilter { Types = ["other", "made"] }));
        Assert.Equal(0, await CountAsync(new FeedFilter { Types = ["mad"] }));
        Assert.Equal(0, await CountAsync(new FeedFilter("entit")));
        Assert.Equal(0, await CountAsync(new FeedFilter(KeyPrefix: "%")));
        Assert.True((await Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter("none"), 4, Cancel)).More);
        var read = await Store.ReadFeedAsync(FeedCursor.Start, new FeedFilter("none"), 100, Cancel);
        Assert.False(read.More);
        Assert.Empty((await Store.ReadFeedAsync(read.Next, Everything, 100, Cancel)).Events);

        async Task<int> CountAsync(FeedFilter filter) => (await Store.ReadFeedAsync(FeedCursor.Start, filter, 100, Cancel)).Events.Count;
    }

    [Fact]
    public async Task A_reader_that_follows_eight_writers_sees_every_event_once_and_each_key_in_order()
    {
        const int writers = 8;
        const int commits = 60;
        var stores = await Task.WhenAll(Enumerable.Range(0, writers).Select(number => number < 4 ? Task.FromResult(Store) : AnotherAsync()));
        var writing = Task.WhenAll(stores.Select((store, number) => Task.Run(() => WriteAsync(store, number), Cancel)));
        await using var disturbance = await DisturbFeedAsync(writing);

        var seen = new List<StoredEvent>();
        var cursor = FeedCursor.Start;
        var waited = System.Diagnostics.Stopwatch.StartNew();
        while (seen.Count < writers * commits * 2 && waited.Elapsed < Eventually.DefaultTimeout)
        {
            var read = await Store.ReadFeedAsync(FeedCursor.TryParse(cursor.ToString())!, Everything, 7, Cancel);
            Assert.False(read.Gone);
            seen.AddRange(read.Events.Select(item => item.Event));
            cursor = read.Next;
        }

        await writing;
        var expected = Enumerable.Range(0, writers).SelectMany(number => Enumerable.Range(1, commits).SelectMany(version =>
            new[] { $"w{number}:{version}:a", $"w{number}:{version}:b" }));
        Assert.Equal(expected.Order(), seen.Select(item => $"{item.Key.Key}:{item.Version}:{item.Type}").Order());
        Assert.Equal(seen.Select(item => item.Position).Order(), seen.Select(item => item.Position));
        foreach (var key in seen.GroupBy(item => item.Key)) Assert.Equal(key.Select(item => item.Version).Order(), key.Select(item => item.Version));

        static async Task WriteAsync(RecordStore store, int number)
        {
            var key = Key($"w{number}");
            for (var version = 0; version < commits; version++)
            {
                var write = version == 0 ? Insert(key) : Update(key, version);
                Assert.Equal(WriteResult.Committed, await store.CommitAsync(write with { Events = [new NewEvent("a", "{}"), new NewEvent("b", "{}")] }));
            }
        }
    }

    [Fact]
    public async Task A_reader_can_start_at_a_time()
    {
        var key = Key("a");
        await CommitAsync(Insert(key) with { Events = [new NewEvent("one", "1")] });
        await Task.Delay(20, Cancel);
        await CommitAsync(Update(key, 1) with { Events = [new NewEvent("two", "2")] });
        await Task.Delay(20, Cancel);
        await CommitAsync(Update(key, 2) with { Events = [new NewEvent("three", "3")] });
        var times = (await AllEventsAsync()).ToDictionary(read => read.Type, read => read.At);
        Assert.Equal(["two", "three"], await FromAsync(new FeedStart(times["two"] - TimeSpan.FromMilliseconds(5))));
        Assert.Equal(["one", "two", "three"], await FromAsync(new FeedStart(times["one"] - TimeSpan.FromDays(1))));
        Assert.Empty(await FromAsync(new FeedStart(times["three"] + TimeSpan.FromDays(1))));

        async Task<IEnumerable<string>> FromAsync(FeedStart start)
            => (await Store.ReadFeedAsync(await Store.FeedStartAsync(start, Cancel), Everything, 100, Cancel)).Events.Select(read => read.Event.Type);
    }

    [Fact]
    public async Task A_cursor_older_than_what_is_kept_is_gone_and_one_at_the_end_is_not()
    {
        var key = Key("a");
        var first = await Store.FeedStartAsync(new FeedStart(DateTimeOffset.UnixEpoch), Cancel);
        await CommitAsync(Insert(key) with { Events = [new NewEvent("one", "1")] });
        var afterOne = (await Store.ReadFeedAsync(FeedCursor.Start, Everything, 10, Cancel)).Next;
        await CommitAsync(Update(key, 1) with { Events = [new NewEvent("two", "2")] });
        await Store.PurgeAsync(TimeSpan.FromHours(1), Cancel);
        Assert.Equal(2, (await AllEventsAsync()).Count);
        Assert.Equal(2, (await Store.ReadFeedAsync(first, Everything, 10, Cancel)).Events.Count);
        await Eventually.HoldsAsync(async () =>
        {
            await Store.PurgeAsync(TimeSpan.Zero, Cancel);
            return (await Store.ReadFeedAsync(afterOne, Everything, 10, Cancel)).Gone;
        });
        Assert.True((await Store.ReadFeedAsync(first, Everything, 10, Cancel)).Gone);
        var end = await Store.FeedEndAsync(Cancel);
        await CommitAsync(Update(key, 2) with { Events = [new NewEvent("three", "3")] });
        foreach (var cursor in new[] { end, FeedCursor.Start })
        {
            var read = await Store.ReadFeedAsync(cursor, Everything, 10, Cancel);
            Assert.False(read.Gone);
            Assert.Equal("three", Assert.Single(read.Events).Event.Type);
        }
    }

    [Fact]
    public async Task A_cursor_whose_event_the_store_no_longer_has_is_gone()
    {
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("one", "1"), new NewEvent("two", "2")] });
        var read = await Store.ReadFeedAsync(FeedCursor.Start, Everything, 1, Cancel);
        var (database, position) = Assert.Single(read.Next.Positions);
        Assert.False(await IsGoneAsync(database, position));
        Assert.True(await IsGoneAsync(database, position with { Row = position.Row + 9 }));
        Assert.True(await IsGoneAsync(database, position with { Transaction = position.Transaction + 9 }));

        // A database that was restored from a backup uses the position again.
        Assert.True(await IsGoneAsync(database, position with { Mark = position.Mark + 1 }));
        Assert.True(await IsGoneAsync("0badc0de", position));

        async Task<bool> IsGoneAsync(string id, FeedPosition at) => (await Store.ReadFeedAsync(FeedCursor.Start.With(id, at), Everything, 10, Cancel)).Gone;
    }

    [Fact]
    public async Task Events_keep_their_ids_and_each_has_its_own()
    {
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("one", "1"), new NewEvent("one", "1")] });
        var ids = (await AllEventsAsync()).Select(item => item.Id).ToArray();
        Assert.Equal(2, ids.Distinct().Count());
        Assert.Equal(ids, (await AllEventsAsync()).Select(item => item.Id));
    }

    [Fact]
    public async Task A_wait_for_events_ends_with_the_next_commit()
    {
        var end = await Store.FeedEndAsync(Cancel);

        // The first wait can end without events.
        await Eventually.HoldsAsync(async () => !await Store.WaitForEventsAsync(end, TimeSpan.FromMilliseconds(300), Cancel));
        var waiting = Store.WaitForEventsAsync(end, TimeSpan.FromSeconds(20), Cancel);
        await CommitAsync(Insert(Key("a")) with { Events = [new NewEvent("one", "1")] });
        Assert.True(await waiting);
        Assert.Equal("one", Assert.Single((await Store.ReadFeedAsync(end, Everything, 10, Cancel)).Events).Event.Type);

        // A reader that is behind does not wait.
        Assert.True(await Store.WaitForEventsAsync(end, TimeSpan.FromSeconds(20), Cancel));
    }

    /// <summary>Whatever the driver has that could make a reader skip, until the writers are done.</summary>
    protected virtual Task<IAsyncDisposable> DisturbFeedAsync(Task writing) => Task.FromResult<IAsyncDisposable>(new Nothing());

    private async Task<IReadOnlyList<StoredEvent>> AllEventsAsync()
        => [.. (await Store.ReadFeedAsync(FeedCursor.Start, Everything, 5000, Cancel)).Events.Select(item => item.Event)];

    private sealed class Nothing : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
