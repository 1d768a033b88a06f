using System.Text.Json.Nodes;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Releases;

/// <summary>Orders that 0.1.0 left at the step "reserve-stock".</summary>
public sealed class LegacySagaTests(LegacyNode node) : IClassFixture<LegacyNode>
{
    private const string Running = """{"status":"running","direction":"forward"}""";
    private const string UndoingDoubt = """{"status":"compensating","direction":"backward","undo":["reserve-stock","cancel-order"]}""";
    private const string Reserved = """{"cursor":2,"results":[{"step":"reserve-stock","value":{}}]}""";
    private const string RewrittenBy020 = """{"start":0,"version":0,"callSince":"0001-01-01T00:00:00+00:00"}""";

    private static string OlderThanReceipts => $$"""{"startedAt":"{{TimeProvider.System.GetUtcNow().AddHours(-2):O}}"}""";

    [Theory]
    [InlineData("old", "reserve-stock", "{}")]
    [InlineData("touched", "reserve-stock", RewrittenBy020)]
    [InlineData("resent", "0/reserve-stock", RewrittenBy020)]
    public async Task A_step_that_ran_without_being_recorded_does_not_run_again(string id, string step, string members)
    {
        const string reply = """{"available":8,"reserved":2,"sold":99}""";
        await PutReservationAsync(id, LegacyNode.Receipt($"saga/place-order/{id}/{step}", reply: reply));

        var saga = await RunAsync(id, Running, members);

        Assert.Equal(reply, saga["result"]!["reserve-stock"]!.ToJsonString());
    }

    [Fact]
    public async Task Targets_get_the_request_ids_that_the_saga_began_with()
    {
        await PutReservationAsync("ids");

        await RunAsync("ids", Running);

        var payment = RecordKey.Create("entity/payment", "ids");
        var found = await node.Store.ReadReceiptAsync(payment, "saga/place-order/ids/charge", TestContext.Current.CancellationToken);
        Assert.NotNull(found.Receipt);
    }

    [Theory]
    [InlineData("doubt", "reserve-stock", "{}")]
    [InlineData("doubt-resent", "0/reserve-stock", RewrittenBy020)]
    [InlineData("recorded", "reserve-stock", Reserved)]
    public async Task A_step_with_a_receipt_is_undone(string id, string step, string members)
    {
        await PutReservationAsync(id, LegacyNode.Receipt($"saga/place-order/{id}/{step}"));

        await RunAsync(id, UndoingDoubt, members);

        Assert.Equal(0, await ReservedAsync(id));
    }

    [Fact]
    public async Task A_step_that_changed_nothing_is_not_undone()
    {
        await PutReservationAsync("unchanged");

        await RunAsync("unchanged", UndoingDoubt, Reserved);

        Assert.Equal(2, await ReservedAsync("unchanged"));
    }

    [Fact]
    public async Task A_step_whose_receipt_may_have_expired_is_undone()
    {
        await PutReservationAsync("expired");

        await RunAsync("expired", UndoingDoubt, Reserved, OlderThanReceipts);

        Assert.Equal(0, await ReservedAsync("expired"));
    }

    [Fact]
    public async Task A_repeat_whose_receipt_may_have_expired_is_logged()
    {
        await PutReservationAsync("late");

        await RunAsync("late", Running, OlderThanReceipts);

        var lines = node.Host.Services.GetFakeLogCollector().GetSnapshot().Select(line => line.Message);
        Assert.Contains(lines, line => line.Contains("late' continues at step 'reserve-stock'", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_start_with_another_input_is_refused()
    {
        await RunAsync("input", """{"status":"completed"}""");

        var problem = await node.SendAsync(409, "PUT", "sagas/place-order/input", new { input = InputOf("input") with { Quantity = 3 } });

        Assert.Equal("saga-input-differs", (string?)problem["code"]);
    }

    [Fact]
    public async Task An_order_without_a_saga_is_not_placed_again()
    {
        await node.SendAsync(200, "POST", "entities/order/direct/commands/confirm", new { sku = "pear", quantity = 2, total = 9.5 });

        var problem = await node.SendAsync(409, "POST", "entities/order/direct/commands/open", new Open("other", "apple", 1, 1));

        Assert.Equal("already-placed", (string?)problem["code"]);
    }

    [Fact]
    public void New_sagas_do_not_start_with_superseded_steps()
    {
        var registry = new SagaRegistry([new(typeof(PlaceUnopenedOrder)), new(typeof(PlaceOrder))]);

        Assert.Equal("open-order", registry.Newest("place-order")!.Plan.Steps[0].Name);
    }

    [Fact]
    public void Superseded_steps_need_a_replacement()
    {
        var registry = new SagaRegistry([new(typeof(PlaceUnopenedOrder))]);

        Assert.Contains("no class replaces it", Assert.Single(registry.Faults), StringComparison.Ordinal);
    }

    private static PlaceOrderInput InputOf(string id) => new(id, id, 2, 9.5m, "4242");

    private Task PutReservationAsync(string id, params NewReceipt[] receipts)
        => node.PutEntityAsync("stock", id, $$"""{"available":8,"reservations":{"{{id}}":2},"reserved":2,"sold":0}""", receipts);

    private async Task<int> ReservedAsync(string id) => (int)(await node.GetAsync($"entities/stock/{id}"))["state"]!["reserved"]!;

    /// <summary>Stores a saga with the members of these objects, and waits for its end.</summary>
    private async Task<JsonNode> RunAsync(string id, params string[] members)
    {
        var input = SecretJson.Reveal(ActorsJson.Write(InputOf(id)));
        var state = new JsonObject
        {
            ["definition"] = "place-order",
            ["definitionVersion"] = 1,
            ["planHash"] = "1cd8294604b30d2b1fb52dd00765bf1f",
            ["input"] = JsonNode.Parse(input),
            ["inputHash"] = $"{LegacyNode.Hash(input):N}",
            ["cursor"] = 1,
            ["step"] = "reserve-stock",
            ["startedAt"] = TimeProvider.System.GetUtcNow(),
            ["updatedAt"] = TimeProvider.System.GetUtcNow(),
        };
        foreach (var (name, value) in members.SelectMany(json => JsonNode.Parse(json)!.AsObject())) state[name] = value!.DeepClone();
        await node.PutAsync("saga/place-order", id, state.ToJsonString());
        return await Eventually.ReadAsync(
            () => node.GetAsync($"sagas/place-order/{id}"), saga => (string?)saga["status"] is "completed" or "compensated");
    }
}
