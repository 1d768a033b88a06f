using Actors.Sagas;
using Actors.Testing;
using Microsoft.Extensions.DependencyInjection;
using Shop;

namespace Actors.Tests.Sagas;

public sealed class LoopLabTests
{
    [Theory]
    [SecondTier]
    [InlineData(10, "4000-0001", SagaStatus.Completed, "the call of 'sell-stock[1]'")]
    [InlineData(10, "4000-0002", SagaStatus.Compensated, "the undo of 'reserve-stock[1]'")]
    [InlineData(1, "4000-0001", SagaStatus.Compensated, "the undo of 'reserve-stock[0]'")]
    public async Task A_cart_is_bought_whole_or_not_at_all_whatever_fails(int pears, string card, SagaStatus expected, string call)
    {
        await using var lab = await SagaLab.StartAsync(SagaHost.Configure);
        var runs = await lab.VerifyAsync(async run =>
        {
            var entities = run.Client.Entities;
            await entities.Get<Stock>("apple").ExecuteAsync(new Restock(10));
            await entities.Get<Stock>("pear").ExecuteAsync(new Restock(pears));
            await entities.Get<Cart>("ada").ExecuteAsync(new SetLine("apple", 2, 1.5m));
            await entities.Get<Cart>("ada").ExecuteAsync(new SetLine("pear", 3, 2));

            var saga = await run.ExecuteAsync<Checkout>(new CheckoutInput("ada", card));

            var isBought = saga.Status == SagaStatus.Completed;
            Assert.Equal(isBought ? new StockLevel(8, 0, 2) : new StockLevel(10, 0, 0), await LevelAsync(run, "apple"));
            Assert.Equal(isBought ? new StockLevel(7, 0, 3) : new StockLevel(pears, 0, 0), await LevelAsync(run, "pear"));
            var payment = (await entities.Get<Payment>($"checkout:{run.Id}").DescribeAsync())?.State;
            Assert.Equal(isBought, payment is { Status: PaymentStatus.Charged, Amount: 9 });
            var cart = (await entities.Get<Cart>("ada").DescribeAsync())!.State;
            Assert.Equal((isBought ? 0 : 2, false), (cart.Lines.Length, cart.IsCheckingOut));
        });

        Assert.Equal(expected, runs[0].Saga.Status);
        string[] faults =
        [
            $"the silo is killed before {call}", $"the silo is killed after the entity's write for {call}", $"{call} arrives twice",
            $"the reply to {call} comes after the timeout", $"the reply to {call} never comes", $"{call} arrives after the saga has ended",
        ];
        Assert.Subset(runs.Select(run => run.Fault).ToHashSet(), faults.ToHashSet());
    }

    [Fact]
    public async Task A_method_that_is_not_idempotent_for_one_item_is_found_with_that_item()
    {
        var halls = new Halls();
        await using var lab = await SagaLab.StartAsync(actors => actors.AddSaga<Booking>(), silo => silo.Services.AddSingleton(halls));

        var failed = await Assert.ThrowsAsync<SagaLabException>(() => lab.VerifyAsync(
            run =>
            {
                halls[run.Id] = new Hall { Answer = call => Task.FromResult(call == "pin d" ? $"{Guid.NewGuid()}" : call) };
                return run.ExecuteAsync<Booking>(new BookingInput(["a", "b", "c", "d"]));
            },
            SagaFaults.RepeatedCalls));

        Assert.Contains("The step 'pin[3]' is not idempotent", failed.Message, StringComparison.Ordinal);
    }

    private static async Task<StockLevel?> LevelAsync(SagaLabRun run, string sku)
        => (await run.Client.Entities.Get<Stock>(sku).DescribeAsync())?.State.ToLevel();
}
