using System.Net;
using System.Net.Http.Json;
using System.Security.Claims;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class AspNetCoreExamples
{
    [Fact]
    public async Task A_silo_is_healthy()
    {
        var builder = Applications.CreateBuilder("--Actors:Storage:Provider=Memory");
        builder.AddActorsServer();
        builder.Services.AddHealthChecks().AddActors(tags: ["ready"]);
        await using var app = builder.Build();
        app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Tags.Contains("ready") });
        await app.StartAsync();
        using var http = Applications.ClientOf(app);

        await Eventually.HoldsAsync(async () => (await http.GetAsync("/health/ready")).IsSuccessStatusCode);
        await app.StopAsync();
    }

    [Fact]
    public async Task A_users_role_gives_rights()
    {
        var builder = Applications.CreateBuilder("--Actors:Storage:Provider=Memory");
        builder.AddActorsServer();
        builder.Services.AddActorsUsers(user =>
        {
            if (user.IsInRole("operator")) return ["*:operate:*"];
            if (user.IsInRole("support")) return ["cluster:see:*", "sagas:read:place-order/*"];
            return [];
        });
        await using var app = builder.Build();
        app.Use((context, next) =>
        {
            Claim[] claims = [new(ClaimTypes.Name, "alice"), new(ClaimTypes.Role, "support")];
            if (context.Request.Headers.ContainsKey("Signed-In")) context.User = new(new ClaimsIdentity(claims, "test"));
            return next(context);
        });
        app.MapActorsApi();
        await app.StartAsync();
        using var http = Applications.ClientOf(app);

        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync("/v1/cluster")).StatusCode);
        http.DefaultRequestHeaders.Add("Signed-In", "yes");
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync("/v1/cluster")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await http.GetAsync("/v1/locks")).StatusCode);
        await app.StopAsync();
    }

    [Theory]
    [InlineData("orders", HttpStatusCode.OK)]
    [InlineData("reports", HttpStatusCode.Forbidden)]
    public async Task Handlers_send_and_check_service_tokens(string caller, HttpStatusCode status)
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var billing = await StartBillingAsync(host);
        var billingAddress = new Uri(billing.Urls.First());
        var builder = Applications.CreateBuilder($"--Actors:ServiceTokens:Url={host.Http.BaseAddress}");
        builder.Services.AddServiceTokens(caller);
        builder.Services.AddHttpClient("billing", http => http.BaseAddress = billingAddress)
            .AddHttpMessageHandler(services => new ServiceTokenHandler(services.GetRequiredService<ServiceTokens>(), "billing"));
        await using var app = builder.Build();
        await app.StartAsync();
        var tokens = app.Services.GetRequiredService<ServiceTokens>();
        await Eventually.HoldsAsync(() => Record.Exception(() => tokens.CreateFor("billing")) is null, "the key is published");
        using var client = app.Services.GetRequiredService<IHttpClientFactory>().CreateClient("billing");

        using var response = await client.PostAsJsonAsync("/payments", new { amount = 9.5m });

        Assert.Equal(status, response.StatusCode);
    }

    private static async Task<WebApplication> StartBillingAsync(ActorsTestHost host)
    {
        var builder = Applications.CreateBuilder($"--Actors:ServiceTokens:Url={host.Http.BaseAddress}");
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddServiceTokens("billing");
        builder.Services.AddAuthentication().AddServiceTokenBearer(options => options.Once = true);
        builder.Services.AddAuthorization();
        var app = builder.Build();
        app.MapPost("/payments", (ClaimsPrincipal caller) => $"Paid for {caller.Identity?.Name}")
            .RequireAuthorization(policy => policy.RequireUserName("orders"));
        await app.StartAsync();
        return app;
    }
}
