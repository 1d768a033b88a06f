using System.Text.Json.Nodes;
using Actors.Tests.Requests;

namespace Actors.Tests.Entities.Inbox;

/// <summary>Batches that are sent again with their key, changed or not.</summary>
public sealed class BatchRepeatTests(TillHost node) : IClassFixture<TillHost>
{
    [Fact]
    public async Task A_batch_in_another_order_executes_nothing_twice_also_if_it_corrects_an_item()
    {
        await TrySendAsync("corrected", """{"cents":1},"ifVersion":-1""", Cents(100));
        await node.RingAsync("corrected", 2, "between");

        await TrySendAsync("corrected", Cents(100), Cents(1));

        Assert.InRange(await node.RingAsync("corrected", 3, "after"), 5, 106);
    }

    [Fact]
    public async Task Several_commands_for_one_entity_need_their_own_keys()
    {
        var (status, reply) = await TrySendAsync("several", WithKey(1, "own"), Cents(100));

        Assert.Equal(400, status);
        Assert.Contains("Item 1", $"{reply!["detail"]}", StringComparison.Ordinal);
        Assert.Equal(2, await node.RingAsync("several", 2, "after"));
    }

    [Fact]
    public async Task Items_with_their_own_keys_are_executed_once_in_any_order()
    {
        await SendAsync("own", WithKey(100, "a"), WithKey(0, "b"), WithKey(5, "c"));
        await node.RingAsync("own", 1, "between");

        var reordered = await SendAsync("own", WithKey(5, "c"), WithKey(100, "a"));

        Assert.Equal(["", ""], reordered.Select(CodeOf));
        Assert.Equal(108, await node.RingAsync("own", 2, "after"));
    }

    [Fact]
    public async Task The_only_item_of_an_entity_has_the_id_that_earlier_releases_gave_it()
    {
        await node.RingAsync("only", 100, "import-8#1/1");

        Assert.True((bool?)(await SendAsync("only", Cents(100)))[0]!["replayed"]);
        Assert.Equal(["request-id-reused"], (await SendAsync("only", Cents(5))).Select(CodeOf));
    }

    private static string Cents(int cents) => $$"""{"cents":{{cents}}}""";

    private static string WithKey(int cents, string key) => $$"""{"cents":{{cents}}},"idempotencyKey":"{{key}}" """;

    private static string CodeOf(JsonNode? outcome) => $"{outcome!["problem"]?["code"]}";

    private async Task<JsonArray> SendAsync(string id, params string[] bodies)
        => (await TrySendAsync(id, bodies)).Reply!["items"]!.AsArray();

    private async Task<(int Status, JsonNode? Reply)> TrySendAsync(string id, params string[] bodies)
    {
        var items = bodies.Select(body => $$"""{"type":"till","id":"{{id}}","command":"ring","body":{{body}}}""");
        var batch = $$"""{"items":[{{string.Join(',', items)}}]}""";
        return await HttpNode.SendAsync(node.Host, HttpMethod.Post, "/v1/batch/execute", batch, ("Idempotency-Key", "import-8"));
    }
}
