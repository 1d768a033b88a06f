using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Shop;

namespace Actors.Tests.Sagas;

/// <summary>A saga takes back what it has done itself, and nothing that it has found done.</summary>
public sealed class SagaUndoTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("customer", 1)]
    [InlineData("saga", 0)]
    public async Task Only_what_the_saga_has_reserved_is_released_when_it_turns_back(string order, int reserved)
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Stock>().AddSaga<Booking>());
        var stock = host.Client.Entities.Get<Stock>("bed");
        await stock.ExecuteAsync(new Restock(5), cancellationToken: Cancel);
        if (reserved > 0) await stock.ExecuteAsync(new Reserve(order, 1), cancellationToken: Cancel);

        var saga = await host.Client.Sagas.StartAsync<Booking>("b-1", new BookingInput(order), cancellationToken: Cancel);
        var end = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal((SagaStatus.Compensated, "out-of-stock"), (end.Status, end.Error?.Code));
        Assert.Equal(new StockLevel(6 - reserved, reserved, 0), await stock.ExecuteAsync(new Restock(1), cancellationToken: Cancel));
    }

    internal sealed record BookingInput(string Order);

    /// <summary>Reserves what it is told to, and then more than there is.</summary>
    [Saga("booking")]
    internal sealed class Booking : SagaDefinition<BookingInput>
    {
        protected override void Build(SagaBuilder<BookingInput> saga) => saga
            .Compensatable("reserve", step => step
                .Do<Stock>(_ => "bed", x => new Reserve(x.Input.Order, 1)).Undo<Stock>(_ => "bed", x => new Release(x.Input.Order)))
            .Pivot("reserve-all", step => step.Do<Stock>(_ => "bed", _ => new Reserve("other", 100)));
    }
}
