using Actors.Entities.Counters;
using Actors.Manual.Tests.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Events;

public sealed class VisitCounter : ISubscriber
{
    public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        => context.SendWithoutReplyAsync(context.Event.Key, new Counter.Add(1), cancellationToken);
}

[SecondTier]
public sealed class VisitCounterTests
{
    [Fact]
    public async Task An_event_that_repeats_after_a_purge_of_its_target_has_no_effect_and_does_not_fail()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Wallet>(),
            silo => silo.Services.AddSubscriber<VisitCounter>("visits", options => options.On<Wallet, Paid>().FromOldest().Attempts = 1));
        await host.Client.Entities.Get<Wallet>("ada").ExecuteAsync(new Deposit(5));
        await host.Client.Entities.Get<Wallet>("ada").ExecuteAsync(new Pay("bakery", 3));
        await host.SettleAsync();
        Assert.Equal(1, (await host.Client.Entities.Get<Counter>("ada").PurgeAsync()).Purged);

        await host.Client.Subscriptions.ActAsync("visits", new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" });
        await host.SettleAsync();

        Assert.Empty((await host.Client.Subscriptions.DescribeAsync("visits"))!.Failed);
        Assert.Null(await host.Client.Entities.Get<Counter>("ada").DescribeAsync());
    }
}
