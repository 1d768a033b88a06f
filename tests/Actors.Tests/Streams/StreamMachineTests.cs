using Actors.Records;
using Actors.Streams;

namespace Actors.Tests.Streams;

public sealed class StreamMachineTests
{
    private static readonly DateTimeOffset Start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly PublishEvents Views = new("r-1", [new PublishedEvent("page-viewed", """{"number":1}"""), new PublishedEvent("page-viewed", """{"number":2}""")]);

    [Fact]
    public void A_record_stays_until_nothing_was_published_for_a_day()
    {
        var published = StreamMachine.Publish(new RecordImage<StreamState>(null, 7), Views, At(0), TimeSpan.FromDays(7));
        Assert.Equal((8, 2, TimeSpan.FromDays(1)), (published.Reply, published.Events.Length, published.Due.After));
        published = StreamMachine.Publish(new RecordImage<StreamState>(published.Next, 8), Views, At(20), TimeSpan.FromDays(7));

        var woken = StreamMachine.Wake(new RecordImage<StreamState>(published.Next, 9), At(24));
        Assert.Equal((published.Next, TimeSpan.FromHours(20)), (woken.Next, woken.Due.After));
        var removed = StreamMachine.Wake(new RecordImage<StreamState>(woken.Next, 10), At(44));
        Assert.True(removed is { Writes: true, Next: null, Events.Length: 0 });
    }

    private static Moment At(int hours) => new(TimeSpan.Zero, Start.AddHours(hours));
}
