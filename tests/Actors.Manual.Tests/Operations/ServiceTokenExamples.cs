using System.Net;
using System.Net.Http.Json;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Operations;

[SecondTier]
public sealed class ServiceTokenExamples
{
    [Fact]
    public async Task A_service_recognizes_its_caller()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var billing = await StartBillingAsync(host);
        var builder = CreateBuilder(host);
        builder.Services.AddServiceTokens("orders");
        await using var orders = builder.Build();
        await orders.StartAsync();
        using var http = Applications.ClientOf(billing);

        using var response = await new BillingClient(http, orders.Services.GetRequiredService<ServiceTokens>()).PayAsync(9.5m);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task A_request_without_a_token_is_refused()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var billing = await StartBillingAsync(host);
        using var http = Applications.ClientOf(billing);

        using var response = await http.PostAsJsonAsync("/payments", new { amount = 9.5m });

        Assert.Equal(HttpStatusCode.Unauthorized, response.StatusCode);
    }

    private static WebApplicationBuilder CreateBuilder(ActorsTestHost host)
        => Applications.CreateBuilder($"--Actors:ServiceTokens:Url={host.Http.BaseAddress}");

    private static async Task<WebApplication> StartBillingAsync(ActorsTestHost host)
    {
        var builder = CreateBuilder(host);
        builder.Services.AddServiceTokens("billing");
        var app = builder.Build();
        app.MapPost("/payments", async (HttpRequest request, ServiceTokens tokens) =>
        {
            var token = request.Headers.Authorization.ToString().Replace("Bearer ", "", StringComparison.Ordinal);
            var caller = await tokens.VerifyAsync(token, once: true);
            return caller == "orders" ? Results.Ok() : Results.Unauthorized();
        });
        await app.StartAsync();
        return app;
    }
}

public sealed class BillingClient(HttpClient http, ServiceTokens tokens)
{
    public async Task<HttpResponseMessage> PayAsync(decimal amount)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/payments") { Content = JsonContent.Create(new { amount }) };
        request.Headers.Authorization = new("Bearer", tokens.CreateFor("billing"));
        return await http.SendAsync(request);
    }
}
