using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Actors.Tests.Subscriptions;
using Actors.Tests.Support;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Releases;

/// <summary>0.5.0 has stored the trace of an event as white space after its data.</summary>
public sealed class StoredTraceTests(DeliveryNode node) : IClassFixture<DeliveryNode>
{
    private const string Json = """{"number":1}""";

    private static readonly string Released = $"{Json}\t{new string(' ', 190)}\t";

    [Fact]
    public async Task An_event_that_was_stored_with_white_space_has_its_data_and_its_trace()
    {
        var key = RecordKey.Create("stream/released", "a");
        var write = new RecordWrite { Key = key, Action = WriteAction.Insert, ExpectedVersion = 0, Events = [new("noted", Released)] };
        await node.Host.Services.GetRequiredService<RecordStore>().CommitAsync(write);

        var batch = await Eventually.ReadAsync(
            () => node.Host.Client.Events.ReadAsync(new ReadFeed { After = "", Kind = key.Kind }, Cancel), read => !read.Events.IsEmpty);

        var only = Assert.Single(batch.Events);
        Assert.Equal((Json, "00-80000000000000000000000000000000-0000000000000001-01"), (only.Data, only.TraceParent));
    }

    // A silo of an earlier release makes commands and starts from the stored text. Their repeats must be recognized by any other.
    [Fact]
    public void A_request_has_the_same_hash_with_the_stored_text()
        => Assert.Equal(RequestIdentity.HashOf("append", Json), RequestIdentity.HashOf("append", Released));

    [Theory]
    [InlineData(' ')]
    [InlineData('\n')]
    public void Other_white_space_is_no_trace(char padding)
    {
        var stored = "{}".PadRight(500, padding);

        Assert.Equal((stored, null), StoredTrace.Split(stored));
    }
}
