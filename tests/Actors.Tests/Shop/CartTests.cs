using Actors.Sagas;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Shop;

public sealed class CartTests(SagaHost host) : IClassFixture<SagaHost>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_line_is_replaced_or_removed()
    {
        await SetAsync("lines", new SetLine("apple", 2, 1));
        await SetAsync("lines", new SetLine("pear", 1, 5));
        await SetAsync("lines", new SetLine("apple", 3, 2));

        var cart = await SetAsync("lines", new SetLine("pear", 0, 0));

        Assert.Equal((new CartLine("apple", 3, 2), 6), (Assert.Single(cart.Lines), cart.Total));
    }

    [Theory]
    [InlineData(" ", 1, 1, "invalid-sku")]
    [InlineData("an-apple-with-a-name-that-is-far-too-long", 1, 1, "invalid-sku")]
    [InlineData("apple", -1, 1, "invalid-quantity")]
    [InlineData("apple", 1, 0, "invalid-price")]
    public async Task A_wrong_line_is_refused(string sku, int quantity, int price, string code)
    {
        var refused = await Assert.ThrowsAnyAsync<ActorsException>(() => SetAsync("wrong", new SetLine(sku, quantity, price)));

        Assert.Equal(code, refused.Refusal.Reason);
    }

    [Fact]
    public async Task Of_many_checkouts_of_one_cart_one_buys_it()
    {
        var actors = host.Node.Client;
        var skus = Enumerable.Range(0, 25).Select(sku => $"sku-{sku}").ToList();
        await Task.WhenAll(skus.Select(sku => actors.Entities.Get<Stock>(sku).ExecuteAsync(new Restock(9), cancellationToken: Cancel)));
        await Task.WhenAll(skus.Select(sku => SetAsync("race", new SetLine(sku, 1, 1))));

        var ends = await Task.WhenAll(Enumerable.Range(0, 5).Select(async id =>
        {
            var saga = await actors.Sagas.StartAsync<Checkout>($"{id}", new CheckoutInput("race", "4242"), cancellationToken: Cancel);
            return await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);
        }));

        Assert.Single(ends, saga => saga.Status == SagaStatus.Completed);
        Assert.Equal(4, ends.Count(saga => saga.Error?.Code is "checking-out" or "cart-empty"));
        foreach (var sku in skus)
        {
            Assert.Equal(new StockLevel(8, 0, 1), (await actors.Entities.Get<Stock>(sku).DescribeAsync(Cancel))?.State.ToLevel());
        }
    }

    private Task<CartView> SetAsync(string cart, SetLine line)
        => host.Node.Client.Entities.Get<Cart>(cart).ExecuteAsync(line, cancellationToken: Cancel);
}
