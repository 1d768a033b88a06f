using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;

namespace Actors.Tests.Storage;

public sealed class RecordStoreTests : IAsyncLifetime
{
    private readonly MemoryDatabase[] _databases = [new(TimeProvider.System), new(TimeProvider.System), new(TimeProvider.System)];
    private RecordStore _store = null!;

    public async ValueTask InitializeAsync()
    {
        _store = new RecordStore(_databases, new RecordStoreOptions(), TimeProvider.System);
        await _store.MigrateAsync(Cancel);
    }

    public ValueTask DisposeAsync() => _store.DisposeAsync();

    [Theory]
    [InlineData("a", 0xE6C632B61E964E1F % 1024)] // the published XXH3 of "a"
    [InlineData("order-7", 955)]
    [InlineData("x{order-7}", 955)]
    [InlineData("😀", 142)]
    public void A_key_has_the_slot_it_has_always_had(string key, ulong slot) => Assert.Equal((short)slot, Slots.Of(key));

    [Fact]
    public void Slots_are_split_into_neighbouring_ranges_that_cover_all()
    {
        for (var parts = 1; parts <= 9; parts++)
        {
            var ranges = SlotRange.Split(parts);
            Assert.Equal(Enumerable.Range(0, 1024), ranges.SelectMany(range => Enumerable.Range(range.First, range.Last - range.First + 1)));
        }
    }

    [Fact]
    public async Task Several_databases_are_one_store()
    {
        var keys = Enumerable.Range(0, 60).Select(number => RecordKey.Create("lock", $"k{number:00}")).ToArray();
        await Task.WhenAll(keys.Select(key => _store.CommitAsync(new RecordWrite
        {
            Key = key,
            Action = WriteAction.Insert,
            ExpectedVersion = 0,
            State = "{}",
            Due = DueChange.In(TimeSpan.Zero),
            Events = [new NewEvent("made", "{}")],
        })));
        foreach (var database in _databases) Assert.InRange(await database.CountAsync(new RecordQuery { Kind = "lock" }, Cancel), 1, 59);
        Assert.Equal(60, await _store.CountAsync(new RecordQuery { Kind = "lock" }, Cancel));
        var page = await _store.ListAsync(new RecordQuery { Kind = "lock", Limit = 25, After = keys[9] }, Cancel);
        Assert.Equal(keys.Skip(10).Take(25), page.Select(record => record.Key));
        Assert.Equal(60, (await Task.WhenAll(_store.ScanDue(SlotRange.All, 100, Cancel))).Sum(due => due.Count));
        foreach (var key in keys) Assert.NotNull((await _store.ReadAsync(key, Cancel)).Record);

        var seen = new List<RecordKey>();
        var cursor = FeedCursor.Start;
        while (await _store.ReadFeedAsync(cursor, new FeedFilter(), 7, Cancel) is { Events.Count: > 0 } read)
        {
            // A reader may stop at any event and go on from its cursor.
            seen.AddRange(read.Events.Take(3).Select(item => item.Event.Key));
            cursor = FeedCursor.TryParse(read.Events.Take(3).Last().Cursor.ToString())!;
        }

        Assert.Equal(keys, seen.Order());
    }

    [Fact]
    public async Task Readers_that_follow_the_end_of_the_feed_do_not_ask_the_database()
    {
        await using var store = new RecordStore([new TailOnly()], new RecordStoreOptions(), TimeProvider.System);
        await store.MigrateAsync(Cancel);
        var filter = new FeedFilter("lock") { MayLag = true };
        await AppendAsync(store, "first");
        var cursor = await store.FeedEndAsync(Cancel);

        // The first wait ends when the tail has started.
        await store.WaitForEventsAsync(cursor, TimeSpan.FromMinutes(1), Cancel);
        foreach (var key in new[] { "a", "b" })
        {
            await AppendAsync(store, key);
            await store.WaitForEventsAsync(cursor, TimeSpan.FromMinutes(1), Cancel);
            var read = await store.ReadFeedAsync(cursor, filter, 10, Cancel);
            Assert.Equal(key, Assert.Single(read.Events).Event.Key.Key);
            cursor = read.Next;
            Assert.Empty((await store.ReadFeedAsync(cursor, filter, 10, Cancel)).Events);
        }
    }

    [Fact]
    public async Task A_cursor_that_does_not_know_a_database_reads_it_from_its_beginning()
    {
        for (var i = 0; i < 30; i++) await AppendAsync(_store, $"k{i}");
        var cursor = FeedCursor.Start.With(_databases[0].Id, await _databases[0].FeedEndAsync(Cancel));
        var read = await _store.ReadFeedAsync(cursor, new FeedFilter(), 100, Cancel);
        Assert.Equal(30 - await _databases[0].CountAsync(new RecordQuery { Kind = "lock" }, Cancel), read.Events.Count);
    }

    [Fact]
    public async Task A_store_is_there_while_one_of_its_databases_is()
    {
        await using var one = new RecordStore([new Unreachable(), _databases[0]], new RecordStoreOptions(), TimeProvider.System);
        await one.PingAsync(Cancel);
        await using var none = new RecordStore([new Unreachable(), new Unreachable()], new RecordStoreOptions(), TimeProvider.System);
        await Assert.ThrowsAsync<IOException>(() => none.PingAsync(Cancel));
    }

    [Theory]
    [InlineData("")]
    [InlineData("x")]
    [InlineData("MTswLi0x")]
    [InlineData("MjswLjA")]
    [InlineData("é")]
    public void What_is_no_cursor_is_none(string text) => Assert.Null(FeedCursor.TryParse(text));

    private static Task<WriteResult> AppendAsync(RecordStore store, string key) => store.CommitAsync(
        new RecordWrite { Key = RecordKey.Create("lock", key), Action = WriteAction.Insert, ExpectedVersion = 0, State = "{}", Events = [new NewEvent("made", "{}")] });

    private sealed class TailOnly() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override Task<FeedPage> ReadFeedAsync(FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
            => filter.Kind is null ? base.ReadFeedAsync(after, filter, limit, cancellationToken) : throw new InvalidOperationException("A reader has asked the database.");
    }

    private sealed class Unreachable() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        public override Task PingAsync(CancellationToken cancellationToken) => Task.FromException(new IOException("The database cannot be reached."));
    }
}
