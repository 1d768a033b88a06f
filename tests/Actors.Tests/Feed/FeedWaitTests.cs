using Actors.Feed;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Feed;

public sealed class FeedWaitTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task A_local_commit_reaches_a_waiting_reader_without_a_poll(int heldReads)
    {
        await using var database = new WatchedFeed();
        await using var store = new RecordStore([database], new RecordStoreOptions(), new FakeTimeProvider());
        await store.MigrateAsync(Cancel);
        var end = await store.FeedEndAsync(Cancel);

        // The first wait ends when the tail has started.
        await WaitAsync();
        await Eventually.HoldsAsync(() => database.TailReads > 0);
        var waiting = WaitAsync();
        database.HeldReads = heldReads;
        await store.CommitAsync(Insert("a", "1"));
        Assert.True(await waiting);

        Task<bool> WaitAsync() => store.WaitForEventsAsync(end, TimeSpan.FromHours(1), Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    [Fact]
    public async Task A_reader_that_matches_nothing_does_not_scan_the_database_when_events_overflow_the_memory()
    {
        await using var database = new WatchedFeed();
        await using var host = await ActorsTestHost.StartAsync(actors => actors.UseDatabase(database));
        var store = host.Services.GetRequiredService<RecordStore>();
        var request = new ReadFeed { Prefix = "rare", Wait = TimeSpan.FromMilliseconds(50) };
        await store.CommitAsync(Insert("first", "1"));
        await Eventually.HoldsAsync(async () => (await ReadAsync()).Events.IsEmpty && database.TailReads > 0);

        // If the last read ended before the tail started, the tail does not know the filter yet.
        await ReadAsync();
        var scans = database.Scans;
        var large = new NewEvent("made", new string('1', 500_000));
        await store.CommitAsync(Insert("other", "1") with { Events = [.. Enumerable.Repeat(large, 20)] });
        await store.CommitAsync(Insert("rare", "1"));
        var found = await Eventually.ReadAsync(ReadAsync, batch => !batch.Events.IsEmpty);
        Assert.Equal(("rare", scans), (found.Events.Single().Key, database.Scans));

        async Task<FeedBatch> ReadAsync()
        {
            var batch = await host.Client.Events.ReadAsync(request, Cancel);
            request = request with { After = batch.Next };
            return batch;
        }
    }

    private static RecordWrite Insert(string key, string data) => new()
    {
        Key = RecordKey.Create("thing", key),
        Action = WriteAction.Insert,
        ExpectedVersion = 0,
        State = "{}",
        Events = [new NewEvent("made", data)],
    };

    private sealed class WatchedFeed() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System))
    {
        internal int TailReads { get; private set; }

        internal int Scans { get; private set; }

        /// <summary>For how many reads an unfinished commit holds new events back.</summary>
        internal int HeldReads { get; set; }

        public override async Task<FeedPage> ReadFeedAsync(
            FeedPosition after, FeedFilter filter, int limit, CancellationToken cancellationToken)
        {
            var page = await base.ReadFeedAsync(after, filter, limit, cancellationToken);
            if (filter.KeyPrefix.Length > 0) Scans++;
            else TailReads++;
            return page.Events.Count > 0 && HeldReads-- > 0 ? new FeedPage([], after, Gone: false, Held: TimeSpan.FromTicks(1)) : page;
        }
    }
}
