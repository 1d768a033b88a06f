using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using Actors.RateLimits;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Faults.WebApis;

/// <summary>Two web APIs with ASP.NET Core's middleware, and a silo's HTTP API, use up the same buckets.</summary>
public sealed class RateLimitTests
{
    // A permit comes back after 4.8 hours, so every permit beyond the limit is an overshoot.
    private const int Limit = 5;
    private static readonly RateLimit Strict = new("api", Limit, TimeSpan.FromDays(1)) { AllowWhenUnavailable = false };
    private static readonly RateLimit Lenient = new("api", Limit, TimeSpan.FromDays(1));
    private static readonly string[] Keys = [.. Enumerable.Range(0, 48).Select(number => $"user-{number}")];

    private readonly ConcurrentDictionary<string, int> _allowed = new(StringComparer.Ordinal);

    [Fact]
    [Seconds(45)]
    public async Task A_kill_or_a_join_gives_a_key_at_most_one_more_bucket_and_an_outage_its_fallback()
    {
        await using var cluster = await ThreeSilos.StartAsync(new Dictionary<string, string> { ["Actors:Client:AttemptTimeout"] = "10s" });
        await using var first = await StartWebApiAsync(cluster);
        await using var second = await StartWebApiAsync(cluster);
        using var http = new HttpClient();
        var limits = first.Services.GetRequiredService<ActorsClient>().RateLimits;
        var victim = cluster.Silos[0];
        var survivor = cluster.Silos[1];

        await DrainAsync();
        Assert.All(Keys, key => Assert.InRange(_allowed.GetValueOrDefault(key), 1, Limit));
        Report("start");

        var shards = await Task.WhenAll(cluster.Silos.Select(CountShardsAsync));
        victim = cluster.Silos[Array.IndexOf(shards, shards.Max())];
        survivor = cluster.Silos.First(silo => silo != victim);
        _allowed.Clear();
        victim.Kill();
        await Eventually.StepAsync(async () => await CountSilosAsync(survivor) == 2, AskAllAsync);
        await DrainAsync();
        Assert.NotEmpty(_allowed);
        Assert.All(_allowed.Values, count => Assert.InRange(count, 1, Limit));
        Report("kill");

        _allowed.Clear();
        var joining = victim.StartAsync(Cancel);

        // The start has a deadline of its own.
        while (!joining.IsCompleted) await AskAllAsync();
        await joining;
        await DrainAsync();
        Assert.All(_allowed.Values, count => Assert.InRange(count, 1, Limit));
        Report("join");

        foreach (var silo in cluster.Silos) await silo.FreezeAsync(Cancel);
        var waited = Stopwatch.StartNew();
        for (var i = 0; i < 50; i++)
        {
            Assert.Equal(HttpStatusCode.OK, await GetAsync(first, "/lenient", Keys[0]));
            Assert.Equal(HttpStatusCode.TooManyRequests, await GetAsync(first, "/strict", Keys[0]));
        }

        // Only the first of them waits for the cluster.
        Assert.InRange(waited.Elapsed.TotalSeconds, 0, 20);
        foreach (var silo in cluster.Silos) await silo.ThawAsync(Cancel);
        await Eventually.HoldsAsync(async () => (await limits.AcquireAsync(Strict, Keys[0], 0, Cancel)).Failure is null);

        Task DrainAsync() => Eventually.StepAsync(AreAllEmptyAsync, AskAllAsync);

        async Task<bool> AreAllEmptyAsync()
        {
            var decisions = await Task.WhenAll(Keys.Select(key => limits.AcquireAsync(Strict, key, 0, Cancel)));
            return decisions.All(decision => decision is { IsAllowed: false, Failure: null });
        }

        Task AskAllAsync() => Task.WhenAll(Keys.Select(async key =>
        {
            // The pause leaves the processors to a silo that starts.
            await Task.Delay(Random.Shared.Next(500), Cancel);
            var statuses = await Task.WhenAll(GetAsync(first, "/strict", key), GetAsync(second, "/strict", key), PostAsync(survivor, key));
            Assert.All(statuses, status => Assert.Contains((int)status, (int[])[200, 429, 503]));
            foreach (var _ in statuses.Where(status => status == HttpStatusCode.OK)) _allowed.AddOrUpdate(key, 1, (_, count) => count + 1);
        }));

        async Task<HttpStatusCode> GetAsync(WebApplication app, string path, string key)
        {
            using var response = await http.GetAsync($"{app.Urls.First()}{path}?key={key}", Cancel);
            return response.StatusCode;
        }
    }

    private static async Task<HttpStatusCode> PostAsync(NodeProcess silo, string key)
    {
        var body = new { key, limit = Limit, periodSeconds = 86_400 };
        return (await silo.Http.SendAsync(HttpMethod.Post, "/v1/rate-limits/api/permits", body)).Status;
    }

    private static async Task<int> CountSilosAsync(NodeProcess silo)
        => (await silo.Http.TryGetAsync("/v1/cluster", TimeSpan.FromSeconds(5)))?.GetProperty("silos").GetArrayLength() ?? 0;

    private static async Task<int> CountShardsAsync(NodeProcess silo)
    {
        var lines = (await silo.Http.GetStringAsync("/metrics", Cancel)).Split('\n');
        var series = lines.Single(line => line.StartsWith("actors_ratelimit_activations_total", StringComparison.Ordinal));
        return int.Parse(series[(series.LastIndexOf('}') + 1)..].Trim().Split(' ')[0], CultureInfo.InvariantCulture);
    }

    private static async Task<WebApplication> StartWebApiAsync(ThreeSilos cluster)
    {
        var builder = cluster.CreateWebApi();
        builder.Services.AddRateLimiter(options =>
        {
            options.RejectionStatusCode = StatusCodes.Status429TooManyRequests;
            options.AddPolicy("api", context => context.RequestServices.GetRequiredService<ActorsClient>().RateLimits
                .GetPartition(context.Request.Path == "/strict" ? Strict : Lenient, $"{context.Request.Query["key"]}"));
        });
        var app = builder.Build();
        app.UseRateLimiter();
        app.MapGet("/{kind}", () => "allowed").RequireRateLimiting("api");
        await app.StartAsync(Cancel);
        return app;
    }

    private void Report(string after) => TestContext.Current.TestOutputHelper?.WriteLine(
        $"{after}: {_allowed.Count} of {Keys.Length} keys got {_allowed.Values.Sum()} permits");
}
