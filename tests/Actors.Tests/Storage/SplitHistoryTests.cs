using Actors.Storage;
using Actors.Storage.Memory;
using Microsoft.Extensions.Time.Testing;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>The history of a store with several databases.</summary>
public sealed class SplitHistoryTests(SharedPostgres postgres)
{
    [Fact]
    public async Task Pages_and_the_last_events_count_over_all_databases()
    {
        var time = new FakeTimeProvider();
        await using var silo = await OfAsync(time, new MemoryDatabase(time), new MemoryDatabase(time));
        foreach (var (number, database) in new[] { 0, 1, 1, 0, 0, 1, 0 }.Index())
        {
            time.Advance(TimeSpan.FromSeconds(1));
            await silo.WriteAsync(KeyIn(database), $"{number}");
        }

        Assert.Equal("654|321|0", await PagesAsync(silo));
        Assert.Equal(["4", "5", "6"], (await LastAsync(silo, 3)).Order(StringComparer.Ordinal));
    }

    [Fact]
    [SecondTier]
    public async Task The_events_of_a_moved_key_stay_in_order_although_the_clocks_differ()
    {
        await using var store = await GrowingStore.CreateAsync(postgres);
        var late = await store.StartSiloAsync();
        var key = GrowingStore.MovedFirst().First();
        foreach (var type in new[] { "0", "1" }) await store.Silo.WriteAsync(key, type);
        await store.ReplaceFirstAsync(LockMoves.None);
        foreach (var type in new[] { "2", "3" }) await store.Silo.WriteAsync(key, type);
        await store.SqlAsync(1, "update actors.event set at = at - interval '1 hour'");

        Assert.Equal("321|0", await PagesAsync(late));
        Assert.Equal(["1", "2", "3"], await LastAsync(late, 3));
    }

    [Fact]
    public void A_page_ends_where_a_database_may_have_newer_events_that_were_not_found_yet()
    {
        var now = DateTimeOffset.UnixEpoch;
        var (newer, older) = (new EventPlace(At(9), now.AddSeconds(2), 0), new EventPlace(At(7), now, 0));
        var matches = new Dictionary<string, EventMatches>
        {
            ["cut"] = new(new FeedRange(At(5), At(9)), [newer]),
            ["whole"] = new(new FeedRange(default, At(8)), [older]),
        };
        var merge = new HistoryMerge(matches, _ => []);

        Assert.Equal(("cut", newer), merge.TakeNext());
        Assert.Null(merge.TakeNext());
        Assert.Equal($"{FeedCursor.Start.With("cut", At(5)).With("whole", At(7))}", $"{merge.Rest}");

        static FeedPosition At(long row) => new(0, row, Mark: 0);
    }

    private static async Task<string> PagesAsync(OpenStore silo)
    {
        List<string> pages = [];
        FeedCursor? cursor = null;
        do
        {
            var page = (await silo.Store.History.ReadAsync(EventQuery.Everything, cursor, limit: 3, Cancel))!;
            pages.Add(string.Concat(page.Events.Select(stored => stored.Type)));
            cursor = page.Next;
        }
        while (cursor is not null);
        return string.Join('|', pages);
    }

    private static async Task<List<string>> LastAsync(OpenStore silo, int count)
    {
        List<string> types = [];
        var read = new FeedRead([], await silo.Store.History.StartOfLastAsync(EventQuery.Everything, count, Cancel), Gone: false);
        do
        {
            read = await silo.Store.ReadFeedAsync(read.Next, new FeedFilter(), limit: 100, Cancel);
            types.AddRange(read.Events.Select(one => one.Event.Type));
        }
        while (read.More);
        return types;
    }
}
