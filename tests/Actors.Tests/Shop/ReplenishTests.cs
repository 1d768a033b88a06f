using Actors.Testing;
using Shop;

namespace Actors.Tests.Shop;

public sealed class ReplenishTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_night_the_products_that_are_low_are_filled_up()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Stock>().AddSchedule<Replenish>("0 2 * * *", "Europe/Berlin"));
        var (apples, pears) = (host.Client.Entities.Get<Stock>("apple"), host.Client.Entities.Get<Stock>("pear"));
        await apples.ExecuteAsync(new Restock(3), cancellationToken: Cancel);
        await pears.ExecuteAsync(new Restock(50), cancellationToken: Cancel);

        for (var night = 0; night < 2; night++)
        {
            await host.AdvanceAsync(TimeSpan.FromHours(25));
            await host.SettleAsync(cancellationToken: Cancel);
        }

        Assert.Equal(100, (await apples.DescribeAsync(Cancel))!.State.Available);
        Assert.Equal(50, (await pears.DescribeAsync(Cancel))!.State.Available);
    }
}
