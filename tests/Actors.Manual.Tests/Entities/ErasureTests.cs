using Actors.Erasure;
using Actors.Testing;
using Shop;

namespace Actors.Manual.Tests.Entities;

/// <summary>The examples of docs/erasure.md.</summary>
[SecondTier]
public sealed class ErasureTests
{
    [Fact]
    public async Task A_customer_is_erased_with_their_sagas()
    {
        var shop = typeof(Customer).Assembly;
        await using var host = await ActorsTestHost.StartAsync(builder => builder.AddEntities(shop).AddSagas(shop));
        var actors = host.Client;
        await actors.Entities.Get<Customer>("c-7").ExecuteAsync(new Register("Ada", "ada@example.com"));
        await actors.Entities.Get<Stock>("apple").ExecuteAsync(new Restock(5));
        var input = new PlaceOrderInput("o-1", "apple", 1, 2m, "4242424242424242");
        var order = await actors.Sagas.StartAsync<PlaceOrder>("o-1", input, tags: ["customer:c-7"]);
        await order.ResultAsync().WaitAsync(TimeSpan.FromMinutes(1));

        Assert.Equal(0, await Customer.EraseAsync(actors, "c-7", "Request 118"));

        Assert.Null(await actors.Entities.Get<Customer>("c-7").DescribeAsync());
        Assert.Equal("{}", (await order.DescribeAsync()).Input);

        await actors.Sagas.Get<PlaceOrder>("o-1").PurgeAsync();
        PurgeResult result = await actors.Entities.PurgeAsync("order", "o-1", new PurgeOptions { RequestId = "request-118" });

        Assert.Equal(1, result.Purged);
    }
}
