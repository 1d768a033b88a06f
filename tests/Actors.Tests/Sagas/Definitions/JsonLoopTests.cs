using System.Text.Json.Nodes;
using Actors.Tests.Outbound;
using Microsoft.AspNetCore.Http;

namespace Actors.Tests.Sagas;

/// <summary>Loops in JSON over HTTP, with a real service that returns the body that it gets.</summary>
public sealed class JsonLoopTests : IClassFixture<GuardedSagaNode>
{
    private const string Hold = "{'name':'hold','forEach':'{{input.lines}}','parallelism':2,"
        + "'do':{'url':'SERVICE/hold','body':{'sku':'{{item.sku}}','line':'{{index}}'}},"
        + "'undo':{'url':'SERVICE/free','body':{'line':'{{results.hold.line}}'}}}";

    private readonly GuardedSagaNode _node;
    private string _refused = "refused";

    public JsonLoopTests(GuardedSagaNode node)
    {
        _node = node;
        node.Service.Answer = (request, http) => request.Body.Contains(_refused, StringComparison.Ordinal)
            ? Receiver.StatusAsync(http, StatusCodes.Status422UnprocessableEntity)
            : http.Response.WriteAsync(request.Body);
    }

    [Fact]
    public async Task Equal_items_have_their_own_keys_and_each_undo_names_that_of_its_item()
    {
        await StartAsync("equal", Hold, "[{'sku':'a'},{'sku':'a'},{'sku':'refused'},{'sku':'a'},{'sku':'never'}]");

        await _node.ReachesAsync("equal", "compensated");

        var keys = _node.Sent("equal", "/hold", "Actors-Item").Zip(_node.Sent("equal", "/hold")).ToDictionary();
        var undos = _node.Sent("equal", "/free", "Actors-Item").Zip(_node.Sent("equal", "/free", "Actors-Undoes")).ToDictionary();
        Assert.Equal(4, keys.Values.Distinct().Count());
        Assert.Equal(keys.Where(key => key.Key != "2").ToDictionary(), undos);
        var frees = _node.Service.Requests.Where(request => request is { Path: "/free" } && request.Headers["Actors-Saga"] == "equal/1");
        Assert.All(frees, free => Assert.Equal($$"""{"line":{{free.Headers["Actors-Item"]}}}""", free.Body));
    }

    [Fact]
    public async Task A_later_loop_reads_the_results_and_a_retry_gives_only_its_refused_item_a_new_key()
    {
        const string Rest = ",{'name':'pay','class':'pivot','do':{'url':'SERVICE/pay','body':{'second':'{{results.hold.1.sku}}'}}},"
            + "{'name':'sell','class':'retriable','forEach':'{{results.hold}}','do':{'url':'SERVICE/sell','body':'sell {{item.sku}}'}}";
        _refused = "sell b";
        await StartAsync("later", Hold + Rest, "[{'sku':'a'},{'sku':'b'}]");
        await _node.ReachesAsync("later", "stuck", "sell");
        var items = (await _node.OkAsync("GET sagas/later/1/plan"))["steps"]![2]!["items"]!;
        Assert.Equal("""{"total":2,"done":1,"undone":0,"current":1,"statuses":["done","current"]}""", items.ToJsonString());
        Assert.Equal(1, (int?)(await _node.OkAsync("GET sagas/later/1"))["error"]!["item"]);

        _refused = "nothing";
        await _node.OkAsync("POST sagas/later/1/actions/retry");

        await _node.ReachesAsync("later", "completed");
        var result = (await _node.OkAsync("GET sagas/later/1"))["result"]!;
        Assert.Equal(("b", """["sell a","sell b"]"""), ((string?)result["pay"]!["second"], result["sell"]!.ToJsonString()));
        Assert.Equal(["0", "1", "1"], _node.Sent("later", "/sell", "Actors-Item").Order());
        Assert.Equal(3, _node.Sent("later", "/sell").Distinct().Count());
    }

    [Fact]
    public async Task The_items_of_a_secret_reach_the_service_and_are_not_shown()
    {
        const string Steps = "{'name':'get','class':'pivot','do':{'url':'SERVICE/get','body':{'cards':['4711-0815']},"
            + "'secretResults':['cards']}},"
            + "{'name':'use','class':'retriable','forEach':'{{results.get.cards}}','do':{'url':'SERVICE/use','body':{'card':'{{item}}'}}}";
        await StartAsync("secret", Steps, "[]");

        await _node.ReachesAsync("secret", "completed");

        Assert.Equal("""{"card":"4711-0815"}""", _node.Service.Requests.Single(request => request.Path == "/use").Body);
        Assert.DoesNotContain("4711-0815", (await _node.OkAsync("GET sagas/secret/1")).ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_result_that_is_no_array_makes_the_saga_stuck()
    {
        const string Get = "{'name':'get','class':'query','do':{'url':'SERVICE/get','body':{'lines':'none'}}},";
        await StartAsync("no-array", Get + Hold.Replace("input.lines", "results.get.lines", StringComparison.Ordinal), "[]");

        await _node.ReachesAsync("no-array", "stuck", "hold");

        Assert.Equal("invalid-items", (string?)(await _node.OkAsync("GET sagas/no-array/1"))["error"]!["code"]);
    }

    [Theory]
    [InlineData("null", 400, "is null or not an array")]
    [InlineData("{}", 400, "has the wrong type")]
    [InlineData("[{'sku':'a'},null]", 400, "Item 1 of the step 'hold' is null")]
    [InlineData("[{'sku':'a'},{'name':'b'}]", 400, "Item 1 of the step 'hold' cannot be used")]
    [InlineData("many", 413, "more than 1000 items")]
    public async Task A_bad_list_in_the_input_starts_no_saga(string lines, int status, string detail)
    {
        if (lines == "many") lines = $"[{string.Join(',', Enumerable.Repeat("{'sku':'a'}", 1001))}]";
        await DefineAsync("bad", Hold);

        var (refused, problem) = await _node.SendAsync("PUT sagas/bad/1", $"{{'input':{{'lines':{lines}}}}}");

        Assert.Equal(status, refused);
        Assert.Contains(detail, (string?)problem!["detail"], StringComparison.Ordinal);
        Assert.Equal(404, (await _node.SendAsync("GET sagas/bad/1")).Status);
    }

    private Task<JsonNode> DefineAsync(string definition, string steps)
        => _node.OkAsync($"PUT saga-definitions/{definition}/versions/1", $"{{'input':{{'lines':'array?'}},'steps':[{steps}]}}");

    private async Task StartAsync(string definition, string steps, string lines)
    {
        await DefineAsync(definition, steps);
        await _node.OkAsync($"PUT sagas/{definition}/1", $"{{'input':{{'lines':{lines}}}}}");
    }
}
