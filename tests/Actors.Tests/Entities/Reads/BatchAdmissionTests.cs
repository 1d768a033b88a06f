using System.Text.Json.Nodes;
using Actors.Hosting;
using Actors.Requests;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.Entities.Reads;

public sealed class BatchAdmissionTests(HttpNode node) : IClassFixture<HttpNode>
{
    private BatchMemory Memory => node.Host.Services.GetRequiredService<BatchMemory>();

    private long ResultBytesMax => node.Host.Services.GetRequiredService<IHeap>().Limit / 10;

    [Fact]
    [SecondTier]
    public async Task While_other_items_take_all_places_a_copy_is_returned_and_a_load_is_refused()
    {
        await node.SendAsync(HttpMethod.Put, "/v1/entities/document/cached", "1");
        await node.SendAsync(HttpMethod.Get, "/v1/entities/document/cached?maxAgeSeconds=300", null);
        var taken = 0;
        while (Memory.Places.Wait(0, TestContext.Current.CancellationToken)) taken++;

        var items = await ReadAsync("""{"maxAgeSeconds":300,"items":[{"type":"document","id":"cached"},{"type":"document","id":"x"}]}""");
        Memory.Places.Release(taken);

        Assert.Equal(200, (int)items[0]!["status"]!);
        Assert.Equal("overloaded", (string)items[1]!["problem"]!["code"]!);
    }

    [Fact]
    public async Task Results_count_until_their_batch_is_answered()
    {
        var command = """{"type":"counter","id":"kept","command":"add","body":{"amount":1}}""";
        await Eventually.HoldsAsync(() => HasRoomFor(ResultBytesMax - 1));
        Memory.Keep(ResultBytesMax - 1);

        // Only one of them has a key, so they share no call.
        var keyed = command.Replace("\"body\"", "\"idempotencyKey\":\"k\",\"body\"", StringComparison.Ordinal);
        var (_, reply) = await node.SendAsync(HttpMethod.Post, "/v1/batch/execute", $$"""{"items":[{{command}},{{keyed}}]}""");
        await Eventually.HoldsAsync(() => !Memory.IsFull);
        Memory.Release(ResultBytesMax - 1);

        Assert.Equal([200, 503], reply!["items"]!.AsArray().Select(item => (int)item!["status"]!));
    }

    private bool HasRoomFor(long bytes)
    {
        Memory.Keep(bytes);
        var hasRoom = !Memory.IsFull;
        Memory.Release(bytes);
        return hasRoom;
    }

    private async Task<JsonNode> ReadAsync(string batch)
        => (await node.SendAsync(HttpMethod.Post, "/v1/batch/read", batch)).Body!["items"]!;
}
