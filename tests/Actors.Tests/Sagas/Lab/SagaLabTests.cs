using Actors.Sagas;
using Actors.Testing;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>Correct definitions pass the lab with all faults.</summary>
public sealed class SagaLabTests
{
    [Theory]
    [SecondTier]
    [InlineData("4000-0001", SagaStatus.Completed)]
    [InlineData("4000-0002", SagaStatus.Compensated)]
    public async Task An_order_is_placed_or_undone_whatever_fails(string card, SagaStatus expected)
    {
        await using var lab = await SagaLab.StartAsync(SagaHost.Configure);
        var runs = await lab.VerifyAsync(async run =>
        {
            var entities = run.Client.Entities;
            await entities.Get<Stock>("apple").ExecuteAsync(new Restock(10));

            var saga = await run.ExecuteAsync<PlaceOrder>(new PlaceOrderInput("o-1", "apple", 2, 5, card));

            var isPlaced = saga.Status == SagaStatus.Completed;
            Assert.Equal(isPlaced ? new StockLevel(8, 0, 2) : new StockLevel(10, 0, 0), (await entities.Get<Stock>("apple").DescribeAsync())?.State.ToLevel());
            Assert.Equal(isPlaced, (await entities.Get<Payment>("o-1").DescribeAsync())?.State.Status == PaymentStatus.Charged);
            var order = await entities.Get<global::Shop.Order>("o-1").DescribeAsync();
            Assert.Equal(isPlaced ? OrderStatus.Confirmed : OrderStatus.Cancelled, order?.State.Status ?? OrderStatus.Cancelled);
        });

        // Both orders have five calls. Each has a write of its entity and one of the saga, and the start has one more.
        Assert.Equal(expected, runs[0].Saga.Status);
        Assert.Equal(2 * ((3 * 5) + 1), runs.Count(run => run.Fault.Contains("killed", StringComparison.Ordinal)));
        Assert.Equal(SagaStatus.Compensated, runs.Single(run => run.Fault == "the reply to the call of 'charge' never comes").Saga.Status);
    }

    [Fact]
    [SecondTier]
    public async Task Days_of_waiting_are_skipped_and_signals_arrive()
    {
        await using var lab = await SagaLab.StartAsync(actors => actors.AddEntity<Stock>().AddSaga<Reorder>());
        var runs = await lab.VerifyAsync(async run =>
        {
            var saga = await run.ExecuteAsync<Reorder>(new Product("apple"), ("approval", new Approval(Quantity: 3)));

            Assert.Equal(3, (await run.Client.Entities.Get<Stock>("apple").DescribeAsync())?.State.Available);
            Assert.Equal(7, (saga.UpdatedAt - saga.StartedAt).Days);
        });
        Assert.All(runs, run => Assert.Equal(SagaStatus.Completed, run.Saga.Status));

        var unanswered = Assert.Single(await lab.VerifyAsync(run => run.ExecuteAsync<Reorder>(new Product("apple")), SagaFaults.None));
        Assert.Equal(SagaErrorCodes.NoSignal, unanswered.Saga.Error?.Code);
    }

    [Fact]
    [SecondTier]
    public async Task A_test_that_would_prove_nothing_fails()
    {
        await using var lab = await SagaLab.StartAsync(actors => actors.AddEntity<Stock>().AddSaga<Reorder>());

        var empty = await Assert.ThrowsAsync<SagaLabException>(() => lab.VerifyAsync(_ => Task.CompletedTask));
        var misspelled = await Assert.ThrowsAsync<SagaLabException>(
            () => lab.VerifyAsync(run => run.ExecuteAsync<Reorder>(new Product("apple"), ("aproval", new Approval(3)))));

        Assert.Contains("has not executed a saga", empty.Message, StringComparison.Ordinal);
        Assert.Contains("No step waits for the signal 'aproval'", misspelled.Message, StringComparison.Ordinal);
    }

    internal sealed record Product(string Sku);

    internal sealed record Approval(int Quantity);

    [Saga("reorder")]
    internal sealed class Reorder : SagaDefinition<Product>
    {
        protected override void Build(SagaBuilder<Product> saga) => saga
            .WaitFor<Approval>("approval", TimeSpan.FromDays(2))
            .Delay("delivery", TimeSpan.FromDays(7))
            .Pivot("restock", step => step.Do<Stock>(x => x.Input.Sku, x => new Restock(x.Result<Approval>("approval").Quantity)));
    }
}
