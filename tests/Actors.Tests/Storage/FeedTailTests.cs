using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Storage;

public sealed class FeedTailTests
{
    [Fact]
    public async Task A_reader_has_not_caught_up_while_the_database_is_ahead_of_the_tail()
    {
        var time = new FakeTimeProvider();
        await using var database = new MemoryDatabase(TimeProvider.System);
        var tail = new FeedTail(database, time);
        var start = await database.FeedEndAsync(Cancel);
        var started = tail.WaitAsync(start, new FeedFilter(), Timeout.InfiniteTimeSpan, Cancel);
        await started.WaitAsync(Eventually.DefaultTimeout, Cancel);

        var polled = tail.WaitAsync(start, new FeedFilter(), Timeout.InfiniteTimeSpan, Cancel);
        await database.CommitAsync([Insert("polled")]);
        await Eventually.StepAsync(() => polled.IsCompleted, () => time.PassAsync(0.1));
        await database.CommitAsync([Insert("not-polled")]);

        var page = await tail.TryReadAsync(start, new FeedFilter(), 100, Cancel);
        Assert.True(page!.More || page.Events.Count == 2, "The page ends the feed without its last event.");
    }

    private static RecordWrite Insert(string key) => new()
    {
        Key = RecordKey.Create("entity/thing", key),
        Action = WriteAction.Insert,
        ExpectedVersion = 0,
        State = "{}",
        Events = [new NewEvent("made", "1")],
    };
}
