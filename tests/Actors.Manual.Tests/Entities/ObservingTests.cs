using Actors.Manual.Tests.Sagas;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of docs/observing.md.</summary>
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

        void Show(string text) => shown.Add(text);
    }
}
