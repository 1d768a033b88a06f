using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>Lanes that are behind, and read the same events.</summary>
public sealed class BacklogPagesTests : IAsyncLifetime
{
    private const int Events = 2500;

    private static readonly FeedFilter[] Lanes =
        [.. SlotRange.Split(8).Select(slots => new FeedFilter { Slots = slots, MayLag = true, PassesLostEvents = true })];

    private readonly CountedDatabase _database = new();

    public async ValueTask InitializeAsync() => await _database.CommitAsync(
    [
        .. Enumerable.Range(0, Events).Select(number => new RecordWrite
        {
            Key = RecordKey.Create("entity/thing", $"{number}"),
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = "{}",
            Events = [new NewEvent("made", "1")],
        }),
    ]);

    public ValueTask DisposeAsync() => _database.DisposeAsync();

    [Theory]
    [InlineData(1000)]
    [InlineData(333)]
    public async Task Each_lane_gets_its_events_in_order_from_pages_that_are_read_once(int limit)
    {
        var backlog = new BacklogPages();
        foreach (var lane in Lanes)
        {
            List<StoredEvent> found = [];
            for (var page = new FeedPage([], default, Gone: false, More: true); page.More; found.AddRange(page.Events))
            {
                page = await ReadAsync(backlog, page.Next, lane, limit);
            }

            var stored = await _database.Stored.ReadFeedAsync(default, lane, Events, Cancel);
            Assert.Equal(stored.Events, found);
        }

        Assert.Equal(2, _database.FullPages);
    }

    [Fact]
    public async Task The_database_judges_a_cursor_whose_event_is_another_one()
    {
        var backlog = new BacklogPages();
        var position = (await ReadAsync(backlog, default, Lanes[0], 1000)).Events[0].Position;

        Assert.True((await ReadAsync(backlog, position with { Mark = position.Mark + 1 }, Lanes[0], 1000)).Gone);
    }

    [Fact]
    public async Task A_lane_that_never_waits_starts_the_tail_and_a_purge_drops_its_pages()
    {
        var tail = new FeedTail(_database, TimeProvider.System);
        await tail.TryReadAsync(default, Lanes[0], 1000, Cancel);
        await Eventually.HoldsAsync(() => tail.Backlog is not null);
        await ReadAsync(tail.Backlog!, default, Lanes[0], 1000);

        tail.Forget();
        await ReadAsync(tail.Backlog!, default, Lanes[0], 1000);

        Assert.Equal(2, _database.FullPages);
    }

    private Task<FeedPage> ReadAsync(BacklogPages backlog, FeedPosition after, FeedFilter lane, int limit)
        => backlog.ReadAsync(after, lane, limit, (all, size) => _database.ReadFeedAsync(after, all, size, Cancel));

    private sealed class CountedDatabase() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal IRecordDatabase Stored => Inner;

        internal int FullPages { get; private set; }

        public override async Task<FeedPage> ReadFeedAsync(
            FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        {
            var page = await Inner.ReadFeedAsync(after, filter, limit, cancellationToken);
            if (page.More) FullPages++;
            return page;
        }
    }
}
