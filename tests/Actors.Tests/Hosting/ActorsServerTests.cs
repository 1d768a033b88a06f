using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Entities;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Authentication.BearerToken;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Tests.Hosting;

public sealed class ActorsServerTests
{
    [Fact]
    public async Task A_users_own_host_serves_its_own_entity_type_and_keeps_it_in_its_data_folder()
    {
        var cancel = TestContext.Current.CancellationToken;
        using var data = new TempFolder();
        var builder = WebApplication.CreateBuilder(["--Actors:Http:Urls=http://127.0.0.1:0", $"--Actors:Data={data.Path}"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.AddEntity<Gauge>());
        await using var app = builder.Build();
        app.MapActors();
        await app.StartAsync(cancel);

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var raised = await http.PostAsJsonAsync("/v1/entities/gauge/boiler/commands/raise", new { by = 2.5 }, cancel);
        Assert.Equal(1, (await raised.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(cancel)).GetProperty("raises").GetInt32());
        Assert.True(File.Exists(data.Combine("actors.db")));
        await app.StopAsync(cancel);
    }

    [Theory]
    [InlineData("Host", "evil.example")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task Web_pages_of_other_sites_can_use_nothing_that_a_server_serves(string header, string value)
    {
        await using var app = await StartAsync(app => app.MapGet("/metrics", () => "secret"));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        Assert.Equal("secret", await http.GetStringAsync("/metrics", Cancel));
        foreach (var path in new[] { "/metrics", "/livez", "/readyz", "/openapi/v1.json", "/v1/cluster", "/nothing" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Add(header, value);
            using var response = await http.SendAsync(request, Cancel);
            Assert.Equal(HttpStatusCode.Forbidden, response.StatusCode);
        }
    }

    [Fact]
    public async Task Health_checks_need_no_authentication()
    {
        await using var app = await StartAsync(
            _ => { },
            services =>
            {
                services.AddAuthentication(BearerTokenDefaults.AuthenticationScheme).AddBearerToken();
                services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
            });
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        foreach (var (path, status) in new[] { ("/livez", HttpStatusCode.OK), ("/readyz", HttpStatusCode.OK), ("/v1/cluster", HttpStatusCode.Unauthorized) })
        {
            using var response = await http.GetAsync(path, Cancel);
            Assert.Equal(status, response.StatusCode);
        }
    }

    [Theory]
    [InlineData("/v1/cluster")]
    [InlineData("/v1/locks/{id}")]
    [InlineData("/readyz")]
    public async Task Two_endpoints_at_one_address_stop_the_start(string address)
    {
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(app => app.MapGet(address, () => "mine")));
        Assert.Contains($"GET {address.Split('{')[0]}", refused.Message, StringComparison.Ordinal);
        Assert.Contains("MapGroup", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_api_that_is_mapped_twice_stops_the_start()
    {
        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => StartAsync(app => app.MapActorsApi()));
        Assert.Contains("MapActorsApi", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_application_that_runs_itself_is_told_of_every_wrong_setting_at_once()
    {
        var builder = WebApplication.CreateBuilder(["--Actors:Http:RequestsMax=abc", "--Actors:Locks:IdleRetention=soon", "--Actors:Storage:Provider=Cloud"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer();
        await using var app = builder.Build();
        app.MapActors();
        var refused = await Assert.ThrowsAsync<AggregateException>(() => app.StartAsync(TestContext.Current.CancellationToken));
        Assert.Equal(
            ["Actors:Http:RequestsMax is 'abc'", "Actors:Locks:IdleRetention is 'soon'", "Actors:Storage:Provider is 'Cloud'"],
            refused.InnerExceptions.Cast<OptionsValidationException>().SelectMany(one => one.Failures).Select(line => line.Split('.')[0]).Order(StringComparer.Ordinal));
    }

    /// <summary>Orleans' storage providers find the state of an existing application by it.</summary>
    [Fact]
    public async Task An_existing_cluster_keeps_its_service_id()
    {
        string[] settings = ["--Actors:ServiceId=shop", "--Actors:Clustering:Provider=Redis", "--ConnectionStrings:actors-redis=127.0.0.1:1"];
        var (server, client) = (WebApplication.CreateBuilder(settings), WebApplication.CreateBuilder(settings));
        server.AddActorsServer();
        client.AddActorsClient();
        foreach (var builder in new[] { server, client })
        {
            await using var app = builder.Build();
            Assert.Equal("shop", app.Services.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId);
        }
    }

    private static async Task<WebApplication> StartAsync(Action<WebApplication> map, Action<IServiceCollection>? configure = null)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory());
        configure?.Invoke(builder.Services);
        var app = builder.Build();
        app.MapActors();
        map(app);
        await app.StartOrDisposeAsync(Cancel);
        return app;
    }
}
