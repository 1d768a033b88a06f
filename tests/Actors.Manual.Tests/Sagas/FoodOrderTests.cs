using System.Collections.Concurrent;
using Actors.Manual.Tests.Sagas.Food;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The sagas of docs/composing-sagas.md.</summary>
[SecondTier]
public sealed class FoodOrderTests(FoodOrderTests.Restaurant restaurant) : IClassFixture<FoodOrderTests.Restaurant>
{
    private ActorsTestHost Host => restaurant.Host;

    [Fact]
    public async Task A_dinner_that_is_not_paid_returns_its_dish_with_another_saga()
    {
        var pantry = Host.Client.Entities.Get<Pantry>("napoli");
        await pantry.ExecuteAsync(new PutBack("pizza"));

        var dinner = await Host.Client.Sagas.StartAsync("d-1", new DinnerInput("ada", "napoli", "pizza"));

        Assert.Equal(SagaStatus.Compensated, (await dinner.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal(SagaStatus.Completed, (await Host.Client.Sagas.Get<ReturnDish>("d-1").DescribeAsync()).Status);
        Assert.Equal(1, (await pantry.DescribeAsync())?.State.Portions["pizza"]);
    }

    [Fact]
    public async Task A_guest_chooses_a_substitute_and_the_order_tells_its_status()
    {
        var actors = Host.Client;
        await actors.Entities.Get<Pantry>("roma").ExecuteAsync(new PutBack("pasta", Portions: 2));

        var order = await actors.Sagas.StartAsync("o-1", new OrderInput("roma", ["pasta", "pizza"]));
        await order.SignalAsync(FoodOrder.Yes, new Accepted(Minutes: 20));
        await Host.SettleAsync();

        var waiting = await order.DescribeAsync();
        var lines = await actors.Sagas.ListAsync(new ListSagas { Tag = waiting.ChildTag });
        await actors.Sagas.Get<OrderLine>("o-1-1").SignalAsync(OrderLine.Chosen, new Choice("pasta"));

        await order.SignalAsync(FoodOrder.Done, new Cooked());
        Assert.Equal(SagaStatus.Completed, (await order.WaitAsync(Eventually.DefaultTimeout)).Status);
        Assert.Equal([SagaStatus.Completed, SagaStatus.Running], lines.Items.Select(line => line.Status));
        Assert.Equal(["pasta", "pasta"], restaurant.Tickets["o-1"]);
        Assert.Equal(["order-accepted", "order-cooking", "order-ready"], await StatusesAsync("o-1"));
    }

    [Fact]
    public async Task A_rejected_order_ends_with_its_code_and_the_restaurants_reason()
    {
        var order = await Host.Client.Sagas.StartAsync("o-2", new OrderInput("roma", ["pasta"]));

        await order.SignalAsync(FoodOrder.No, new Rejected("We are closed."));

        var ended = await order.WaitAsync(Eventually.DefaultTimeout);
        Assert.Equal((SagaStatus.Compensated, "rejected", "We are closed."), (ended.Status, ended.Error?.Code, ended.Error?.Detail));
    }

    [Fact]
    public async Task A_fourth_order_gets_the_place_of_one_that_is_terminated()
    {
        await Host.Client.Entities.Get<Pantry>("pho").ExecuteAsync(new PutBack("soup", Portions: 4));
        List<SagaHandle> orders = [];
        foreach (var id in new[] { "p-1", "p-2", "p-3", "p-4" })
        {
            orders.Add(await Host.Client.Sagas.StartAsync(id, new OrderInput("pho", ["soup"])));
            await orders[^1].SignalAsync(FoodOrder.Yes, new Accepted(Minutes: 5));
            await Host.SettleAsync();
        }

        Assert.Equal(SagaWaitReason.Lock, (await orders[3].DescribeAsync()).WaitsFor);
        await orders[0].TerminateAsync();
        await Host.SettleAsync();

        Assert.Contains("p-4", restaurant.Tickets.Keys);
    }

    private async Task<List<string>> StatusesAsync(string id)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultTimeout);
        List<string> statuses = [];
        await foreach (var happened in Host.Client.Events.FollowAsync("", kind: "saga/food-order").WithCancellation(deadline.Token))
        {
            if (happened.Key != id) continue;
            if (happened.Type == "saga-completed") break;
            if (happened.Type.StartsWith("order-", StringComparison.Ordinal)) statuses.Add(happened.Type);
        }

        return statuses;
    }

    public sealed class Restaurant : IKitchen, IAsyncLifetime
    {
        internal ActorsTestHost Host { get; private set; } = null!;

        internal ConcurrentDictionary<string, string[]> Tickets { get; } = [];

        public async ValueTask InitializeAsync() => Host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Pantry>().AddEntity<Entities.Wallet>()
                .AddSaga<FoodOrder>().AddSaga<OrderLine>().AddSaga<Dinner>().AddSaga<ReturnDish>(),
            silo => silo.Services.AddSingleton<IKitchen>(this));

        public Task StartAsync(string orderId, string[] dishes, long fencingToken) => Task.FromResult(Tickets.TryAdd(orderId, dishes));

        public ValueTask DisposeAsync() => Host.DisposeAsync();
    }
}
