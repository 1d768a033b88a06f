using Actors.Sagas;
using Actors.Storage.Memory;
using Actors.Testing;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.Time.Testing;
using Shop;

namespace Actors.Tests.Shop;

/// <summary>An order belongs to the saga that was there first, whoever else wants to place it.</summary>
public sealed class PlaceOrderTests(SagaHost host) : IClassFixture<SagaHost>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Two_sagas_at_once_place_an_order_once()
    {
        await RestockAsync("plum", 20);
        for (var i = 0; i < 10; i++)
        {
            var ends = await Task.WhenAll(PlaceAsync($"one-{i}", $"both-{i}", "plum"), PlaceAsync($"two-{i}", $"both-{i}", "plum"));
            Assert.Single(ends, saga => saga.Status == SagaStatus.Completed);
            Assert.Single(ends, saga => (saga.Status, saga.Error?.Code) == (SagaStatus.Compensated, "already-placed"));
            await AssertPaidAsync($"both-{i}");
        }

        Assert.Equal(new StockLevel(11, 0, 10), await RestockAsync("plum", 1));
    }

    [Fact]
    public async Task A_second_saga_leaves_a_paid_order_alone()
    {
        await RestockAsync("quince", 5);
        Assert.Equal(SagaStatus.Completed, (await PlaceAsync("first", "paid", "quince")).Status);
        var second = await PlaceAsync("second", "paid", "quince");
        Assert.Equal((SagaStatus.Compensated, "already-placed"), (second.Status, second.Error?.Code));
        await AssertPaidAsync("paid");
        Assert.Equal(new StockLevel(5, 0, 1), await RestockAsync("quince", 1));
    }

    [Fact]
    [SecondTier]
    public async Task The_same_start_after_the_removal_of_its_saga_sells_nothing_again()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var database = new MemoryDatabase(clock);
        await using (var first = await StartAsync(database))
        {
            await RestockAsync("pear", 5, first);
            Assert.Equal(SagaStatus.Completed, (await PlaceAsync("o-1", "o-1", "pear", first)).Status);
        }

        clock.Advance(TimeSpan.FromDays(31));
        await using var later = await StartAsync(database);
        await Eventually.HoldsAsync(async () => await later.Client.Sagas.CountAsync(new ListSagas(), Cancel) == 0);
        var again = await PlaceAsync("o-1", "o-1", "pear", later);
        Assert.Equal((SagaStatus.Compensated, "already-placed"), (again.Status, again.Error?.Code));
        Assert.Equal(new StockLevel(5, 0, 1), await RestockAsync("pear", 1, later));
    }

    private static Task<ActorsTestHost> StartAsync(MemoryDatabase database) => ActorsTestHost.StartAsync(
        actors => SagaHost.Configure(actors.UseDatabase(database)));

    private async Task<SagaDescription> PlaceAsync(string id, string order, string sku, ActorsTestHost? node = null)
    {
        var saga = await (node ?? host.Node).Client.Sagas.StartAsync<PlaceOrder>(id, new PlaceOrderInput(order, sku, 1, 9.5m, "4000-0001"), cancellationToken: Cancel);
        return await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);
    }

    private Task<StockLevel> RestockAsync(string sku, int quantity, ActorsTestHost? node = null)
        => (node ?? host.Node).Client.Entities.Get<Stock>(sku).ExecuteAsync(new Restock(quantity), cancellationToken: Cancel);

    private async Task AssertPaidAsync(string order)
    {
        Assert.Contains("\"status\":\"confirmed\"", (await host.Node.Client.Entities.DescribeAsync("order", order, Cancel))!.State, StringComparison.Ordinal);
        Assert.Contains("\"status\":\"charged\"", (await host.Node.Client.Entities.DescribeAsync("payment", order, Cancel))!.State, StringComparison.Ordinal);
    }
}
