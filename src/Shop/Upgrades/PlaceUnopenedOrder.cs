using Actors.Sagas;

namespace Shop;

/// <summary>
/// The steps that <see cref="PlaceOrder"/> had in 0.1.0, where no step opened the order. They only finish the sagas that were started with
/// them. A copy of this sample does not need them.
/// </summary>
[Saga("place-order", Superseded = true)]
internal sealed class PlaceUnopenedOrder : SagaDefinition<PlaceOrderInput>
{
    private const string NoReason = "The order could not be placed.";

    protected override void Build(SagaBuilder<PlaceOrderInput> saga) => saga
        .Compensation("cancel-order", step => step
            .Undo<Order>(x => x.Input.OrderId, x => new Abandon(x.Error?.Detail ?? NoReason)))
        .Compensatable("reserve-stock", step => step
            .Do<Stock>(x => x.Input.Sku, x => new Reserve(x.Input.OrderId, x.Input.Quantity))
            .Undo<Stock>(x => x.Input.Sku, x => new Release(x.Input.OrderId)))
        .Compensatable("charge", step => step
            .Do<Payment>(x => x.Input.OrderId, x => new Charge(x.Input.Total, x.Input.Card))
            .Undo<Payment>(x => x.Input.OrderId, x => new Refund(x.Error?.Detail ?? NoReason)))
        .Pivot("confirm-order", step => step
            .Do<Order>(x => x.Input.OrderId, x => new Confirm(x.Input.Sku, x.Input.Quantity, x.Input.Total)))
        .Retriable("sell-stock", step => step
            .Do<Stock>(x => x.Input.Sku, x => new Sell(x.Input.OrderId)));
}
