using System.Net;
using System.Net.Http.Json;
using Actors.Testing;
using Actors.Tests.Support;
using Bank;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>A web API without a silo calls a cluster. It is an example of docs/getting-started.md.</summary>
[SecondTier]
public sealed class WebApiTests
{
    [Fact]
    public async Task A_web_API_of_its_own_sends_commands_and_returns_refusals_as_problems()
    {
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        string[] settings = ["--urls=http://127.0.0.1:0", "--Actors:Clustering:Provider=Redis", $"--ConnectionStrings:actors-redis={redis.ConnectionString}"];
        await using var silo = BuildSilo([.. settings, $"--ConnectionStrings:actors-postgres={postgres.ConnectionString}"]);
        await silo.StartAsync(Cancel);
        await using var app = BuildApi(settings);
        await app.StartAsync(Cancel);

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var refused = await http.PostAsJsonAsync("/accounts/alice/deposits", new Deposit(5), Cancel);
        Assert.Equal(HttpStatusCode.Conflict, refused.StatusCode);
        Assert.Contains("no-account", await refused.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);

        await app.StopAsync(Cancel);
        await silo.StopAsync(Cancel);
    }

    private static WebApplication BuildApi(string[] settings)
    {
        var builder = WebApplication.CreateBuilder(settings);
        builder.Logging.ClearProviders();
        builder.AddActorsClient();

        var app = builder.Build();
        app.UseActorsProblems();
        app.MapPost("/accounts/{id}/deposits", (string id, Deposit deposit, ActorsClient actors) => actors.Entities.Get<Account>(id).ExecuteAsync(deposit));
        return app;
    }

    private static WebApplication BuildSilo(string[] settings)
    {
        var builder = WebApplication.CreateBuilder(
            [.. settings, $"--Actors:Silo:Port={LoopbackPorts.Next()}", $"--Actors:Silo:GatewayPort={LoopbackPorts.Next()}"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.AddEntity<Account>());
        return builder.Build();
    }
}
