using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Storage;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Npgsql;
using Shop;

namespace Actors.Tests.Samples.Tables;

[SecondTier]
public sealed class SalesTableTests(SharedPostgres postgres)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Each_order_is_inserted_once_also_if_its_event_arrives_again()
    {
        await using var database = NpgsqlDataSource.Create(await postgres.CreateDatabaseAsync(Cancel));
        await using var create = database.CreateCommand("create table sale (event uuid primary key, sku text not null, quantity int not null)");
        await create.ExecuteNonQueryAsync(Cancel);
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Order>(), silo => silo.Services
            .AddSingleton(database)
            .AddSubscriber<SalesTable>("sales-table", options =>
            {
                options.On<Order, OrderConfirmed>().FromOldest();
                options.BatchSize = 500;
                options.BatchWait = TimeSpan.FromSeconds(1);
            }));
        for (var i = 1; i <= 20; i++)
        {
            var order = host.Client.Entities.Get<Order>($"order-{i}");
            await order.ExecuteAsync(new Open("saga", "apple", i, 9.5m), cancellationToken: Cancel);
            await order.ExecuteAsync(new Confirm(), cancellationToken: Cancel);
        }

        await UntilAsync(20);

        // The missing row comes back when all events of its lane arrive again. The others are there already.
        await using var delete = database.CreateCommand("delete from sale where quantity = 20");
        await delete.ExecuteNonQueryAsync(Cancel);
        await host.Client.Subscriptions.ActAsync("sales-table", new ActOnSubscription { Verb = SubscriptionVerb.Seek, To = "" }, Cancel);
        await UntilAsync(20);
        Assert.Empty((await host.Client.Subscriptions.DescribeAsync("sales-table", Cancel))!.Failed);

        async Task UntilAsync(int rows)
        {
            await using var count = database.CreateCommand("select count(*) from sale");
            var stored = await Eventually.ReadAsync(async () => (long)(await count.ExecuteScalarAsync(Cancel))!, found => found >= rows);
            Assert.Equal(rows, stored);
        }
    }
}
