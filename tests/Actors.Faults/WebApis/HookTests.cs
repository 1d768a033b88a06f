using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Actors.Faults.WebApis;

/// <summary>A web API with the health check, whose users are services with their tokens. The silos export their logs.</summary>
public sealed class HookTests
{
    private const string Card = "4000000000000002";

    private readonly ConcurrentQueue<string> _logs = [];

    [Fact]
    [Seconds(35)]
    public async Task Health_users_service_tokens_and_logs_outlive_the_kill_of_a_silo()
    {
        await using var collector = await StartCollectorAsync();
        await using var cluster = await ThreeSilos.StartAsync(new Dictionary<string, string>
        {
            ["OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"] = $"{collector.Urls.First()}/v1/logs",
            ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
            ["OTEL_BLRP_SCHEDULE_DELAY"] = "100",
        });
        await using var app = await StartWebApiAsync(cluster);
        var tokens = app.Services.GetRequiredService<ServiceTokens>();
        using var signed = new HttpClient(new ServiceTokenHandler(tokens, "billing") { InnerHandler = new SocketsHttpHandler() });
        using var anonymous = new HttpClient { BaseAddress = signed.BaseAddress = new Uri(app.Urls.First()) };
        await Eventually.HoldsAsync(async () => await HealthAsync() == "Healthy");
        await Eventually.HoldsAsync(() => Record.Exception(() => tokens.CreateFor("billing")) is null, "the key is published");
        await ShopLoad.StockAsync(cluster.Silos[0].Http);

        cluster.Silos[2].Kill();

        await Eventually.HoldsAsync(async () => await HealthAsync() == "Healthy");
        var order = new { input = new { orderId = "o-1", sku = "apple", quantity = 1, total = 5, card = Card } };
        await Eventually.HoldsAsync(
            async () => (int)(await signed.SendAsync(HttpMethod.Put, "/v1/sagas/place-order/o-1", order)).Status < 300);
        await Eventually.HoldsAsync(async () => (await signed.SendAsync(HttpMethod.Get, "/v1/locks")).Status == HttpStatusCode.Forbidden);
        Assert.Equal(HttpStatusCode.Unauthorized, (await anonymous.SendAsync(HttpMethod.Get, "/v1/sagas/place-order/o-1")).Status);
        Assert.Contains("\"by\":\"user/billing\"", await ReadFirstEventAsync(cluster.Silos[0]), StringComparison.Ordinal);

        await Eventually.HoldsAsync(() => _logs.Any(batch => batch.Contains("card-declined", StringComparison.Ordinal)));
        Assert.DoesNotContain(_logs, batch => batch.Contains(Card, StringComparison.Ordinal));

        foreach (var silo in cluster.Silos.Take(2)) await silo.FreezeAsync(Cancel);
        var waited = Stopwatch.StartNew();
        Assert.Equal("Unhealthy", await HealthAsync());

        // A call would otherwise take 10 s.
        Assert.InRange(waited.Elapsed.TotalSeconds, 0, 8);
        foreach (var silo in cluster.Silos.Take(2)) await silo.ThawAsync(Cancel);
        await Eventually.HoldsAsync(async () => await HealthAsync() == "Healthy");

        async Task<string> HealthAsync()
        {
            using var response = await anonymous.GetAsync("/health", Cancel);
            return await response.Content.ReadAsStringAsync(Cancel);
        }
    }

    [Fact]
    [Seconds(25)]
    public async Task A_web_api_stays_healthy_whichever_silo_is_frozen()
    {
        await using var cluster = await ThreeSilos.StartAsync(new Dictionary<string, string>());
        var builder = cluster.CreateWebApi();

        // Room for a busy machine, and less than the cluster takes to remove a silo.
        builder.Services.AddHealthChecks().AddActors(timeout: TimeSpan.FromSeconds(5));
        await using var app = builder.Build();
        await app.StartAsync(Cancel);
        var health = app.Services.GetRequiredService<HealthCheckService>();
        await Eventually.HoldsAsync(async () => (await health.CheckHealthAsync(Cancel)).Status == HealthStatus.Healthy);

        foreach (var silo in cluster.Silos)
        {
            await silo.FreezeAsync(Cancel);
            var report = await health.CheckHealthAsync(Cancel);
            await silo.ThawAsync(Cancel);

            Assert.True(report.Status == HealthStatus.Healthy, $"{silo.Url}: {report.Entries["actors"].Description}");
        }
    }

    private static async Task<string> ReadFirstEventAsync(NodeProcess silo)
    {
        using var events = new StreamReader(await silo.Http.GetStreamAsync("/v1/events?kind=saga/place-order&after=", Cancel));
        var line = await Eventually.ReadAsync(
            () => events.ReadLineAsync(Cancel).AsTask(), line => line?.StartsWith("data: {", StringComparison.Ordinal) == true);
        return line!;
    }

    private static async Task<WebApplication> StartWebApiAsync(ThreeSilos cluster)
    {
        var builder = cluster.CreateWebApi($"--Actors:ServiceTokens:Url={cluster.Silos[0].Url}");
        builder.AddActorsHttp();
        builder.Services.AddHealthChecks().AddActors();
        builder.Services.AddServiceTokens("billing");
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddServiceTokenBearer(options => options.Once = true);
        builder.Services.AddActorsUsers(user => user.Identity?.Name == "billing" ? ["sagas:start:place-order/*"] : []);
        var app = builder.Build();
        app.MapActorsApi();
        app.MapHealthChecks("/health");
        await app.StartAsync(Cancel);
        return app;
    }

    private async Task<WebApplication> StartCollectorAsync()
    {
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var collector = builder.Build();
        collector.MapPost("/v1/logs", async (HttpRequest request) =>
        {
            using var body = new StreamReader(request.Body, Encoding.Latin1);
            _logs.Enqueue(await body.ReadToEndAsync());
        });
        await collector.StartAsync(Cancel);
        return collector;
    }
}
