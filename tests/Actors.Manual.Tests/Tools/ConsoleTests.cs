using System.Net;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Tools;

/// <summary>The C# examples of docs/tools.md.</summary>
[SecondTier]
public sealed class ConsoleTests
{
    [Fact]
    public async Task A_console_under_a_prefix_requires_a_login()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=None"]);
        builder.AddActorsServer(actors => actors.UseMemory());
        builder.Services.AddAuthentication().AddBearerToken();
        builder.Services.AddAuthorizationBuilder().AddPolicy("operators", policy => policy.RequireRole("operator"));
        await using var app = builder.Build();

        var coordination = app.MapGroup("/coordination").RequireAuthorization("operators");
        coordination.MapActorsApi();
        coordination.MapActorsConsole();

        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var response = await http.GetAsync("/coordination/console/");
        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
        await app.StopAsync();
    }

    [Fact]
    public async Task The_client_reads_what_the_console_shows()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var report = await actors.Locks.AcquireAsync("report");

        var overview = await actors.GetOverviewAsync();     // Counts, SagaProblems, SubscriptionProblems, VacantRoles, ContendedLocks
        var cluster = await actors.DescribeClusterAsync();  // The silos, with their status and version

        Assert.Equal((1, 1), (overview.Locks.Held, cluster.Silos.Length));
    }
}
