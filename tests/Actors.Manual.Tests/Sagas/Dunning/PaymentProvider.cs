using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Actors.Manual.Tests.Sagas.Dunning;

/// <summary>
/// A payment provider that stores the response to each key, also a refusal. "declines-2" is a customer who is declined twice.
/// </summary>
internal sealed class PaymentProvider(WebApplication app) : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, (string Invoice, bool IsCharged)> _responses = [];

    internal string Url => app.Urls.Single();

    /// <summary>Runs after a request was executed, and before its response is sent.</summary>
    internal Func<Task> BeforeResponse { get; set; } = () => Task.CompletedTask;

    internal static async Task<PaymentProvider> StartAsync()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var app = builder.Build();
        var provider = new PaymentProvider(app);
        app.MapPost("/charges", provider.ChargeAsync);
        await app.StartAsync();
        return provider;
    }

    internal (int Declined, int Charged) CountOf(string invoice)
    {
        lock (_gate)
        {
            var responses = _responses.Values.Where(response => response.Invoice == invoice).ToList();
            return (responses.Count(response => !response.IsCharged), responses.Count(response => response.IsCharged));
        }
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private async Task<IResult> ChargeAsync(HttpContext http, Charge charge)
    {
        var key = http.Request.Headers["Idempotency-Key"].ToString();
        bool isCharged;
        lock (_gate)
        {
            _responses.TryAdd(key, (charge.Invoice, CountOf(charge.Invoice).Declined >= charge.Customer[^1] - '0'));
            isCharged = _responses[key].IsCharged;
        }

        await BeforeResponse();
        return isCharged ? Results.Ok(new { Id = key }) : Results.Json(new { Code = "card-declined" }, statusCode: 402);
    }

    private sealed record Charge(string Invoice, string Customer, long Cents);
}
