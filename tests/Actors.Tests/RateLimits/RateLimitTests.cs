using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;
using Actors.RateLimits;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.RateLimits;

public sealed class RateLimitNode : IAsyncLifetime
{
    internal ActorsTestHost Host { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Host = await StartAsync(keysMax: 10_000);

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    /// <summary>A busy machine must not look like an outage.</summary>
    internal static Task<ActorsTestHost> StartAsync(int keysMax) => ActorsTestHost.StartAsync(silo: silo => silo
        .Configure<ActorsClientOptions>(client => client.AttemptTimeout = client.CallTimeout = TimeSpan.FromMinutes(1))
        .Services.AddSingleton(new BucketBudget(keysMax)));
}

public sealed class RateLimitTests(RateLimitNode node) : IClassFixture<RateLimitNode>
{
    private RateLimitClient Limits => node.Host.Client.RateLimits;

    [Fact]
    public async Task Each_key_gets_exactly_its_limit_among_concurrent_requests()
    {
        var limit = new RateLimit("exact", 7, TimeSpan.FromDays(1));
        string[] keys = ["", " ", "a", "A", "a/b", "\0", "ü", new string('x', 5000), new string('x', 5001)];

        var allowed = await Task.WhenAll(keys.Select(async key =>
        {
            var asking = Enumerable.Range(0, 50).Select(_ => Task.Run(() => Limits.AcquireAsync(limit, key, 1, Cancel)));
            return (await Task.WhenAll(asking)).Count(decision => decision.IsAllowed);
        }));

        Assert.All(allowed, count => Assert.Equal(7, count));
    }

    [Fact]
    public async Task A_bucket_outlasts_idle_hours_and_refills_evenly()
    {
        var limit = new RateLimit("idle", 4, TimeSpan.FromHours(8));
        await Limits.AcquireAsync(limit, "alice", 4, Cancel);

        await node.Host.AdvanceAsync(TimeSpan.FromHours(3));
        await node.Host.Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.FromMilliseconds(1), Cancel);

        Assert.Equal(1, (await Limits.AcquireAsync(limit, "alice", 0, Cancel)).Remaining);
    }

    [Fact]
    public async Task Http_shares_the_bucket_of_the_client_and_says_when_to_retry()
    {
        await Limits.AcquireAsync(new RateLimit("shared", 2, TimeSpan.FromHours(2)), "alice", 1, Cancel);
        const string body = """{"key":"alice","limit":2,"periodSeconds":7200}""";

        using var allowed = await PostAsync(node.Host, "shared", body);
        using var refused = await PostAsync(node.Host, "shared", body);

        Assert.Equal("""{"remaining":0}""", await allowed.Content.ReadAsStringAsync(Cancel));
        Assert.Equal((429, "rate-limited"), ((int)refused.StatusCode, await ReadAsync(refused, "code")));
        Assert.InRange(refused.Headers.RetryAfter!.Delta!.Value.TotalSeconds, 3400, 3600);
    }

    [Theory]
    [InlineData("""{"key":"a","limit":0,"periodSeconds":1}""", "'limit' is 0. Use 1 to 1,000,000")]
    [InlineData("""{"key":"a","limit":1,"periodSeconds":0}""", "'periodSeconds' is 0.")]
    [InlineData("""{"key":"a","limit":1,"periodSeconds":1e300}""", "from 0.1 to 86400")]
    [InlineData("""{"key":"a","limit":1,"periodSeconds":1,"permits":2}""", "Use 0 to 1")]
    [InlineData("""{"key":"a","limit":1,"periodSeconds":1,"permits":-1}""", "Use 0 to 1")]
    [InlineData("""{"key":null,"limit":1,"periodSeconds":1}""", "key")]
    [InlineData("""{"limit":1,"periodSeconds":1}""", "key")]
    [InlineData("""{"key":"a","limit":1,"periodSeconds":1,"permit":1}""", "permit")]
    public async Task Bad_input_says_what_is_wrong(string body, string detail)
    {
        using var response = await PostAsync(node.Host, "bad", body);

        Assert.Equal(400, (int)response.StatusCode);
        Assert.Contains(detail, await ReadAsync(response, "detail"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_full_silo_decides_new_keys_again_when_old_buckets_have_filled()
    {
        await using var full = await RateLimitNode.StartAsync(keysMax: 1);
        var limit = new RateLimit("full", 1, TimeSpan.FromHours(1));
        await full.Client.RateLimits.AcquireAsync(limit, "alice", 1, Cancel);

        using var response = await PostAsync(full, "full", """{"key":"bob","limit":1,"periodSeconds":3600}""");
        Assert.Equal((503, "overloaded"), ((int)response.StatusCode, await ReadAsync(response, "code")));
        Assert.True(await AskAsync() is { IsAllowed: true, Failure.Code: ActorsErrorCode.Overloaded });
        Assert.Contains("'full'", (await AskAsync()).Failure?.Detail, StringComparison.Ordinal);

        await full.AdvanceAsync(TimeSpan.FromHours(1));
        await Eventually.HoldsAsync(async () => (await AskAsync()).Failure is null);

        Task<RateLimitDecision> AskAsync() => full.Client.RateLimits.AcquireAsync(limit, "bob", 1, Cancel);
    }

    private static async Task<HttpResponseMessage> PostAsync(ActorsTestHost host, string name, string body)
    {
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        return await host.Http.PostAsync($"/v1/rate-limits/{name}/permits", content, Cancel);
    }

    private static async Task<string> ReadAsync(HttpResponseMessage response, string member)
        => (string)(await response.Content.ReadFromJsonAsync<JsonNode>(Cancel))![member]!;
}
