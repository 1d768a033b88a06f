using System.Text.Json.Nodes;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Overview;

/// <summary>The whole cluster in one answer.</summary>
public sealed class OverviewTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_overview_counts_everything_and_names_what_needs_attention()
    {
        await using var host = SchemaHandler.Watch(await ActorsTestHost.StartAsync(actors => actors.AddEntity<Stock>().AddSaga<SellAtOnce>()));
        var empty = await ReadAsync(host);
        Assert.Equal((1, 0, 0), ((int)empty["silos"]!["active"]!, (int)empty["locks"]!["held"]!, (int)empty["sagas"]!["stuck"]!));

        await SendAsync(host, HttpMethod.Post, "/v1/locks/quiet/leases", new { owner = "a", ttlSeconds = 600 });
        await SendAsync(host, HttpMethod.Post, "/v1/locks/busy/leases", new { owner = "a", ttlSeconds = 600 });
        var waiting = SendAsync(host, HttpMethod.Post, "/v1/locks/busy/leases", new { owner = "b" }, ("Idempotency-Key", "b"), ("Prefer", "wait=30"));
        await SendAsync(host, HttpMethod.Put, "/v1/roles/led/candidates/a", new { ttlSeconds = 600 });
        await SendAsync(host, HttpMethod.Put, "/v1/roles/left/candidates/a", new { });
        await SendAsync(host, HttpMethod.Delete, "/v1/roles/left/candidates/a");
        await SendAsync(host, HttpMethod.Put, "/v1/groups/idle/members/a", new { partitions = 8 });
        await SendAsync(host, HttpMethod.Delete, "/v1/groups/idle/members/a");
        foreach (var id in (string[])["1", "2", "3"]) await SendAsync(host, HttpMethod.Put, $"/v1/sagas/sell-at-once/{id}", new { input = new { sku = "apple" } });

        var seen = await Eventually.ReadAsync(
            () => ReadAsync(host),
            overview => (int)overview["sagas"]!["stuck"]! >= 3 && (int)overview["locks"]!["waiting"]! >= 1);

        Assert.Equal("""{"held":2,"contended":1,"waiting":1}""", seen["locks"]!.ToJsonString());
        Assert.Equal("""{"led":1,"vacant":1}""", seen["roles"]!.ToJsonString());
        Assert.Equal("busy", (string)Assert.Single(seen["contendedLocks"]!.AsArray())!["name"]!);
        var vacant = Assert.Single(seen["vacantRoles"]!.AsArray())!;
        Assert.Equal(("left", true), ((string)vacant["role"]!, vacant["since"] is not null));
        var idle = Assert.Single(seen["vacantGroups"]!.AsArray())!;
        Assert.Equal(("idle", 8), ((string)idle["group"]!, (int)idle["partitions"]!));
        var problem = Assert.Single(seen["sagaProblems"]!.AsArray())!;
        Assert.Equal(("sell-at-once", "stuck", "sell", 3, false), (
            (string)problem["definition"]!, (string)problem["status"]!, (string)problem["step"]!, (int)problem["count"]!, (bool)problem["hasMore"]!));
        var stuck = JsonNode.Parse(await host.Http.GetStringAsync("/v1/sagas?status=stuck&order=updated-first", Cancel))!["items"]!;
        Assert.Equal((string)stuck[0]!["id"]!, (string)problem["id"]!);
        await SendAsync(host, HttpMethod.Delete, "/v1/locks/busy/leases/b");
        await waiting;
    }

    [Fact]
    public async Task Silos_are_listed_with_their_host_version_and_start()
    {
        var before = TimeProvider.System.GetUtcNow();
        await using var host = SchemaHandler.Watch(await ActorsTestHost.StartAsync());
        var silo = await Eventually.ReadAsync(
            async () => Assert.Single(JsonNode.Parse(await host.Http.GetStringAsync("/v1/cluster", Cancel))!["silos"]!.AsArray())!,
            listed => listed["host"] is not null);
        Assert.Equal((Environment.MachineName, "active"), ((string)silo["host"]!, (string)silo["status"]!));
        Assert.NotEmpty((string)silo["version"]!);
        Assert.InRange((DateTimeOffset)silo["startedAt"]!, before, TimeProvider.System.GetUtcNow());
    }

    [Fact]
    [SecondTier]
    public async Task Callers_within_a_second_share_an_overview()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var seen = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => host.Client.GetOverviewAsync(Cancel)));
        Assert.Single(seen.Select(one => one.At).Distinct());
        await Eventually.HoldsAsync(async () => (await host.Client.GetOverviewAsync(Cancel)).At != seen[0].At);
    }

    private static async Task<JsonNode> ReadAsync(ActorsTestHost host)
        => JsonNode.Parse(await host.Http.GetStringAsync("/v1/overview", Cancel))!;

    private static async Task SendAsync(ActorsTestHost host, HttpMethod method, string path, object? body = null, params (string Name, string Value)[] headers)
    {
        using var response = await host.Http.RequestAsync(method, path, body, [.. headers]);
        Assert.True(response.IsSuccessStatusCode || headers.Length > 0, await response.Content.ReadAsStringAsync(Cancel));
    }

    /// <summary>Sells what was never reserved, which the stock refuses.</summary>
    [Saga("sell-at-once")]
    internal sealed class SellAtOnce : SagaDefinition<SellAtOnceInput>
    {
        protected override void Build(SagaBuilder<SellAtOnceInput> saga) => saga
            .Pivot("restock", step => step.Do<Stock>(x => x.Input.Sku, _ => new Restock(1)))
            .Retriable("sell", step => step.Do<Stock>(x => x.Input.Sku, x => new Sell(x.Id)).Retry(new SagaRetry { Attempts = 1 }));
    }

    internal sealed record SellAtOnceInput(string Sku);
}
