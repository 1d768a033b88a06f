using System.Net;
using Actors.Hosting;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Security;

/// <summary>The application has a login and a CORS policy of its own.</summary>
public sealed class OwnLoginTests
{
    private const string Proxy = "Actors:Http:AllowUnauthenticated=true";

    private static readonly (string, string?)[] OfOtherSite = [("Origin", "https://spa.example"), ("Sec-Fetch-Site", "cross-site")];

    [Fact]
    public async Task An_API_behind_the_login_needs_no_setting()
    {
        await using var app = CreateBuilder().Build();
        app.MapGroup("/staff").RequireAuthorization(policy => policy.RequireAssertion(_ => true)).MapActorsApi();

        await app.StartOrDisposeAsync(Cancel);

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var response = await http.RequestAsync(HttpMethod.Get, "/staff/v1/locks", body: null, ("Host", "shop.example"));
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        var loopbackOnly = app.Services.GetServices<IConnectionListenerFactory>().OfType<LoopbackOnly>().Single();
        Assert.False(loopbackOnly.CanBind(new IPEndPoint(IPAddress.Any, 0)));
        await app.StopAsync(Cancel);
    }

    [Theory]
    [InlineData]
    [InlineData(Proxy)]
    public async Task A_right_that_nothing_checks_stops_the_start(params string[] settings)
    {
        var app = CreateBuilder(settings).Build();
        app.MapPost("/deposits", () => "").RequireActorsRight("entities:write:account/*");
        app.MapGroup("/staff").RequireAuthorization().MapActorsApi();

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => app.StartOrDisposeAsync(Cancel));

        Assert.Contains(ActorsApplication.Faults(refused), fault => fault.Contains("RequireActorsRight", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_API_that_allows_anonymous_callers_stops_the_start()
    {
        var app = CreateBuilder().Build();
        app.MapGroup("/staff").RequireAuthorization().MapActorsApi().AllowAnonymous();

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => app.StartOrDisposeAsync(Cancel));

        Assert.Contains(ActorsApplication.Faults(refused), fault => fault.StartsWith("Callers need no token", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, HttpStatusCode.Forbidden)]
    [InlineData(true, HttpStatusCode.OK)]
    public async Task Middleware_of_the_application_sees_requests_from_other_sites(bool hasTokens, HttpStatusCode withoutPolicy)
    {
        using var folder = new TempFolder();
        await File.WriteAllTextAsync(folder.Combine("owner"), new string('7', 64), Cancel);
        var builder = CreateBuilder(hasTokens ? $"Actors:Security:OwnerTokenFile={folder.Combine("owner")}" : "environment=Development");
        builder.Services.AddCors(cors => cors.AddPolicy("spa", policy => policy.WithOrigins("https://spa.example")));
        var started = new TaskCompletionSource<WebApplication>(TaskCreationOptions.RunContinuationsAsynchronously);
        var running = builder.RunActorsAsync(app =>
        {
            // The handler of OpenID Connect answers in the middleware too.
            app.Use((context, next) => context.Request.Path == "/signin-oidc" ? context.Response.WriteAsync("") : next(context));
            app.UseWhen(context => context.Request.Path != "/form", branch => branch.UseCors("spa"));
            app.MapPost("/spa", () => "");
            app.MapPost("/form", () => "");
            app.Lifetime.ApplicationStarted.Register(() => started.SetResult(app));
        });
        var node = await started.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        using var http = new HttpClient { BaseAddress = new Uri(node.Urls.Single()) };

        List<HttpStatusCode> statuses = [];
        foreach (var path in new[] { "/signin-oidc", "/spa", "/form", "/v1/entities/counter/1/commands/add" })
        {
            using var response = await http.RequestAsync(HttpMethod.Post, path, new { }, OfOtherSite);
            statuses.Add(response.StatusCode);
        }

        node.Lifetime.StopApplication();
        await running.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.OK, withoutPolicy, HttpStatusCode.Forbidden], statuses);
    }

    private static WebApplicationBuilder CreateBuilder(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(
            ["environment=Production", "Actors:Http:Urls=http://127.0.0.1:0", "Actors:Storage:AllowTemporary=true", .. settings]);
        builder.Logging.ClearProviders();
        builder.AddActorsServer(actors => actors.UseMemory());
        builder.Services.AddAuthorization();
        return builder;
    }
}
