using System.Net;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Hosting;

/// <summary>What a browser that is not signed in gets from a console behind the application's authorization.</summary>
public sealed class ConsoleLoginTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_bearer_login_refuses_with_the_page_that_asks_for_a_token(bool isFallbackPolicy)
    {
        await using var app = Build(login => login.AddBearerToken(), isFallbackPolicy);
        var jobs = app.MapGroup("/jobs");
        if (!isFallbackPolicy) jobs.RequireAuthorization();
        jobs.MapActorsConsole();
        await app.StartAsync(Cancel);

        using var page = await GetAsync(app, "/jobs/console/");
        using var script = await GetAsync(app, "/jobs/console/app.js");
        using var shortAddress = await GetAsync(app, "/jobs/console");

        Assert.Equal((HttpStatusCode.Unauthorized, "text/html"), (page.StatusCode, page.Content.Headers.ContentType?.MediaType));
        Assert.Contains("app.js", await page.Content.ReadAsStringAsync(Cancel), StringComparison.Ordinal);
        Assert.Equal((HttpStatusCode.OK, HttpStatusCode.Redirect), (script.StatusCode, shortAddress.StatusCode));
    }

    [Fact]
    public async Task A_cookie_login_leads_to_its_own_page()
    {
        await using var app = Build(login => login.AddCookie(cookie => cookie.LoginPath = "/login"));
        app.MapActorsConsole().RequireAuthorization();
        await app.StartAsync(Cancel);

        using var page = await GetAsync(app, "/console/");

        Assert.Equal((HttpStatusCode.Redirect, "/login"), (page.StatusCode, page.Headers.Location?.AbsolutePath));
    }

    [Fact]
    public async Task Another_refusal_arrives_as_the_application_wrote_it()
    {
        await using var app = Build(login => login.AddCookie(cookie => cookie.Events.OnRedirectToLogin = refused =>
        {
            refused.Response.StatusCode = StatusCodes.Status403Forbidden;
            return refused.Response.WriteAsync("Staff only.");
        }));
        app.MapActorsConsole().RequireAuthorization();
        await app.StartAsync(Cancel);

        using var page = await GetAsync(app, "/console/");

        Assert.Equal((HttpStatusCode.Forbidden, "Staff only."), (page.StatusCode, await page.Content.ReadAsStringAsync(Cancel)));
    }

    [Fact]
    public async Task The_application_can_open_the_page_to_all()
    {
        await using var app = Build(login => login.AddCookie(), isFallbackPolicy: true);
        app.MapActorsConsole().AllowAnonymous();
        await app.StartAsync(Cancel);

        using var page = await GetAsync(app, "/console/");

        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
    }

    private static WebApplication Build(Action<AuthenticationBuilder> addLogin, bool isFallbackPolicy = false)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        addLogin(builder.Services.AddAuthentication());
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        var signedIn = new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build();
        builder.Services.AddAuthorizationBuilder().SetFallbackPolicy(isFallbackPolicy ? signedIn : null);
        return builder.Build();
    }

    private static async Task<HttpResponseMessage> GetAsync(WebApplication app, string path)
    {
        using var handler = new SocketsHttpHandler { AllowAutoRedirect = false };
        using var http = new HttpClient(handler) { BaseAddress = new Uri(app.Urls.Single()) };
        return await http.GetAsync(path, Cancel);
    }
}
