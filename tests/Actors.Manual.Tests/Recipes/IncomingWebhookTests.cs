using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Actors.Manual.Tests.Operations;
using Actors.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Recipes;

/// <summary>The recipe for webhooks in docs/recipes.md.</summary>
[SecondTier]
public sealed class IncomingWebhookTests
{
    private static readonly byte[] Secret = RandomNumberGenerator.GetBytes(32);
    private static readonly string[] Items = ["apple", "pear"];

    [Fact]
    public async Task A_payment_counts_once_whether_it_is_early_repeated_or_meets_a_crash()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<ProviderEvent>().AddEntity<Bill>());
        await using var app = await StartReceiverAsync(host);
        using var provider = Applications.ClientOf(app);

        Assert.Equal(HttpStatusCode.Unauthorized, await PostAsync(provider, "forged", 1, key: [1, 2, 3]));
        Assert.Equal(HttpStatusCode.OK, await PostAsync(provider, "projects/shop/early", 10, Secret));
        await host.SettleAsync();
        var sends = await host.Client.Entities.ListTimersAsync("provider-event", "paid%3Aprojects%2Fshop%2Fearly");
        Assert.Equal("no-bill", sends![0].Failure?.Code);
        await host.RestartAsync(crash: true);
        await host.Client.Entities.Get<Bill>("b-1").ExecuteAsync(new Raise(1000));

        host.LoseReply("twice");
        var statuses = await Task.WhenAll(PostAsync(provider, "twice", 100, Secret), PostAsync(provider, "twice", 100, Secret));
        await host.SettleAsync();
        await host.AdvanceAsync(TimeSpan.FromDays(3));
        await host.SettleAsync();
        var redelivered = await PostAsync(provider, "twice", 100, Secret);
        Assert.Equal(HttpStatusCode.OK, await PostAsync(provider, "projects%2Fshop%2Fearly", 10, Secret));
        Assert.Equal(HttpStatusCode.Conflict, await PostAsync(provider, "twice", 101, Secret));
        await host.SettleAsync();

        Assert.All([.. statuses, redelivered], status => Assert.Equal(HttpStatusCode.OK, status));
        Assert.Equal(880, (await host.Client.Entities.Get<Bill>("b-1").DescribeAsync())?.State.Due);
    }

    [Fact]
    public void A_payment_without_an_amount_is_not_read_as_zero()
        => Assert.Throws<JsonException>(
            () => JsonSerializer.Deserialize<PaymentEvent>("""{"type":"paid","payment":"1","bill":"b"}""", JsonSerializerOptions.Web));

    private static async Task<WebApplication> StartReceiverAsync(ActorsTestHost host)
    {
        // The host has another client after its restart.
        var builder = Applications.CreateBuilder();
        builder.Services.AddTransient(_ => host.Client);
        var app = builder.Build();
        app.UseActorsProblems();
        app.MapPost("/webhooks/payments", async (HttpRequest request, ActorsClient actors) =>
        {
            using var body = new MemoryStream();
            await request.Body.CopyToAsync(body);
            if (!IsSigned(body.ToArray(), request.Headers["X-Signature"].ToString())) return Results.Unauthorized();

            var payment = JsonSerializer.Deserialize<PaymentEvent>(body.ToArray(), JsonSerializerOptions.Web)!;
            if (payment.Type != "paid") return Results.Ok();

            var id = Uri.EscapeDataString($"{payment.Type}:{payment.Payment}");    // An id of an entity has no slash.
            await actors.Entities.Get<ProviderEvent>(id).ExecuteAsync(new Receive(payment.Bill, payment.Cents, payment.Items));
            return Results.Ok();
        });
        await app.StartAsync();
        return app;
    }

    private static bool IsSigned(byte[] body, string signature)
        => CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(signature), Encoding.UTF8.GetBytes(Sign(body, Secret)));

    private static string Sign(byte[] body, byte[] key) => Convert.ToHexString(HMACSHA256.HashData(key, body));

    private static async Task<HttpStatusCode> PostAsync(HttpClient provider, string payment, long cents, byte[] key)
    {
        // Each delivery is another event about the payment.
        var sent = new { Id = Guid.NewGuid(), Type = "paid", Payment = payment, Bill = "b-1", Cents = cents, Items };
        var body = JsonSerializer.SerializeToUtf8Bytes(sent, JsonSerializerOptions.Web);
        using var content = new ByteArrayContent(body) { Headers = { { "X-Signature", Sign(body, key) } } };
        using var response = await provider.PostAsync("/webhooks/payments", content);
        return response.StatusCode;
    }
}
