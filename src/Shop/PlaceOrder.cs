using System.Text.Json.Serialization;
using Actors;
using Actors.Sagas;

namespace Shop;

/// <summary>
/// Places an order: opens it, reserves the stock, charges the card, confirms the order, and sells the reserved pieces.
/// </summary>
/// <remarks>
/// <para>
/// Each step sends a command to an entity. The first lambda returns the entity's id, the second one the command. Their argument has the
/// saga's id, its input and, when steps are undone, the error.
/// </para>
/// <para>
/// If a step fails, the steps before it are undone in reverse order. Confirming the order is the pivot, the point of no return, because the
/// customer may see it. After the pivot nothing is undone: if selling fails, the saga waits for an operator.
/// </para>
/// </remarks>
[Saga("place-order")]
public sealed class PlaceOrder : SagaDefinition<PlaceOrderInput>
{
    /// <inheritdoc/>
    protected override void Build(SagaBuilder<PlaceOrderInput> saga) => saga
        .Compensatable("open-order", step => step
            .Do<Order>(x => x.Input.OrderId,
                x => new Open(x.Id, x.Input.Sku, x.Input.Quantity, x.Input.Total) { Customer = x.Input.Customer })
            .Undo<Order>(x => x.Input.OrderId, x => new Cancel(x.Error?.Detail ?? "The order could not be placed.")))
        .Compensatable("reserve-stock", step => step
            .Do<Stock>(x => x.Input.Sku, x => new Reserve(x.Input.OrderId, x.Input.Quantity))
            .Undo<Stock>(x => x.Input.Sku, x => new Release(x.Input.OrderId)))
        .Compensatable("charge", step => step
            .Do<Payment>(x => x.Input.OrderId, x => new Charge(x.Input.Total, x.Input.Card))
            .Undo<Payment>(x => x.Input.OrderId, x => new Refund(x.Error?.Detail ?? "The order could not be placed.")))
        .Pivot("confirm-order", step => step
            .Do<Order>(x => x.Input.OrderId, _ => new Confirm()))
        .Retriable("sell-stock", step => step
            .Do<Stock>(x => x.Input.Sku, x => new Sell(x.Input.OrderId)));
}

/// <summary>The input of <see cref="PlaceOrder"/>.</summary>
/// <param name="OrderId">The id of the order, and of its payment.</param>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces, at least 1.</param>
/// <param name="Total">The price of all pieces together, more than 0.</param>
/// <param name="Card">The number of the card to charge.</param>
public sealed record PlaceOrderInput(string OrderId, string Sku, int Quantity, decimal Total, [Secret] string Card) : ISagaInput<PlaceOrder>
{
    /// <summary>
    /// The id of the customer; null for a guest. Start the saga with the tag <c>customer:ID</c>, so that it can be found and erased with
    /// the customer.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Customer { get; init; }
}
