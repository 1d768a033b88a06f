using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Manual.Tests.Samples.Shared;

/// <summary>Two processes of the sample gateway, with a stable service and a canary behind them. The fault tests use it too.</summary>
internal sealed class GatewayFleet : IAsyncDisposable
{
    internal const string Document = "/v1/entities/document/routes";

    private readonly int _stable = FreePorts.Next();
    private readonly int _canary = FreePorts.Next();
    private readonly WebApplication _services;
    private volatile bool _isCanaryBroken;

    internal GatewayFleet(IReadOnlyDictionary<string, string> cluster)
    {
        Gateways = [new WebProcess("Gateway", cluster), new WebProcess("Gateway", cluster)];
        var builder = WebApplication.CreateSlimBuilder([$"--urls=http://127.0.0.1:{_stable};http://127.0.0.1:{_canary}"]);
        builder.Logging.ClearProviders();
        _services = builder.Build();
        _services.MapGet("/", (HttpContext context) => context.Connection.LocalPort == _stable
            ? Results.Text("stable")
            : Results.Text("canary", statusCode: _isCanaryBroken ? 500 : 200));
        _services.MapGet("/{fault}", FailAsCanaryAsync);
    }

    internal IReadOnlyList<WebProcess> Gateways { get; }

    /// <summary>Stores the sample's own routes, and starts the gateways.</summary>
    internal async Task StartAsync(HttpClient actors)
    {
        (await actors.PutAsJsonAsync(Document, SampleRoutes(), Cancel)).EnsureSuccessStatusCode();
        await _services.StartAsync(Cancel);
        await Task.WhenAll(Gateways.Select(gateway => gateway.StartAsync(Cancel)));
    }

    /// <summary>The sample's own routes, with the ports of this fleet.</summary>
    internal JsonNode SampleRoutes() => JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "docs/samples/Gateway/routes.json"))
        .Replace(":7501", $":{_stable}", StringComparison.Ordinal)
        .Replace(":7502", $":{_canary}", StringComparison.Ordinal))!;

    internal static async Task SetWeightsAsync(HttpClient actors, object stable, object canary)
    {
        var destinations = new { stable = new { Metadata = new { Weight = stable } }, canary = new { Metadata = new { Weight = canary } } };
        var patch = JsonContent.Create(new { Clusters = new { app = new { Destinations = destinations } } }, options: new());
        (await actors.PatchAsync(Document, patch, Cancel)).EnsureSuccessStatusCode();
    }

    /// <summary>Sends requests to the gateways in turn, and returns how many of them the canary answered.</summary>
    internal async Task<int> CountCanaryAsync(int requests, bool asTester = false)
    {
        var answers = new List<string>();
        for (var i = 0; i < requests; i++)
        {
            using var response = await Gateways[i % Gateways.Count].Http.RequestAsync(
                HttpMethod.Get, "/", body: null, ("X-Canary", asTester ? "always" : null));
            answers.Add(await response.Content.ReadAsStringAsync(Cancel));
        }

        Assert.Empty(answers.Except(["stable", "canary"]));
        return answers.Count(answer => answer == "canary");
    }

    /// <summary>Breaks the canary, and sends requests until the guard has rolled it back and both gateways have followed.</summary>
    internal async Task AssertRollbackAsync(HttpClient actors)
    {
        _isCanaryBroken = true;
        await Eventually.StepAsync(() => Gateways.Any(HasRolledBack), () => CountCanaryAsync(50));
        await Eventually.ReadAsync(() => CountCanaryAsync(200), canary => canary == 0);
        _isCanaryBroken = false;

        Assert.Single(Gateways, HasRolledBack);
        Assert.Contains("""{"Weight":0,"Release":"v2"}""", await actors.GetStringAsync(Document, Cancel), StringComparison.Ordinal);
    }

    internal static bool HasRolledBack(WebProcess gateway)
        => gateway.Output.Contains("Rolled back the release 'v2'", StringComparison.Ordinal);

    public async ValueTask DisposeAsync()
    {
        foreach (var gateway in Gateways) await gateway.DisposeAsync();
        await _services.DisposeAsync();
    }

    private async Task FailAsCanaryAsync(HttpContext context, string fault)
    {
        if (context.Connection.LocalPort == _stable) return;
        switch (fault)
        {
            case "freeze":
                await Task.Delay(Timeout.Infinite, context.RequestAborted);
                break;
            case "cut":
                context.Response.ContentLength = 100;
                await context.Response.WriteAsync("less than that", context.RequestAborted);
                break;
            default:
                context.Response.StatusCode = 500;
                break;
        }
    }
}
