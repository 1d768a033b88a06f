using Actors.Feed;
using Actors.Storage;
using Actors.Subscriptions;

namespace Actors.Tests.Storage;

public sealed class RecentEventsTests
{
    private static readonly string Data = new('1', 100_000);

    [Fact]
    public void A_page_from_memory_has_exactly_the_events_that_a_subscription_selects()
    {
        var random = new Random(1);
        var recent = new RecentEvents(default);
        var feed = new List<StoredEvent>();
        var served = 0;
        for (var row = 1; row <= 2000; row++)
        {
            feed.Add(Event(row, Pick("entity/a", "entity/ab", "entity-b"), $"{random.Next(30)}", Pick("put", "deleted")));
            recent.Add([feed[^1]]);
            var selection = new EventSelection(Pick(null, "entity", "entity/a"), [.. Pick<string[]>([], ["put"])], Pick("", "1", "29"));
            var slots = Pick([.. SlotRange.Split(2)]);
            var filter = new FeedFilter(selection.Kind, selection.Prefix) { Types = selection.Types, Slots = slots, MayLag = true };
            (recent.FindSlice(filter) ?? recent.AddSlice(filter)).UsedAt = row;
            if (row % 100 == 0) recent.Expire(usedBefore: row - 50);

            var after = feed[Math.Max(0, row - 1 - random.Next(100))].Position;
            Assert.Null(recent.TryRead(after with { Mark = 8 }, filter, 5));
            if (recent.TryRead(after, filter, 5) is not { } page) continue;
            served++;
            var passed = feed[(int)after.Row..(int)page.Next.Row];
            Assert.Equal(passed.Where(item => slots.Contains(item.Key.Slot) && selection.Includes(Received(item))), page.Events);
            Assert.True(page.More || page.Next == recent.End);
        }

        Assert.InRange(served, 500, 1900);

        T Pick<T>(params T[] values) => values[random.Next(values.Length)];
    }

    [Fact]
    public void A_page_from_memory_ends_when_its_data_is_large()
    {
        var recent = new RecentEvents(default);
        recent.Add([.. Enumerable.Range(1, 20).Select(row => Event(row, "lock", "a", "put"))]);

        var page = recent.TryRead(default, new FeedFilter { MayLag = true }, 1000)!;

        Assert.Equal((6, 6, true), (page.Events.Count, page.Next.Row, page.More));
    }

    [Fact]
    public void An_event_wakes_only_the_readers_that_select_it()
    {
        var recent = new RecentEvents(default);
        var locks = recent.AddSlice(new FeedFilter("lock")).News;
        var roles = recent.AddSlice(new FeedFilter("role")).News;
        recent.Add([Event(1, "lock", "a", "lock-expired")]);
        Assert.Equal((true, false), (locks.IsCompleted, roles.IsCompleted));
    }

    private static StoredEvent Event(int row, string kind, string key, string type)
        => new() { Position = new(0, row, 7), Id = default, Key = RecordKey.Create(kind, key), Version = 1, Type = type, Data = Data, At = default };

    private static FeedEvent Received(StoredEvent item)
        => new() { Cursor = "", Id = default, Kind = item.Key.Kind, Key = item.Key.Key, Version = 1, Type = item.Type, Data = "", At = default };
}
