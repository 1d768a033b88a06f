using Actors.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

public abstract partial class RecordDatabaseSpec
{
    [Fact]
    public async Task History_filters_before_its_limit_and_has_the_newest_event_first()
    {
        await EmitAsync(Key("a"), "made", "paid");
        await EmitAsync(Key("ab"), "made");
        await EmitAsync(RecordKey.Create("entity/things", "a"), "sold");
        await EmitAsync(RecordKey.Create("entity-like", "a"), "sold");
        await EmitAsync(Key("é%_"), "sent");
        await EmitAsync(Key("z"), "noise", "noise", "noise");

        Assert.Equal(["a paid", "a made"], await HistoryAsync(new EventQuery(Kind, Key: "a")));
        Assert.Equal(["ab made", "a paid", "a made"], await HistoryAsync(new EventQuery(Kind, "a")));
        Assert.Equal(["a sold", "ab made", "a paid", "a made"], await HistoryAsync(new EventQuery("entity", "a")));
        Assert.Equal(["é%_ sent", "a paid"], await HistoryAsync(new EventQuery { Types = ["paid", "sent", "\0"] }));
        Assert.Equal(["é%_ sent"], await HistoryAsync(new EventQuery(Prefix: "é%")));
        Assert.Empty(await HistoryAsync(new EventQuery(Prefix: "%")));
        Assert.Empty(await HistoryAsync(new EventQuery(Prefix: "\0")));
        Assert.Empty(await HistoryAsync(new EventQuery { Types = ["\0"] }));
    }

    [Fact]
    public async Task History_has_the_same_events_as_the_feed()
    {
        var marked = new NewEvent("made", "1") { By = "ada", Metadata = """{"trace":"t"}""" };
        await CommitAsync(Insert(Key("a")) with { Events = [marked, new NewEvent("paid", "2")] });
        var page = await Store.History.ReadAsync(EventQuery.Everything, from: null, limit: 2, Cancel);
        Assert.Equal(await AllEventsAsync(), page!.Events.Reverse());
        Assert.Null(page.Next);
    }

    [Fact]
    public async Task A_repeated_history_has_new_events_and_lacks_purged_and_deleted_ones()
    {
        var query = new EventQuery { Types = ["made"] };
        foreach (var key in new[] { "a", "b", "c" }) await EmitAsync(Key(key), "made");
        Assert.Equal(["c made", "b made", "a made"], await HistoryAsync(query));

        await EmitAsync(Key("d"), "made");
        Assert.Equal(["d made", "c made", "b made", "a made"], await HistoryAsync(query));

        var purged = new EventQuery { Types = [StoreEraser.PurgedType] };
        Assert.Empty(await HistoryAsync(purged));
        var eraser = ((IStoreDriver)Database).Eraser;
        await foreach (var found in eraser.FindEventsAsync([$"{Key("c")}"], "other", Cancel))
        {
            await eraser.ReplaceEventsAsync([.. found.Select(one => one with { Type = StoreEraser.PurgedType })], Cancel);
        }

        Assert.Equal(["d made", "b made", "a made"], await HistoryAsync(query));
        Assert.Equal(["c $purged"], await HistoryAsync(purged));

        await Eventually.HoldsAsync(async () =>
        {
            await Store.PurgeAsync(TimeSpan.Zero, Cancel);
            return (await AllEventsAsync()).Count == 0;
        });
        Assert.Empty(await HistoryAsync(query));
    }

    [Fact]
    public async Task A_search_that_is_cut_short_continues_where_it_has_stopped()
    {
        await EmitAsync(Key("old"), "made");
        var noise = Enumerable.Repeat("noise", 50).ToArray();
        await Task.WhenAll(Enumerable.Range(0, IEventSearch.ChunkRows / noise.Length).Select(n => EmitAsync(Key($"n{n}"), noise)));
        var finder = new EventFinder((IStoreDriver)Database, new QueryRoom(1), TimeProvider.System);
        var hurried = new SearchLimits(2) { Time = TimeSpan.Zero };
        var query = new EventQuery(Kind, Key: "old");
        var end = await Database.FeedEndAsync(Cancel);

        var first = await finder.FindNewestAsync(query, end, hurried, Cancel);
        Assert.Equal((0, false), (first.Places.Length, first.IsComplete));
        var older = await finder.FindAsync(query, first.Range.After, new SearchLimits(2), Cancel);
        Assert.Equal((1, true), (older.Places.Length, older.IsComplete));

        // With one chunk, it gets this far only if it skips what it has examined before.
        Assert.Equal(older.Places, (await finder.FindNewestAsync(query, end, hurried, Cancel)).Places);
        Assert.Equal(older.Places, (await finder.FindAsync(query, end, new SearchLimits(2), Cancel)).Places);
        Assert.Empty((await finder.FindAsync(query, end, new SearchLimits(2) { Chunks = 1 }, Cancel)).Places);
    }

    [Fact]
    public async Task A_page_of_history_is_limited_in_size()
    {
        var large = new NewEvent("made", $"\"{new string('x', FeedPage.DataLengthMax / 10)}\"");
        await CommitAsync([.. Enumerable.Range(0, 11).Select(n => Insert(Key($"k{n}")) with { Events = [large] })]);
        var first = await Store.History.ReadAsync(EventQuery.Everything, from: null, limit: 100, Cancel);
        var second = await Store.History.ReadAsync(EventQuery.Everything, first!.Next, limit: 100, Cancel);
        Assert.Equal((10, 1, null), (first.Events.Count, second!.Events.Count, second.Next));
    }

    [Fact]
    public async Task A_reader_can_start_with_the_last_matching_events()
    {
        await EmitAsync(Key("a"), "one", "two", "three");
        await EmitAsync(Key("z"), "noise", "noise", "noise");

        Assert.Equal(["three"], await LastAsync("a", 1));
        Assert.Equal(["two", "three"], await LastAsync("a", 2));
        Assert.Equal(["one", "two", "three"], await LastAsync("a", 9));
        Assert.Empty(await LastAsync("b", 9));

        async Task<IEnumerable<string>> LastAsync(string prefix, int count)
        {
            var start = await Store.History.StartOfLastAsync(new EventQuery(Prefix: prefix), count, Cancel);
            var read = await Store.ReadFeedAsync(start, new FeedFilter(KeyPrefix: prefix), 100, Cancel);
            Assert.False(read.Gone);
            return read.Events.Select(one => one.Event.Type);
        }
    }

    private Task EmitAsync(RecordKey key, params string[] types)
        => CommitAsync(Insert(key) with { Events = [.. types.Select(type => new NewEvent(type, "{}"))] });

    /// <summary>Reads all pages, of two events each. Only the last one may be short, and only the first one empty.</summary>
    private async Task<List<string>> HistoryAsync(EventQuery query)
    {
        List<string> events = [];
        FeedCursor? cursor = null;
        do
        {
            var page = (await Store.History.ReadAsync(query, cursor, limit: 2, Cancel))!;
            if (cursor is not null) Assert.NotEmpty(page.Events);
            if (page.Next is not null) Assert.Equal(2, page.Events.Count);
            events.AddRange(page.Events.Select(stored => $"{stored.Key.Key} {stored.Type}"));
            cursor = FeedCursor.TryParse(page.Next?.ToString());
        }
        while (cursor is not null);
        return events;
    }
}
