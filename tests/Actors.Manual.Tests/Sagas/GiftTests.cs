using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The saga of docs/saga-methods.md that calls entities.</summary>
[SecondTier]
public sealed class GiftTests
{
    [Fact]
    public async Task A_gift_moves_money_between_two_wallets()
    {
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.AddActorsServer(actors => actors.AddEntity<Wallet>().AddSaga<Gift>());
        });
        var actors = server.Client;
        await actors.Entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(500));
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        var cancellationToken = deadline.Token;

        SagaHandle saga = await actors.Sagas.StartAsync("g-1", new GiftInput("ada", "bob", 300));
        SagaDescription completed = await saga.ResultAsync(cancellationToken);

        Assert.Equal(SagaStatus.Completed, completed.Status);
        Assert.Equal(200, (await actors.Entities.Get<Wallet>("ada").DescribeAsync())?.State.Cents);
        Assert.Equal(300, (await actors.Entities.Get<Wallet>("bob").DescribeAsync())?.State.Cents);
    }
}
