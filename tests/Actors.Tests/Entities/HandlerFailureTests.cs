using System.Text.Json.Nodes;
using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Entities;

/// <summary>A node with an entity whose handler throws, and a saga that calls it.</summary>
public sealed class TillHost : SharedHost
{
    protected override Task<ActorsTestHost> StartAsync()
        => ActorsTestHost.StartAsync(actors => actors.AddEntity<Till>().AddEntity<Safe>().AddSaga<Sale>());

    /// <summary>Throws for 0, and for an amount that it has had before.</summary>
    [Entity("till")]
    internal sealed class Till : Entity<TillState>, IHandle<Ring, int>
    {
        public HandlerResult<int> Handle(Ring command) => command.Cents == 0 || command.Cents == State.Last
            ? throw new InvalidOperationException("Ada's drawer is stuck.")
            : Update(new TillState { Sum = State.Sum + command.Cents, Last = command.Cents }, State.Sum + command.Cents).Emit(new Rung());
    }

    [Entity("safe")]
    internal sealed class Safe : Entity<TillState>, IHandle<Unlock, int>
    {
        public HandlerResult<int> Handle(Unlock command) => throw new FormatException(command.Code);
    }

    internal sealed record TillState
    {
        public int Sum { get; init; }

        public int Last { get; init; }
    }

    internal sealed record Ring(int Cents) : ICommand<Till, int>;

    internal sealed record Unlock([Secret] string Code) : ICommand<Safe, int>;

    internal sealed record Rung;

    [Saga("sale")]
    internal sealed class Sale : SagaDefinition<Ring>
    {
        protected override void Build(SagaBuilder<Ring> saga) => saga.Pivot(
            "ring",
            step => step.Do<Till>(x => x.Id, x => x.Input).Retry(new SagaRetry { Attempts = 2, Delay = TimeSpan.FromMilliseconds(1) }));
    }
}

/// <summary>What callers learn when a handler throws, and what they may then repeat.</summary>
public sealed class HandlerFailureTests(TillHost node) : IClassFixture<TillHost>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task An_HTTP_caller_learns_that_nothing_was_changed_but_not_the_message()
    {
        var (status, problem) = await HttpNode.SendAsync(
            node.Host, HttpMethod.Post, "/v1/entities/till/http/commands/ring", """{"cents":0}""");
        Assert.Equal((500, "handler-failed", false), (status, $"{problem!["code"]}", (bool)problem["retryable"]!));
        Assert.DoesNotContain("Ada", problem.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_NET_caller_gets_the_exception_and_its_place_and_can_repeat_the_request_later()
    {
        await RingAsync("net", 5, "first");
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => RingAsync("net", 5, "second"));
        Assert.Equal(("handler-failed", false), (WireNames.Of(refused.Code), refused.IsTransient));
        Assert.Matches(@"^InvalidOperationException at HandlerFailureTests.cs:\d+: Ada's drawer is stuck\.", refused.Message);

        await RingAsync("net", 1, "third");
        Assert.Equal(11, await RingAsync("net", 5, "second"));
    }

    [Fact]
    public async Task A_repeat_gets_its_reply_although_the_handler_throws_on_the_state_that_it_has_left()
    {
        node.Host.LoseReply("lost");
        Assert.Equal(5, await RingAsync("lost", 5, "once"));
    }

    [Fact]
    public async Task The_message_is_left_out_if_the_handler_has_a_secret()
    {
        var safe = Client.Entities.Get<TillHost.Safe>("safe");
        var refused = await Assert.ThrowsAsync<EntityRefusedException>(
            () => safe.ExecuteAsync(new TillHost.Unlock("sesame"), null, Cancel));
        Assert.DoesNotContain("sesame", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_saga_retries_and_then_knows_that_its_pivot_was_not_executed()
    {
        var saga = await Client.Sagas.StartAsync<TillHost.Sale>("saga", new TillHost.Ring(0), cancellationToken: Cancel);
        await node.Host.SettleAsync(cancellationToken: Cancel);
        var ended = await saga.DescribeAsync(Cancel);
        Assert.Equal((SagaStatus.Compensated, "handler-failed"), (ended.Status, ended.Error!.Code));
        Assert.Equal(2, (await saga.HistoryAsync(Cancel)).Max(entry => entry.Attempt));

        // As callers of 0.3.0 send it, which would take a refusal for final.
        var call = new CommandCall { Command = "ring", Body = """{"cents":0}""", RequestId = "old", RetriedCodes = [CommandCall.AnyCode] };
        var till = node.Host.Grains.GetGrain<IEntityGrain>(GrainIds.Of("entity/till", "saga"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => till.ExecuteAsync(call, Cancel));
        await Assert.ThrowsAsync<InvalidOperationException>(() => till.ExecuteAsync(call with { RetriedCodes = [] }, Cancel));
    }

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
        Assert.Equal(105, await RingAsync("batch", 5, $"{first[2]!["idempotencyKey"]}"));
    }

    [Fact]
    public async Task A_batch_in_another_order_executes_nothing_twice()
    {
        await SendBatchAsync("order", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        await RingAsync("order", 1, "between");

        var reordered = await SendBatchAsync("order", """{"cents":5}""", """{"cents":100}""", """{"cents":0}""");
        Assert.Equal(103, await RingAsync("order", 2, "after"));
        Assert.All(reordered, outcome => Assert.Equal(("request-id-reused", null), (CodeOf(outcome), outcome!["idempotencyKey"])));
    }

    // 0.3.0 derived the same ids, and stored no claim.
    [Fact]
    public async Task A_batch_that_0_3_0_began_executes_nothing_twice_without_its_failed_item()
    {
        await RingAsync("old", 100, "import-8#1/3");
        await RingAsync("old", 1, "between");

        var shortened = await SendBatchAsync("old", """{"cents":100}""", """{"cents":5}""");
        Assert.Equal(103, await RingAsync("old", 2, "after"));
        Assert.Equal(["request-id-reused", "request-id-reused"], shortened.Select(CodeOf));
    }

    [Theory]
    [InlineData("import-8#1/2")]
    [InlineData("between")]
    public async Task A_batch_that_0_3_0_executed_is_replayed_and_then_has_its_key(string otherRequestId)
    {
        var id = $"{Guid.NewGuid()}";
        await RingAsync(id, 100, "import-8#1/1");
        await RingAsync(id, 1, otherRequestId);

        var repeats = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => SendBatchAsync(id, """{"cents":100}""")));
        Assert.All(repeats, same => Assert.True((bool?)same[0]!["replayed"], same.ToJsonString()));

        await SendBatchAsync(id, """{"cents":100}""", """{"cents":5}""", """{"cents":6}""");
        Assert.Equal(103, await RingAsync(id, 2, "after"));
    }

    [Fact]
    public async Task Both_batches_that_0_3_0_executed_under_one_key_are_replayed()
    {
        await RingAsync("both", 100, "import-8#1/2");
        await RingAsync("both", 5, "import-8#1/1");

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
            await RingAsync(id, 2, "between");

            var reordered = await SendBatchAsync(id, [.. Enumerable.Reverse(order)]);
            Assert.Equal(sum, await RingAsync(id, 3, "after"));
            Assert.Contains("request-id-reused", reordered.Select(CodeOf));
        }
    }

    [Fact]
    public async Task An_invalid_item_can_be_corrected_in_its_place()
    {
        await SendBatchAsync("corrected", """{"cents":1},"ifVersion":-1""", """{"cents":100}""");
        await SendBatchAsync("corrected", """{"cents":1}""", """{"cents":100}""");
        Assert.Equal(103, await RingAsync("corrected", 2, "after"));
    }

    // A shortened batch that does not reach its entity reports such keys. A front end of 0.3.0 sends them too.
    [Fact]
    public async Task The_key_of_a_changed_batchs_item_is_refused_on_its_own_but_similar_keys_of_a_caller_are_not()
    {
        await SendBatchAsync("alone", """{"cents":100}""", """{"cents":0}""", """{"cents":5}""");
        await RingAsync("alone", 1, "mine#1/3");
        Assert.Equal(103, await RingAsync("alone", 2, "mine#1/2"));

        var refused = await Assert.ThrowsAsync<EntityRefusedException>(() => RingAsync("alone", 100, "import-8#1/2"));
        Assert.Equal(ActorsErrorCode.RequestIdReused, refused.Code);
    }

    [Fact]
    public async Task A_batch_has_its_key_also_if_its_first_item_has_failed()
    {
        var first = await SendBatchAsync("failed", """{"cents":0}""", """{"cents":5}""");
        await RingAsync("failed", 5, $"{first[1]!["idempotencyKey"]}");

        var shortened = await SendBatchAsync("failed", """{"cents":5}""");
        Assert.Equal("request-id-reused", $"{shortened[0]!["problem"]!["code"]}");
    }

    [Theory]
    [InlineData("lock", 503, "lock-held")]
    [InlineData("saga", 409, "saga-failed")]
    public async Task An_endpoint_of_the_application_answers_for_a_lock_timeout_and_a_failed_saga(string work, int status, string code)
    {
        var application = new ApplicationBuilder(node.Host.Services);
        application.UseActorsProblems().Run(_ => work == "lock" ? WaitForLockAsync() : WaitForSagaAsync());
        using var body = new MemoryStream();
        var context = new DefaultHttpContext { RequestServices = node.Host.Services, Response = { Body = body } };

        await application.Build()(context);
        Assert.Equal((status, code), (context.Response.StatusCode, $"{JsonNode.Parse(body.ToArray())!["code"]}"));

        async Task WaitForLockAsync()
        {
            await using var held = await Client.Locks.AcquireAsync("till", wait: Eventually.DefaultTimeout, cancellationToken: Cancel);
            await Client.Locks.AcquireAsync("till", wait: TimeSpan.Zero, cancellationToken: Cancel);
        }

        async Task WaitForSagaAsync()
        {
            var saga = await Client.Sagas.StartAsync<TillHost.Sale>("endpoint", new TillHost.Ring(0), cancellationToken: Cancel);
            await saga.ResultAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        }
    }

    private static string CodeOf(JsonNode? outcome) => $"{outcome!["problem"]?["code"]}";

    private Task<int> RingAsync(string id, int cents, string requestId)
        => Client.Entities.Get<TillHost.Till>(id)
            .ExecuteAsync(new TillHost.Ring(cents), new ExecuteOptions { RequestId = requestId }, Cancel);

    private async Task<JsonArray> SendBatchAsync(string id, params string[] bodies)
    {
        var items = bodies.Select(body => $$"""{"type":"till","id":"{{id}}","command":"ring","body":{{body}}}""");
        var batch = $$"""{"items":[{{string.Join(',', items)}}]}""";
        var (_, reply) = await HttpNode.SendAsync(node.Host, HttpMethod.Post, "/v1/batch/execute", batch, ("Idempotency-Key", "import-8"));
        return reply!["items"]!.AsArray();
    }
}
