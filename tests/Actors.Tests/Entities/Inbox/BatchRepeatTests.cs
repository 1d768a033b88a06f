using System.Text.Json.Nodes;
using Actors.Entities;
using Actors.Testing.Storage;
using Actors.Tests.Requests;
using Actors.Tests.Support;

namespace Actors.Tests.Entities.Inbox;

/// <summary>Batches that are sent again with their key, changed or not.</summary>
public sealed class BatchRepeatTests(TillHost node) : IClassFixture<TillHost>
{
    [Fact]
    public async Task A_batch_without_its_failed_item_executes_nothing_twice()
    {
        var first = await SendBatchAsync("batch", Cents(100), Cents(0), Cents(5));
        var shortened = await SendBatchAsync("batch", Cents(100), Cents(5));
        Assert.Equal(["request-id-reused", "request-id-reused"], shortened.Select(CodeOf));
        Assert.All(shortened, outcome => Assert.Null(outcome!["idempotencyKey"]));
        Assert.Equal(["", "handler-failed", "not-attempted"], first.Select(CodeOf));

        var same = await SendBatchAsync("batch", Cents(100), Cents(0), Cents(5));
        Assert.True((bool)same[0]!["replayed"]!);
        Assert.Equal(105, await node.RingAsync("batch", 5, $"{first[2]!["idempotencyKey"]}"));
    }

    [Fact]
    public async Task A_batch_in_another_order_executes_nothing_twice()
    {
        await SendBatchAsync("order", Cents(100), Cents(0), Cents(5));
        await node.RingAsync("order", 1, "between");

        var reordered = await SendBatchAsync("order", Cents(5), Cents(100), Cents(0));
        Assert.Equal(103, await node.RingAsync("order", 2, "after"));
        Assert.All(reordered, outcome => Assert.Equal(("request-id-reused", null), (CodeOf(outcome), outcome!["idempotencyKey"])));
    }

    // 0.3.0 derived the same ids, and stored no claim.
    [Fact]
    public async Task A_batch_that_0_3_0_began_is_protected_after_an_unchanged_repeat()
    {
        await node.RingAsync("old", 100, "import-8#1/3");
        await node.RingAsync("old", 1, "between");
        await SendBatchAsync("old", Cents(100), Cents(0), Cents(5));

        var shortened = await SendBatchAsync("old", Cents(100), Cents(5));
        Assert.Equal(103, await node.RingAsync("old", 2, "after"));
        Assert.Equal(["request-id-reused", "request-id-reused"], shortened.Select(CodeOf));
    }

    [Fact]
    public async Task A_batch_that_0_3_0_executed_is_replayed_and_then_has_its_key()
    {
        var id = $"{Guid.NewGuid()}";
        await node.RingAsync(id, 100, "import-8#1/1");
        await node.RingAsync(id, 1, "between");

        var repeats = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => SendBatchAsync(id, Cents(100))));
        Assert.All(repeats, same => Assert.True((bool?)same[0]!["replayed"], same.ToJsonString()));

        await SendBatchAsync(id, Cents(100), Cents(5), Cents(6));
        Assert.Equal(103, await node.RingAsync(id, 2, "after"));
    }

    [Fact]
    public async Task A_batch_of_0_3_0_gets_its_key_also_if_the_repeat_has_only_refusals()
    {
        await node.RingAsync("purged", 100, "import-8#1/2");
        await node.RingAsync("purged", 5, "import-8#2/2");
        await node.Host.Client.Entities.Get<TillHost.Till>("purged").PurgeAsync(cancellationToken: TestContext.Current.CancellationToken);

        Assert.Equal(["purged", "purged"], (await SendBatchAsync("purged", Cents(100), Cents(5))).Select(CodeOf));
        Assert.Equal(["request-id-reused"], (await SendBatchAsync("purged", Cents(100))).Select(CodeOf));
    }

    [Fact]
    public async Task A_batch_that_is_cut_to_an_item_without_a_change_is_refused()
    {
        await SendBatchAsync("read", Cents(-1), Cents(5));
        Assert.Equal(["request-id-reused"], (await SendBatchAsync("read", Cents(-1))).Select(CodeOf));
    }

    [Fact]
    public async Task Both_batches_that_0_3_0_executed_under_one_key_are_replayed()
    {
        await node.RingAsync("both", 100, "import-8#1/2");
        await node.RingAsync("both", 5, "import-8#1/1");

        await SendBatchAsync("both", Cents(100), Cents(0));
        Assert.True((bool?)(await SendBatchAsync("both", Cents(5)))[0]!["replayed"]);
    }

    [Theory]
    [InlineData("""{"cents":1},"idempotencyKey":"own" """, 106)]
    [InlineData("""{"cents":1},"ifVersion":-1""", 105)]
    [InlineData("""{"cents":1},"fence":{"token":0}""", 105)]
    public async Task An_item_is_not_executed_again_in_the_place_of_one_without_a_receipt(string other, int sum)
    {
        string[] items = [other, Cents(100)];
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
        await SendBatchAsync("corrected", """{"cents":1},"ifVersion":-1""", Cents(100));
        await SendBatchAsync("corrected", Cents(1), Cents(100));
        Assert.Equal(103, await node.RingAsync("corrected", 2, "after"));
    }

    // A shortened batch that does not reach its entity reports such keys. A front end of 0.3.0 sends them too.
    [Fact]
    public async Task The_key_of_a_changed_batchs_item_is_refused_on_its_own_but_similar_keys_of_a_caller_are_not()
    {
        await SendBatchAsync("alone", Cents(100), Cents(0), Cents(5));
        await node.RingAsync("alone", 1, "mine#1/3");
        Assert.Equal(103, await node.RingAsync("alone", 2, "mine#1/2"));

        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => node.RingAsync("alone", 100, "import-8#1/2"));
        Assert.Equal(ActorsErrorCode.RequestIdReused, refused.Code);
    }

    [Fact]
    public async Task The_keys_of_a_reordered_batchs_outcomes_execute_nothing_twice()
    {
        await SendBatchAsync("keys", Cents(100), Cents(0), Cents(5));
        await node.RingAsync("keys", 1, "between");

        await SendBatchAsync("keys", WithKey(5, "import-8#1/3"), WithKey(100, "import-8#2/3"), WithKey(0, "import-8#3/3"));
        Assert.Equal(103, await node.RingAsync("keys", 2, "after"));
    }

    [Fact]
    public async Task An_items_own_key_can_look_like_one_of_its_batch()
    {
        var outcomes = await SendBatchAsync("alike", Cents(100), WithKey(5, "import-8#1/2"), WithKey(6, "import-8#2/2"));
        Assert.Equal(["", "", ""], outcomes.Select(CodeOf));
    }

    // Such reads are not batched, so a few batches would fill the store's queue of queries.
    [Fact]
    public async Task New_batches_read_no_receipt_also_if_they_share_an_entity()
    {
        var reads = 0;
        node.Database.OnReceiptRead = key => Task.FromResult(key.Key == "new" ? Interlocked.Increment(ref reads) : 0);
        await Task.WhenAll(Enumerable.Range(1, 4).Select(n => SendUnderAsync($"key-{n}", "new", Cents(n), Cents(10 * n))));
        Assert.Equal((210, 0), (await node.RingAsync("new", 100, "after"), reads));

        await node.RingAsync("new", 100, "after");
        Assert.NotEqual(0, reads);
    }

    [Fact]
    public async Task Of_racing_batches_with_one_key_only_one_count_is_executed()
    {
        string[] items = [Cents(1), Cents(2), Cents(4), Cents(8)];
        for (var round = 0; round < 10; round++)
        {
            var id = $"race-{round}";
            var batches = await Task.WhenAll(Enumerable.Range(round, 12).Select(n => SendBatchAsync(id, items[(n % 4)..])));
            var count = Assert.Single(batches.Where(batch => CodeOf(batch[0]) == "").Select(batch => batch.Count).Distinct());

            foreach (var batch in batches)
            {
                Assert.All(batch, outcome => Assert.Equal(batch.Count == count ? "" : "request-id-reused", CodeOf(outcome)));
            }

            Assert.Equal(116 - (16 >> count), await node.RingAsync(id, 100, "after"));
        }
    }

    // The second batch shares the reply to its first item, so that item says nothing about its claim.
    [Fact]
    public async Task Of_racing_batches_with_gaps_in_other_places_only_one_is_executed()
    {
        const string gap = """{"cents":7},"ifVersion":-1""";
        var committing = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Database.OnCommit = writes
            => writes.Any(write => write.Key.Key == "gaps") && committing.TrySetResult() ? CommitFault.Delay : CommitFault.None;
        var first = SendBatchAsync("gaps", Cents(1), gap, Cents(100));
        await committing.Task.WaitAsync(Eventually.DefaultTimeout, TestContext.Current.CancellationToken);

        var second = await SendBatchAsync("gaps", Cents(1), Cents(100), gap);

        Assert.Equal(("", "request-id-reused"), (CodeOf((await first)[2]), CodeOf(second[1])));
        Assert.Equal(101, await node.RingAsync("gaps", -1, "after"));
    }

    [Fact]
    public async Task A_batch_has_its_key_also_if_its_first_item_has_failed()
    {
        var first = await SendBatchAsync("failed", Cents(0), Cents(5));
        await node.RingAsync("failed", 5, $"{first[1]!["idempotencyKey"]}");

        var shortened = await SendBatchAsync("failed", Cents(5));
        Assert.Equal("request-id-reused", $"{shortened[0]!["problem"]!["code"]}");
    }

    private static string Cents(int cents) => $$"""{"cents":{{cents}}}""";

    private static string WithKey(int cents, string key) => $$"""{"cents":{{cents}}},"idempotencyKey":"{{key}}" """;

    private static string CodeOf(JsonNode? outcome) => $"{outcome!["problem"]?["code"]}";

    private Task<JsonArray> SendBatchAsync(string id, params string[] bodies) => SendUnderAsync("import-8", id, bodies);

    private async Task<JsonArray> SendUnderAsync(string key, string id, params string[] bodies)
    {
        var items = bodies.Select(body => $$"""{"type":"till","id":"{{id}}","command":"ring","body":{{body}}}""");
        var batch = $$"""{"items":[{{string.Join(',', items)}}]}""";
        var (_, reply) = await HttpNode.SendAsync(node.Host, HttpMethod.Post, "/v1/batch/execute", batch, ("Idempotency-Key", key));
        return reply!["items"]!.AsArray();
    }
}
