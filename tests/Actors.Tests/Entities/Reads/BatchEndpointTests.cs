using System.Text.Json.Nodes;
using Actors.Security;
using Actors.Tests.Sagas;

namespace Actors.Tests.Entities.Reads;

public sealed class BatchEndpointTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    [Fact]
    public async Task Each_command_has_its_own_outcome()
    {
        var reply = await ExecuteAsync(
        [
            Add("own"),
            "{'type':'counter','id':'own','command':'divide','body':{}}",
            "{'type':'counter','id':'own','command':'add','body':{'amount':'many'}}",
            "{'type':'nothing','id':'own','command':'add','body':{}}",
            Add("a/b"),
            Add("own", ",'ifVersion':0"),
            Add("missing", ",'ifExists':true"),
            Add("own", ",'fence':{'lock':'l','token':5}"),
            Add("own", ",'fence':{'lock':'l','token':4}"),
        ]);

        Assert.Equal([200, 404, 422, 404, 400, 412, 412, 200, 412], Statuses(reply));
        Assert.Equal(7, (int)reply["failed"]!);
        Assert.Equal(2, (int)reply["items"]![7]!["reply"]!["value"]!);
        Assert.Equal("stale-fencing-token", (string)reply["items"]![8]!["problem"]!["code"]!);
    }

    [Fact]
    public async Task The_commands_of_each_entity_are_executed_in_order()
    {
        var reply = await ExecuteAsync([.. Enumerable.Range(0, 200).Select(index => Add($"order-{index % 4}"))]);

        var values = reply["items"]!.AsArray().Select(item => (int)item!["reply"]!["value"]!);
        Assert.Equal(Enumerable.Range(0, 200).Select(index => (index / 4) + 1), values);
    }

    [Fact]
    public async Task A_repeated_batch_is_replayed()
    {
        string[] items = [Add("again-a", ",'idempotencyKey':'1'"), Add("again-b"), Add("again-a", ",'idempotencyKey':'2'")];
        await ExecuteAsync(items, key: "again");

        var reply = await ExecuteAsync(items, key: "again");

        var outcomes = reply["items"]!.AsArray().Select(item => ((bool)item!["replayed"]!, (int)item["reply"]!["value"]!));
        Assert.Equal([(true, 1), (true, 1), (true, 2)], outcomes);
    }

    [Fact]
    public async Task A_command_that_changed_nothing_does_not_undo_a_later_one_when_the_batch_is_repeated()
    {
        string[] items =
        [
            "{'type':'document','id':'replaced','command':'delete','body':{},'idempotencyKey':'1'}",
            "{'type':'document','id':'replaced','command':'put','body':{'value':1},'idempotencyKey':'2'}",
        ];
        await ExecuteAsync(items, key: "replace");

        await ExecuteAsync(items, key: "replace");

        Assert.Equal(1, (int)(await node.OkAsync("GET entities/document/replaced"))["state"]!);
    }

    [Fact]
    public async Task A_failed_item_names_the_key_with_which_it_is_executed_once()
    {
        var stranger = await node.TokenAsync("rene", "entities:write:counter/other");
        var failed = await ExecuteAsync([Add("continued")], stranger, key: "continued");
        await ExecuteAsync([Add("continued")], key: "continued");

        var reply = await ExecuteAsync([Add("continued", $",'idempotencyKey':'{failed["items"]![0]!["idempotencyKey"]}'")]);

        Assert.Equal((true, 1), ((bool)reply["items"]![0]!["replayed"]!, (int)reply["items"]![0]!["reply"]!["value"]!));
    }

    [Fact]
    public async Task An_item_with_its_own_key_can_be_repeated_alone()
    {
        await ExecuteAsync([Add("alone", ",'idempotencyKey':'k'")], key: "other");

        var single = await node.OkAsync("POST entities/counter/alone/commands/add", "{'amount':1}", key: "k");

        Assert.Equal(1, (int)single["value"]!);
    }

    [Fact]
    public async Task Rights_are_checked_for_each_command()
    {
        var token = await node.TokenAsync("wanda", "entities:write:counter/mine.*", "entities:read:counter/*");

        var reply = await ExecuteAsync([Add("mine.1"), Add("theirs")], token);

        Assert.Equal([200, 403], Statuses(reply));
        Assert.Equal(404, (await node.SendAsync("GET entities/counter/theirs")).Status);
    }

    [Fact]
    public async Task A_cached_entity_is_shown_only_to_callers_who_may_read_it()
    {
        const string read = "{'maxAgeSeconds':300,'items':[{'type':'counter','id':'shown'},{'type':'counter','id':'kept'}]}";
        var token = await node.TokenAsync("rita", "entities:read:counter/shown", "entities:see:counter/*");
        await ExecuteAsync([Add("shown"), Add("kept")]);
        Assert.Equal([200, 200], Statuses(await node.OkAsync("POST batch/read", read)));

        Assert.Equal([200, 403], Statuses(await node.OkAsync("POST batch/read", read, token)));
        Assert.Equal(403, (await node.SendAsync("GET entities/counter/kept?maxAgeSeconds=300", token: token)).Status);
        Assert.Equal(401, (await node.SendAsync("POST batch/read", read, "act_unknown")).Status);
    }

    [Fact]
    public async Task Secrets_are_hidden_in_replies_and_cached_reads()
    {
        const string read = "{'maxAgeSeconds':300,'items':[{'type':'vault','id':'v'}]}";
        JsonNode[] replies =
        [
            await ExecuteAsync(["{'type':'vault','id':'v','command':'put','body':{'value':{'code':'sesame'}}}"]),
            await node.OkAsync("POST batch/read", read),
            await node.OkAsync("POST batch/read", read),
            await node.OkAsync("GET entities/vault/v?maxAgeSeconds=300"),
        ];

        Assert.All(replies, reply => Assert.Contains("\"code\":\"***\"", reply.ToJsonString(), StringComparison.Ordinal));
        Assert.All(replies, reply => Assert.DoesNotContain("sesame", reply.ToJsonString(), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(AccessToken.TypeName)]
    [InlineData(ServiceKeys.TypeName)]
    [InlineData(UsedToken.TypeName)]
    public async Task Tokens_and_keys_are_out_of_reach(string type)
    {
        var executed = await ExecuteAsync([$"{{'type':'{type}','id':'x','command':'create','body':{{}}}}"]);
        var read = await node.OkAsync("POST batch/read", $"{{'items':[{{'type':'{type}','id':'x'}}]}}");

        Assert.All([executed, read], reply => Assert.Equal("unknown-entity-type", (string)reply["items"]![0]!["problem"]!["code"]!));
    }

    [Fact]
    public async Task Each_read_has_its_own_outcome()
    {
        await ExecuteAsync([Add("read")]);

        var reply = await node.OkAsync("POST batch/read", """
            {'items':[{'type':'counter','id':'read'},{'type':'counter','id':'none'},{'type':'counter','id':'read','minVersion':99999999999},
                      {'type':'counter','id':'read','minVersion':-1},{'type':'Counter','id':'read'}]}
            """);

        Assert.Equal([200, 404, 412, 400, 400], Statuses(reply));
        Assert.Equal(1, (int)reply["items"]![0]!["entity"]!["state"]!["value"]!);
    }

    [Fact]
    public async Task Ten_thousand_items_are_allowed()
    {
        var items = string.Join(',', Enumerable.Repeat("{'type':'counter','id':'none'}", 10_000));

        var reply = await node.OkAsync("POST batch/read", $"{{'maxAgeSeconds':300,'items':[{items}]}}");

        Assert.Equal(Enumerable.Repeat(404, 10_000), Statuses(reply));
    }

    [Fact]
    public async Task One_item_more_is_refused_and_nothing_is_executed()
    {
        var items = string.Join(',', Enumerable.Repeat(Add("too-many"), 10_001));

        var (status, problem) = await node.SendAsync("POST batch/execute", $"{{'items':[{items}]}}");

        Assert.Equal((413, 10_000), (status, (int)problem!["itemsMax"]!));
        Assert.Equal(404, (await node.SendAsync("GET entities/counter/too-many")).Status);
    }

    [Theory]
    [InlineData("null", "Item 1 is null")]
    [InlineData("{'type':'counter','id':'x','command':'add'}", "body")]
    [InlineData("{'type':'counter','id':7,'command':'add','body':{}}", "items[1].id")]
    [InlineData("{'type':'counter','id':null,'command':'add','body':{}}", "items[1].id")]
    [InlineData("{'type':'counter','id':'x','command':'add','body':{},'ifMatch':1}", "ifMatch")]
    public async Task A_malformed_item_refuses_the_whole_batch(string item, string named)
    {
        var (status, problem) = await node.SendAsync("POST batch/execute", $"{{'items':[{Add("malformed")},{item}]}}");

        Assert.Equal(400, status);
        Assert.Contains(named, (string)problem!["detail"]!, StringComparison.Ordinal);
        Assert.Equal(404, (await node.SendAsync("GET entities/counter/malformed")).Status);
    }

    [Fact]
    public async Task An_empty_batch_has_no_outcomes() => Assert.Empty(Statuses(await ExecuteAsync([])));

    private static string Add(string id, string more = "")
        => $"{{'type':'counter','id':'{id}','command':'add','body':{{'amount':1}}{more}}}";

    private static IEnumerable<int> Statuses(JsonNode reply) => reply["items"]!.AsArray().Select(item => (int)item!["status"]!);

    private Task<JsonNode> ExecuteAsync(string[] items, string? token = null, string? key = null)
        => node.OkAsync("POST batch/execute", $"{{'items':[{string.Join(',', items)}]}}", token, key);
}
