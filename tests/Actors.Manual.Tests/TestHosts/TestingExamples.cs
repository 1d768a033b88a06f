using Actors.Entities.Counters;
using Actors.Manual.Tests.Entities;
using Actors.Manual.Tests.Events;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.TestHosts;

/// <summary>Examples of docs/testing.md.</summary>
public sealed class TestingExamples
{
    [Fact]
    public void A_handlers_result_has_its_events()
    {
        var wallet = new Wallet { Context = new("ada", new WalletState { Cents = 500 }) };
        Assert.Equal(new Paid("bakery", 300), wallet.Handle(new Pay("bakery", 300)).Events.Single().Data);
    }

    [Fact]
    [SecondTier]
    public async Task A_test_host_runs_subscribers()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>(),
            silo => silo.Services.AddSubscriber<RevenueCounter>("count-revenue", options => options.On<Wallet, Paid>().FromOldest()));
        await host.Client.Entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(500));
        await host.Client.Entities.Get<Wallet>("ada").ExecuteAsync(new Pay("bakery", 300));

        await host.SettleAsync();
        Assert.Equal(300, (await host.Client.Entities.Get<Counter>("bakery").DescribeAsync())?.State.Value);
    }
}
