using System.Security.Claims;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Security;

public sealed class ServiceTokenSchemeTests
{
    [Fact]
    [SecondTier]
    public async Task The_status_tells_a_bad_token_from_one_that_cannot_be_checked()
    {
        var actors = await ActorsTestHost.StartAsync();
        await using var billing = Build(actors.Http.BaseAddress!, "billing");
        await billing.StartAsync(Cancel);
        var tokens = billing.Services.GetRequiredService<ServiceTokens>();
        using var http = new HttpClient { BaseAddress = new Uri(billing.Urls.First()) };
        await using (actors)
        {
            await Eventually.HoldsAsync(() => Record.Exception(() => tokens.CreateFor("billing")) is null, "the key is published");
            var token = tokens.CreateFor("billing");
            Assert.Equal("200 billing", await AskAsync($"bearer {token}"));
            Assert.Equal("401 ", await AskAsync($"Bearer {token}"));
            Assert.Equal("401 ", await AskAsync($"Bearer {tokens.CreateFor("shipping")}"));
            Assert.Equal("401 ", await AskAsync("Bearer not.a.token"));
            Assert.Equal("401 ", await AskAsync("Basic YTpi"));
        }

        Assert.Equal("503 ", await AskAsync($"Bearer {tokens.CreateFor("billing")}"));

        // No call is made for these. A host of the API would otherwise ask itself about its own token, without end.
        Assert.Equal("401 ", await AskAsync("Bearer act_0123456789abcdef"));
        Assert.Equal("401 ", await AskAsync($"Bearer {tokens.CreateFor("actors")}"));

        async Task<string> AskAsync(string authorization)
        {
            using var response = await http.RequestAsync(HttpMethod.Get, "/", body: null, ("Authorization", authorization));
            return $"{(int)response.StatusCode} {await response.Content.ReadAsStringAsync(Cancel)}";
        }
    }

    [Fact]
    public async Task The_scheme_without_the_name_of_the_service_stops_the_start()
    {
        await using var app = Build(UnusedAddress(), name: null);

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => app.StartAsync(Cancel));

        Assert.Contains("AddServiceTokens(", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_request_before_the_key_is_published_fails_like_any_request()
    {
        await using var app = Build(UnusedAddress(), "orders");
        var tokens = app.Services.GetRequiredService<ServiceTokens>();
        using var http = new HttpClient(new ServiceTokenHandler(tokens, "billing") { InnerHandler = new SocketsHttpHandler() });

        var failure = await Assert.ThrowsAsync<HttpRequestException>(() => http.GetAsync(UnusedAddress(), Cancel));

        Assert.Contains("not published yet", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_package_for_workers_needs_no_web_framework()
        => Assert.DoesNotContain(
            typeof(ServiceTokenHandler).Assembly.GetReferencedAssemblies(),
            assembly => assembly.Name!.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal));

    private static Uri UnusedAddress() => new($"http://127.0.0.1:{LoopbackPorts.Next()}");

    private static WebApplication Build(Uri actors, string? name)
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0", $"--Actors:ServiceTokens:Url={actors}"]);
        builder.Logging.ClearProviders();
        if (name is not null) builder.Services.AddServiceTokens(name);
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthorization().AddAuthentication().AddServiceTokenBearer(options => options.Once = true);
        var app = builder.Build();
        app.MapGet("/", (ClaimsPrincipal user) => user.Identity!.Name).RequireAuthorization();
        return app;
    }
}
