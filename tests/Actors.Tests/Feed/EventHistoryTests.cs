using System.Text.Json.Nodes;
using Actors.Feed;
using Actors.Storage;
using Actors.Tests.Sagas;

namespace Actors.Tests.Feed;

public sealed class EventHistoryTests(GuardedSagaNode node) : IClassFixture<GuardedSagaNode>
{
    private const string Documents = "GET events/history?kind=entity/document";

    [Fact]
    public async Task The_events_of_a_record_are_found_behind_newer_ones_of_others()
    {
        await WriteAsync("old", "old", "old", "older", "new", "new", "new");

        var first = await node.OkAsync($"{Documents}&key=old&limit=2&prefix=&type=&cursor=");
        var second = await node.OkAsync($"{Documents}&key=old&limit=2&cursor={first["nextCursor"]}");

        var versions = Items(first).Concat(Items(second)).Select(item => (long)item["version"]!).ToList();
        Assert.Equal([versions[0], versions[0] - 1, versions[0] - 2], versions);
        Assert.Equal(["id", "kind", "key", "version", "type", "at", "by", "data"], Items(first)[0].Select(member => member.Key));
        Assert.Null(second["nextCursor"]);
    }

    [Fact]
    public async Task The_last_events_of_the_feed_are_counted_after_the_filter()
    {
        await WriteAsync("last-1", "last-2", "last-3", "other", "other");
        var batch = await node.Host.Client.Events.ReadAsync(new ReadFeed { After = "-2", Prefix = "last-" }, Cancel);
        Assert.Equal(["last-2", "last-3"], batch.Events.Select(read => read.Key));
    }

    [Fact]
    public async Task A_right_on_one_record_opens_its_history_and_no_other()
    {
        await WriteAsync("mine", "mine-too");
        var token = await node.TokenAsync("rita", "entities:read:document/mine", "locks:read:mine", "sagas:see:*");

        Assert.Single(Items(await node.OkAsync($"{Documents}&key=mine", token: token)));
        await node.OkAsync("GET events/history?kind=lock&key=mine", token: token);
        string[] others =
        [
            Documents, $"{Documents}&prefix=mine", $"{Documents}&key=mine-too", $"{Documents}&key=&prefix=mine",
            $"{Documents}&key=mine-too&prefix=mine", "GET events/history?key=mine", "GET events/history?kind=entity&key=mine",
            "GET events/history?kind=saga/order&key=mine", "GET events/history?kind=entity/access-token&key=mine",
        ];
        foreach (var request in others) Assert.Equal((request, 403), (request, (await node.SendAsync(request, token: token)).Status));
    }

    [Fact]
    public async Task Secrets_are_hidden_and_purged_data_is_gone()
    {
        await node.OkAsync("PUT entities/vault/hidden", "{'code':'4711'}");
        var filled = await node.OkAsync("GET events/history?kind=entity/vault&key=hidden");
        Assert.Equal("***", (string?)Assert.Single(Items(filled))["data"]!["code"]);

        const string Erased = "GET events/history?kind=entity/counter&key=erased";
        await node.OkAsync("POST entities/counter/erased/commands/add", "{'amount':3}");
        Assert.Equal(3, (int?)Assert.Single(Items(await node.OkAsync(Erased)))["data"]!["value"]);
        await node.OkAsync("POST entities/counter/erased/purge");
        var purged = Items(await node.OkAsync(Erased));
        Assert.Equal(FeedEvent.PurgedType, (string?)purged[^1]["type"]);
        Assert.All(purged, item => Assert.Null(item["data"]!["value"]));
    }

    [Fact]
    public async Task Audit_selects_what_operators_do()
    {
        await node.TokenAsync("audited", "locks:see:*");
        await WriteAsync("unaudited");
        var audit = await node.OkAsync("GET events/history?type=audit,lock-expired&limit=1");
        Assert.Equal("token-created", (string?)Assert.Single(Items(audit))["type"]);
    }

    [Theory]
    [InlineData("key=a", "invalid-request")]
    [InlineData("kind=saga&key=a", "invalid-request")]
    [InlineData("kind=lock&key=a/b", "invalid-key")]
    [InlineData("limit=1001", "invalid-request")]
    [InlineData("cursor=nonsense", "invalid-cursor")]
    public async Task A_wrong_request_is_refused(string query, string code) => await AssertRefusedAsync(query, code);

    [Fact]
    public async Task The_cursor_of_another_store_is_refused()
        => await AssertRefusedAsync($"cursor={FeedCursor.Start.With("0badf00d", new FeedPosition(0, 7, 0))}", "invalid-cursor");

    private static List<JsonObject> Items(JsonNode page) => [.. page["items"]!.AsArray().Select(item => item!.AsObject())];

    private async Task AssertRefusedAsync(string query, string code)
    {
        var (status, problem) = await node.SendAsync($"GET events/history?{query}");
        Assert.Equal((400, code), (status, (string?)problem!["code"]));
    }

    private async Task WriteAsync(params string[] ids)
    {
        foreach (var (number, id) in ids.Index()) await node.OkAsync($"PUT entities/document/{id}", $"{number}");
    }
}
