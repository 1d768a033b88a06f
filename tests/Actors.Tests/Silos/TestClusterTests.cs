using Actors.Entities;
using Orleans.TestingHost;
using Shop;

namespace Actors.Tests.Silos;

/// <summary>Orleans' older TestCluster, whose silos are configured by types. <see cref="SiloLossTests"/> use the newer one.</summary>
public sealed class TestClusterTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    [SecondTier]
    public async Task Clusters_that_run_at_the_same_time_have_their_own_types_and_state_and_lose_nothing_with_a_silo()
    {
        await using var shop = await StartAsync(actors => actors.AddEntity<Stock>());
        await using var other = await StartAsync(actors => actors.AddEntity<Payment>());
        var (stocks, others) = (shop.Client.GetActorsClient().Entities, other.Client.GetActorsClient().Entities);
        string[] products = [.. Enumerable.Range(0, 30).Select(i => $"product-{i}")];
        await Task.WhenAll(products.Select(id => stocks.Get<Stock>(id).ExecuteAsync(new Restock(1), cancellationToken: Cancel)));
        await others.ExecuteAsync("counter", "a", "add", """{"amount":1}""", cancellationToken: Cancel);

        await shop.KillSiloAsync(shop.Silos[^1], Cancel);

        var levels = await Task.WhenAll(products.Select(id => stocks.Get<Stock>(id).ExecuteAsync(new Restock(1), cancellationToken: Cancel)));
        Assert.All(levels, level => Assert.Equal(2, level.Available));
        Assert.Null(await stocks.DescribeAsync("counter", "a", Cancel));
        await Assert.ThrowsAsync<EntityRefusedException>(() => others.Get<Stock>("product-1").ExecuteAsync(new Restock(1), cancellationToken: Cancel));
    }

    private static async Task<TestCluster> StartAsync(Action<ActorsBuilder> configure)
    {
        var cluster = new TestClusterBuilder(3).AddActors(configure).Build();
        await cluster.DeployAsync(Cancel);
        return cluster;
    }
}
