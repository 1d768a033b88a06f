using Actors.Sagas;
using Actors.Testing;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>Steps that leave no receipt where one would look for it first, with every fault of the lab.</summary>
public sealed class SagaReceiptTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [SecondTier]
    [InlineData(10, 3)]
    [InlineData(1, 0)]
    public async Task A_step_in_doubt_is_undone_at_another_entity_only_if_it_was_done(int available, int reserved)
    {
        const string Definition = """
            {"input": {}, "steps": [{
              "name": "take",
              "do": {"entity": "stock", "id": "a", "command": "reserve", "body": {"orderId": "o", "quantity": 3}},
              "undo": {"entity": "stock", "id": "b", "command": "restock", "body": {"quantity": 3}},
              "undoRetry": {"attempts": 2}
            }]}
            """;
        await using var lab = await SagaLab.StartAsync(SagaHost.Configure);
        var runs = await lab.VerifyAsync(
            async run =>
            {
                await run.Client.Sagas.DefineAsync("elsewhere", 1, Definition, Cancel);
                await run.Client.Entities.Get<Stock>("a").ExecuteAsync(new Restock(available), cancellationToken: Cancel);
                var saga = await run.ExecuteAsync("elsewhere", new { });
                Assert.Equal(available - reserved, await AvailableAsync(run, "a"));
                Assert.Equal(saga.Status == SagaStatus.Compensated ? reserved : 0, await AvailableAsync(run, "b"));
            });
        Assert.Contains(runs, run => run.Saga.Error?.Code == SagaErrorCodes.Timeout);
    }

    [Fact]
    [SecondTier]
    public async Task A_late_copy_of_a_step_that_had_nothing_to_change_changes_nothing()
    {
        await using var lab = await SagaLab.StartAsync(SagaHost.Configure);
        await lab.VerifyAsync(
            async run =>
            {
                var stock = run.Client.Entities.Get<Stock>("a");
                await stock.ExecuteAsync(new Restock(10), cancellationToken: Cancel);
                await stock.ExecuteAsync(new Reserve("o", 2), cancellationToken: Cancel);
                await run.ExecuteAsync<PlaceOrder>(new PlaceOrderInput("o", "a", 2, 5, "4242424242424242"));
                Assert.Equal(8, await AvailableAsync(run, "a"));
            },
            SagaFaults.LateCalls);
    }

    private static async Task<long> AvailableAsync(SagaLabRun run, string sku) => (await run.Client.Entities.Get<Stock>(sku).DescribeAsync(Cancel))?.State.Available ?? 0;
}
