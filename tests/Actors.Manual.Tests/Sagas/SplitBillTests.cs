using Actors.Manual.Tests.Entities;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The saga of docs/saga-steps.md that has a loop and settings.</summary>
[SecondTier]
public sealed class SplitBillTests
{
    [Theory]
    [InlineData(500, SagaStatus.Completed, 200, 800)]
    [InlineData(501, SagaStatus.Compensated, 500, 0)]
    public async Task All_guests_pay_or_none(long bobsShare, SagaStatus status, long adaHas, long restaurantHas)
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>().AddSaga<SplitBill>(),
            silo => silo.Services.Configure<Billing>(billing => billing.Restaurant = "trattoria"));
        var entities = host.Client.Entities;
        await entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(500));
        await entities.Get<Wallet>("bob").ExecuteAsync(new Deposit(500));

        var saga = await host.Client.Sagas.StartAsync<SplitBill>("b-1", new BillInput([new("ada", 300), new("bob", bobsShare)]));

        Assert.Equal(status, (await saga.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(adaHas, (await entities.Get<Wallet>("ada").DescribeAsync())?.State.Cents);
        Assert.Equal(restaurantHas, (await entities.Get<Wallet>("trattoria").DescribeAsync())?.State.Cents ?? 0);
    }
}
