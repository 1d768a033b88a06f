using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>How operators find the sagas that need them, and those that go on by themselves.</summary>
public sealed class SagaListTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Sagas_are_found_by_their_step_and_by_whether_they_retry_it()
    {
        await using var host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(actors => actors.AddEntity<Stock>().AddSaga<SellPatiently>().AddSaga<SellOnce>()));
        foreach (var path in (string[])["sell-patiently/1", "sell-once/1", "sell-once/2"])
        {
            (await host.Http.PutAsJsonAsync($"/v1/sagas/{path}", new { input = new { sku = "apple" } }, Cancel)).EnsureSuccessStatusCode();
        }

        await Eventually.HoldsAsync(
            async () => await CountAsync(host, "retrying=true") >= 1 && await CountAsync(host, "status=stuck") >= 2);
        var second = (string?)(await ReadAsync(host, "/v1/sagas/sell-once/1"))["startedAt"];
        Assert.Equal(HttpStatusCode.BadRequest, (await host.Http.GetAsync("/v1/sagas?startedFrom=today", Cancel)).StatusCode);
        var expected = new Dictionary<string, int>
        {
            ["step=sell"] = 3,
            ["step=sell&status=stuck"] = 2,
            ["step=sell&status=stuck,running"] = 3,
            ["step=restock"] = 0,
            ["code=not-reserved"] = 3,
            ["code=not-reserved&status=stuck&step=sell"] = 2,
            ["code=timeout"] = 0,
            [$"startedFrom={second}"] = 2,
            [$"startedBefore={second}"] = 1,
            ["startedBefore=2020-01-01T00:00:00Z"] = 0,
            ["retrying=true"] = 1,
            ["retrying=true&step=sell"] = 1,
            ["retrying=true&status=stuck"] = 0,
        };
        foreach (var (query, count) in expected)
        {
            Assert.Equal((query, count), (query, await CountAsync(host, query)));
            Assert.Equal((query, count), (query, (await ReadAsync(host, $"/v1/sagas?{query}"))["items"]!.AsArray().Count));
        }

        Assert.Equal(["1", "1", "2"], await IdsAsync(host, "order=started-first"));
        Assert.Equal(["2", "1"], await IdsAsync(host, "order=started-last&limit=2"));
        Assert.Equal(["2", "1"], await IdsAsync(host, "order=started-last&status=stuck"));
        Assert.Equal(3, (await IdsAsync(host, "order=updated-first")).Count);
        Assert.Equal(HttpStatusCode.BadRequest, (await host.Http.GetAsync("/v1/sagas?order=updated-last&view=full", Cancel)).StatusCode);

        using var refused = await host.Http.PostAsync("/v1/sagas/actions/pause", null, Cancel);
        Assert.Equal(HttpStatusCode.BadRequest, refused.StatusCode);
        Assert.Equal("1 0 True", await RetryAsync(host, "?step=sell&limit=1"));
        Assert.Equal("0 0 False", await RetryAsync(host, "?definition=sell-patiently"));

        var saga = (await ReadAsync(host, "/v1/sagas?retrying=true"))["items"]![0]!;
        Assert.Equal(("sell-patiently", "running", 1), ((string)saga["definition"]!, (string)saga["status"]!, (int)saga["attempts"]!));
        Assert.InRange((DateTimeOffset)saga["nextAttemptAt"]! - (DateTimeOffset)saga["startedAt"]!, TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(90));
        Assert.Equal(["restock"], (await ReadAsync(host, "/v1/sagas/sell-patiently/1"))["result"]!.AsObject().Select(step => step.Key));
        Assert.Equal("1 0 False", await RetryAsync(host, "?retrying=true"));
    }

    private static async Task<int> CountAsync(ActorsTestHost host, string query) => (int)(await ReadAsync(host, $"/v1/sagas/count?{query}"))["count"]!;

    private static async Task<string> RetryAsync(ActorsTestHost host, string query)
    {
        using var response = await host.Http.PostAsJsonAsync($"/v1/sagas/actions/retry{query}", new { reason = "repaired" }, Cancel);
        var retried = JsonNode.Parse(await response.Content.ReadAsStringAsync(Cancel))!;
        return $"{retried["changed"]} {retried["notChanged"]} {retried["nextCursor"] is not null}";
    }

    private static async Task<List<string>> IdsAsync(ActorsTestHost host, string query)
        => [.. (await ReadAsync(host, $"/v1/sagas?{query}"))["items"]!.AsArray().Select(saga => (string)saga!["id"]!)];

    private static async Task<JsonNode> ReadAsync(ActorsTestHost host, string path) => JsonNode.Parse(await host.Http.GetStringAsync(path, Cancel))!;

    /// <summary>Sells what was never reserved. The stock refuses that, and the saga tries again after a minute.</summary>
    [Saga("sell-patiently")]
    internal sealed class SellPatiently : SagaDefinition<SellInput>
    {
        protected override void Build(SagaBuilder<SellInput> saga) => saga
            .Pivot("restock", step => step.Do<Stock>(x => x.Input.Sku, _ => new Restock(1)))
            .Retriable("sell", step => step.Do<Stock>(x => x.Input.Sku, x => new Sell(x.Id)).Retry(
                new SagaRetry { Delay = TimeSpan.FromMinutes(1), DelayMax = TimeSpan.FromMinutes(1), RetriedCodes = ["not-reserved"] }));
    }

    /// <summary>The same, but it is stuck at once.</summary>
    [Saga("sell-once")]
    internal sealed class SellOnce : SagaDefinition<SellInput>
    {
        protected override void Build(SagaBuilder<SellInput> saga) => saga
            .Pivot("restock", step => step.Do<Stock>(x => x.Input.Sku, _ => new Restock(1)))
            .Retriable("sell", step => step.Do<Stock>(x => x.Input.Sku, x => new Sell(x.Id)).Retry(new SagaRetry { Attempts = 1 }));
    }

    internal sealed record SellInput(string Sku);
}
