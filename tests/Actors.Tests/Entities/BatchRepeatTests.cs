using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.Tests.Requests;

namespace Actors.Tests.Entities;

/// <summary>Batches that are sent again with their key, changed or not.</summary>
public sealed class BatchRepeatTests(TillHost node) : IClassFixture<TillHost>
{
    [Fact]
    public async Task A_batch_without_its_failed_item_executes_nothing_twice()
    {
        var first = await SendBatchAsync("batch", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        var shortened = await SendBatchAsync("batch", """{"cents":100}""", """{"cents":5}""");
        Assert.Equal(["request-id-reused", "request-id-reused"], shortened.Select(CodeOf));
        Assert.All(shortened, outcome => Assert.Null(outcome!["idempotencyKey"]));
        Assert.Equal(["", "handler-failed", "not-attempted"], first.Select(CodeOf));

        var same = await SendBatchAsync("batch", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        Assert.True((bool)same[0]!["replayed"]!);
        Assert.Equal(105, await node.RingAsync("batch", 5, $"{first[2]!["idempotencyKey"]}"));
    }

    [Fact]
    public async Task A_batch_in_another_order_executes_nothing_twice()
    {
        await SendBatchAsync("order", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        await node.RingAsync("order", 1, "between");

        var reordered = await SendBatchAsync("order", """{"cents":5}""", """{"cents":100}""", """{"cents":0}""");
        Assert.Equal(103, await node.RingAsync("order", 2, "after"));
        Assert.All(reordered, outcome => Assert.Equal(("request-id-reused", null), (CodeOf(outcome), outcome!["idempotencyKey"])));
    }

    // 0.3.0 derived the same ids, and stored no claim.
    [Fact]
    public async Task A_batch_that_0_3_0_began_executes_nothing_twice_without_its_failed_item()
    {
        await node.RingAsync("old", 100, "import-8#1/3");
        await node.RingAsync("old", 1, "between");

        var shortened = await SendBatchAsync("old", """{"cents":100}""", """{"cents":5}""");
        Assert.Equal(103, await node.RingAsync("old", 2, "after"));
        Assert.Equal(["request-id-reused", "request-id-reused"], shortened.Select(CodeOf));
    }

    [Theory]
    [InlineData("import-8#1/2")]
    [InlineData("between")]
    public async Task A_batch_that_0_3_0_executed_is_replayed_and_then_has_its_key(string otherRequestId)
    {
        var id = $"{Guid.NewGuid()}";
        await node.RingAsync(id, 100, "import-8#1/1");
        await node.RingAsync(id, 1, otherRequestId);

        var repeats = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => SendBatchAsync(id, """{"cents":100}""")));
        Assert.All(repeats, same => Assert.True((bool?)same[0]!["replayed"], same.ToJsonString()));

        await SendBatchAsync(id, """{"cents":100}""", """{"cents":5}""", """{"cents":6}""");
        Assert.Equal(103, await node.RingAsync(id, 2, "after"));
    }

    [Fact]
    public async Task Both_batches_that_0_3_0_executed_under_one_key_are_replayed()
    {
        await node.RingAsync("both", 100, "import-8#1/2");
        await node.RingAsync("both", 5, "import-8#1/1");

        await SendBatchAsync("both", """{"cents":100}""", """{"cents":0}""");
        Assert.True((bool?)(await SendBatchAsync("both", """{"cents":5}"""))[0]!["replayed"]);
    }

    [Theory]
    [InlineData("""{"cents":1},"idempotencyKey":"own" """, 106)]
    [InlineData("""{"cents":1},"ifVersion":-1""", 105)]
    [InlineData("""{"cents":1},"fence":{"token":0}""", 105)]
    public async Task An_item_is_not_executed_again_in_the_place_of_one_without_a_receipt(string other, int sum)
    {
        string[] items = [other, """{"cents":100}"""];
        foreach (var order in new[] { items, [.. Enumerable.Reverse(items)] })
        {
            var id = $"{Guid.NewGuid()}";
            await SendBatchAsync(id, order);
            await node.RingAsync(id, 2, "between");

            var reordered = await SendBatchAsync(id, [.. Enumerable.Reverse(order)]);
            Assert.Equal(sum, await node.RingAsync(id, 3, "after"));
            Assert.Contains("request-id-reused", reordered.Select(CodeOf));
        }
    }

    [Fact]
    public async Task An_invalid_item_can_be_corrected_in_its_place()
    {
        await SendBatchAsync("corrected", """{"cents":1},"ifVersion":-1""", """{"cents":100}""");
        await SendBatchAsync("corrected", """{"cents":1}""", """{"cents":100}""");
        Assert.Equal(103, await node.RingAsync("corrected", 2, "after"));
    }

    // A shortened batch that does not reach its entity reports such keys. A front end of 0.3.0 sends them too.
    [Fact]
    public async Task The_key_of_a_changed_batchs_item_is_refused_on_its_own_but_similar_keys_of_a_caller_are_not()
    {
        await SendBatchAsync("alone", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        await node.RingAsync("alone", 1, "mine#1/3");
        Assert.Equal(103, await node.RingAsync("alone", 2, "mine#1/2"));

        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => node.RingAsync("alone", 100, "import-8#1/2"));
        Assert.Equal(ActorsErrorCode.RequestIdReused, refused.Code);
    }

    [Fact]
    public async Task The_keys_of_a_reordered_batchs_outcomes_execute_nothing_twice()
    {
        await SendBatchAsync("keys", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        await node.RingAsync("keys", 1, "between");

        await SendBatchAsync("keys", WithKey(5, "import-8#1/3"), WithKey(100, "import-8#2/3"), WithKey(0, "import-8#3/3"));
        Assert.Equal(103, await node.RingAsync("keys", 2, "after"));
    }

    [Fact]
    public async Task An_items_own_key_can_look_like_one_of_its_batch()
    {
        var outcomes = await SendBatchAsync("alike", """{"cents":100}""", WithKey(5, "import-8#1/2"), WithKey(6, "import-8#2/2"));
        Assert.Equal(["", "", ""], outcomes.Select(CodeOf));
    }

    [Fact]
    public async Task A_batch_has_its_key_also_if_its_first_item_has_failed()
    {
        var first = await SendBatchAsync("failed", """{"cents":0}""", """{"cents":5}""");
        await node.RingAsync("failed", 5, $"{first[1]!["idempotencyKey"]}");

        var shortened = await SendBatchAsync("failed", """{"cents":5}""");
        Assert.Equal("request-id-reused", $"{shortened[0]!["problem"]!["code"]}");
    }

    private static string WithKey(int cents, string key) => $$"""{"cents":{{cents}}},"idempotencyKey":"{{key}}" """;

    private static string CodeOf(JsonNode? outcome) => $"{outcome!["problem"]?["code"]}";

    private async Task<JsonArray> SendBatchAsync(string id, params string[] bodies)
    {
        var items = bodies.Select(body => $$"""{"type":"till","id":"{{id}}","command":"ring","body":{{body}}}""");
        var batch = $$"""{"items":[{{string.Join(',', items)}}]}""";
        var (_, reply) = await HttpNode.SendAsync(node.Host, HttpMethod.Post, "/v1/batch/execute", batch, ("Idempotency-Key", "import-8"));
        return reply!["items"]!.AsArray();
    }
}
