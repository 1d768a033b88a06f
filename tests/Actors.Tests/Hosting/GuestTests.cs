using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Tests.Entities;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>Actors in an application that has endpoints, JSON options, addresses and an OpenAPI document of its own.</summary>
public sealed class GuestTests(GuestTests.Guest guest) : IClassFixture<GuestTests.Guest>
{
    private readonly WebApplication _application = guest.Application;
    private readonly HttpClient _http = guest.Http;

    [Fact]
    public async Task The_applications_endpoints_are_as_they_were()
    {
        Assert.Equal("""{"ACCOUNT_ID":"a"}""", await _http.GetStringAsync("/v1/accounts/a", Cancel));
        using var nothing = await _http.GetAsync("/nothing", Cancel);
        Assert.Equal((HttpStatusCode.NotFound, ""), (nothing.StatusCode, await nothing.Content.ReadAsStringAsync(Cancel)));
        using var upload = await _http.PostAsync("/uploads", new StringContent(new string('x', 5_000_000)), Cancel);
        Assert.Equal("5000000", await upload.Content.ReadAsStringAsync(Cancel));
        Assert.Null(_application.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.MaxConcurrentConnections);
        var document = JsonNode.Parse(await _http.GetStringAsync("/openapi/v1.json", Cancel))!;
        Assert.Equal(["/v1/accounts/{id}", "/reports", "/uploads", "/bug", "/locks"], document["paths"]!.AsObject().Select(path => path.Key));
    }

    [Theory]
    [InlineData("Host", "shop.example")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    public async Task Only_the_api_refuses_other_host_names_and_web_pages(string header, string value)
    {
        foreach (var (path, status) in new[] { ("/v1/accounts/a", HttpStatusCode.OK), ("/coordination/v1/cluster", HttpStatusCode.Forbidden) })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path);
            request.Headers.Add(header, value);
            using var response = await _http.SendAsync(request, Cancel);
            Assert.Equal(status, response.StatusCode);
        }
    }

    [Fact]
    public async Task The_api_can_have_several_addresses()
        => Assert.Equal(await _http.GetStringAsync("/coordination/v1/cluster", Cancel), await _http.GetStringAsync("/internal/v1/cluster", Cancel));

    [Fact]
    public async Task The_api_has_its_own_json_under_its_own_prefix()
    {
        using var raised = await _http.PostAsJsonAsync("/coordination/v1/entities/gauge/boiler/commands/raise", new { by = 2.5 }, Cancel);
        Assert.Equal(HttpStatusCode.OK, raised.StatusCode);
        using var put = await _http.PutAsJsonAsync("/coordination/v1/entities/document/caf%C3%A9", new { text = "hello" }, Cancel);
        Assert.Equal("/coordination/v1/entities/document/caf%C3%A9", put.Headers.Location?.OriginalString);
        Assert.Equal("""{"type":"document","id":"café","version":1}""", await put.Content.ReadAsStringAsync(Cancel));
        using var head = await _http.SendAsync(new HttpRequestMessage(HttpMethod.Head, put.Headers.Location), Cancel);
        Assert.Equal(HttpStatusCode.OK, head.StatusCode);
        using var broken = await _http.PutAsync("/coordination/v1/entities/document/d", new StringContent("{", Encoding.UTF8, "application/json"), Cancel);
        Assert.Equal("malformed-json", (string?)(await broken.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["code"]);
    }

    [Fact]
    public async Task Refusals_in_the_applications_endpoints_are_the_same_problems_and_other_exceptions_stay_its_own()
    {
        using var granted = await _http.PostAsync("/reports", null, Cancel);
        Assert.Equal(HttpStatusCode.OK, granted.StatusCode);
        using var refused = await _http.PostAsync("/reports", null, Cancel);
        var problem = (await refused.Content.ReadFromJsonAsync<JsonNode>(Cancel))!;
        Assert.Equal((HttpStatusCode.Conflict, "lock-held"), (refused.StatusCode, (string?)problem["code"]));
        Assert.NotNull(refused.Headers.RetryAfter);
        using var bug = await _http.PostAsync("/bug", null, Cancel);
        Assert.Equal((HttpStatusCode.InternalServerError, ""), (bug.StatusCode, await bug.Content.ReadAsStringAsync(Cancel)));
    }

    private static Actors.Locks.AcquireLock Acquire => new() { RequestId = Guid.NewGuid().ToString("N"), Owner = "me", Ttl = TimeSpan.FromMinutes(10) };

    public sealed class Guest : IAsyncLifetime
    {
        internal WebApplication Application { get; private set; } = null!;

        internal HttpClient Http { get; private set; } = null!;

        public async ValueTask InitializeAsync()
        {
            var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
            builder.Logging.ClearProviders();
            builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper);
            builder.Services.AddOpenApi();
            builder.AddActorsServer(actors => actors.UseMemory().AddEntity<Gauge>());
            var app = Application = builder.Build();
            app.UseActorsProblems();
            app.MapOpenApi();
            app.MapGet("/v1/accounts/{id}", (string id) => new { AccountId = id });
            app.MapPost("/reports", async (ActorsClient actors) => await actors.Locks.AcquireLeaseAsync("report", Acquire, TimeSpan.Zero, Cancel));
            app.MapPost("/uploads", async (HttpRequest request) => (await new StreamReader(request.Body).ReadToEndAsync(Cancel)).Length);
            app.MapPost("/bug", void () => throw new FormatException("Not ours."));
            app.MapGet("/locks", () => "mine").WithName("ListLocks");
            app.MapGroup("/coordination").MapActorsApi();
            app.MapGroup("/internal").MapActorsApi();
            await Application.StartAsync(Cancel);
            Http = new HttpClient { BaseAddress = new Uri(Application.Urls.Single()) };
        }

        public async ValueTask DisposeAsync()
        {
            Http.Dispose();
            await Application.DisposeAsync();
        }
    }
}
