using Actors.Manual.Tests.Sagas;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of observers in docs/reads.md.</summary>
[SecondTier]
public sealed class ObservingTests
{
    [Fact]
    public async Task A_wallet_and_a_purchase_are_followed()
    {
        await using var host = await ActorsTestHost.StartAsync(
            builder => builder.AddEntity<Wallet>().AddSaga<Purchase>(), silo => silo.Services.AddSingleton<IWarehouse, Warehouse>());
        var actors = host.Client;
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var cancellationToken = deadline.Token;
        List<string> shown = [];
        await actors.Entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(500));
        await actors.Sagas.StartAsync("p-1", new PurchaseInput("ada", "bakery", "apple", 300));

        await foreach (var wallet in actors.Entities.Get<Wallet>("bakery").ObserveAsync(cancellationToken))
        {
            // It is null while the wallet does not exist.
            Show($"{wallet?.State.Cents ?? 0} cents");
            if (wallet?.State.Cents >= 300) break;
        }

        await foreach (var purchase in actors.Sagas.Get<Purchase>("p-1").ObserveAsync(cancellationToken))
        {
            Show($"{purchase.Status} {purchase.Step}");
        }

        Assert.Contains("300 cents", shown);
        Assert.Equal($"{SagaStatus.Completed} ", shown[^1]);
        Assert.Equal(["data: Completed", "data: 300"], await ReadOwnEndpointsAsync(actors, cancellationToken));

        void Show(string text) => shown.Add(text);
    }

    private static async Task<List<string>> ReadOwnEndpointsAsync(ActorsClient client, CancellationToken cancellationToken)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore().AddSingleton(client).AddSingleton(TimeProvider.System);
        await using var app = builder.Build();
        app.MapGet("/purchases/{id}/status", (string id, ActorsClient actors)
            => actors.Sagas.Get<Purchase>(id).ToServerSentEvents(purchase => $"{purchase.Status}"));
        app.MapGet("/wallets/{id}/cents", (string id, ActorsClient actors)
            => actors.Entities.Get<Wallet>(id).ToServerSentEvents(wallet => wallet?.State.Cents ?? 0));
        await app.StartAsync(cancellationToken);

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        List<string> data = [];
        foreach (var path in (string[])["/purchases/p-1/status", "/wallets/bakery/cents"])
        {
            using var reader = new StreamReader(await http.GetStreamAsync(path, cancellationToken));
            Assert.Equal("event: message", await reader.ReadLineAsync(cancellationToken));
            data.Add((await reader.ReadLineAsync(cancellationToken))!);
        }

        return data;
    }
}
