using System.Collections.Concurrent;
using Actors.Manual.Tests.Sagas.Food;
using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Sagas;

/// <summary>The food order in the saga lab, as docs/testing.md shows it.</summary>
[SecondTier]
public sealed class FoodLabTests
{
    [Fact]
    public async Task An_order_is_cooked_or_its_portions_are_put_back_whenever_it_is_cancelled()
    {
        var kitchen = new Kitchen();
        await using var lab = await SagaLab.StartAsync(
            actors => actors.AddEntity<Pantry>().AddSaga<FoodOrder>().AddSaga<OrderLine>(),
            silo => silo.Services.AddSingleton<IKitchen>(kitchen));

        var runs = await lab.VerifyAsync(TestAsync, SagaFaults.Cancellations);

        Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);

        async Task TestAsync(SagaLabRun run)
        {
            var pantry = run.Client.Entities.Get<Pantry>("roma");
            await pantry.ExecuteAsync(new PutBack("pasta", Portions: 2));

            var order = await run.ExecuteAsync<FoodOrder>(
                new OrderInput("roma", ["pasta", "pizza"]),
                ("accepted", new Accepted(Minutes: 20)),
                ("lines[1]/choice", new Choice("pasta")),
                ("cooked", new Cooked()));

            var cooked = order.Status == SagaStatus.Completed ? 2 : 0;
            Assert.Equal(cooked, kitchen.Tickets.GetValueOrDefault(run.Id, []).Length);
            Assert.Equal(2 - cooked, (await pantry.DescribeAsync())?.State.Portions["pasta"]);
        }
    }

    private sealed class Kitchen : IKitchen
    {
        internal ConcurrentDictionary<string, string[]> Tickets { get; } = [];

        public Task StartAsync(string orderId, string[] dishes, long fencingToken) => Task.FromResult(Tickets.TryAdd(orderId, dishes));
    }
}
