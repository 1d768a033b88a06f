using Actors;
using Actors.Sagas;

namespace Shop;

/// <summary>Buys a cart: reserves the stock of each line, charges the card, empties the cart, and sells the reserved pieces.</summary>
/// <remarks>
/// <c>ForEach</c> executes its step for each item of a list. If a product is out of stock or the card is declined, the lines that were
/// reserved are released, and the cart can be changed again.
/// </remarks>
[Saga("checkout")]
public sealed class Checkout : SagaDefinition<CheckoutInput>
{
    private static readonly StepResult<CartView> Begin = new("begin");

    /// <inheritdoc/>
    protected override void Build(SagaBuilder<CheckoutInput> saga) => saga
        .Compensatable(Begin, step => step
            .Do<Cart>(x => x.Input.Cart, _ => new BeginCheckout())
            .Undo<Cart>(x => x.Input.Cart, _ => new CancelCheckout()))
        .ForEach("reserve-stock", x => x.Result(Begin).Lines, step => step
            .Do<Stock>(x => x.Item.Sku, x => new Reserve(OrderId(x), x.Item.Quantity))
            .Undo<Stock>(x => x.Item.Sku, x => new Release(OrderId(x))))
        .Compensatable("charge", step => step
            .Do<Payment>(OrderId, x => new Charge(x.Result(Begin).Total, x.Input.Card))
            .Undo<Payment>(OrderId, x => new Refund(x.Error?.Detail ?? "The checkout has failed.")))
        .Pivot("finish", step => step
            .Do<Cart>(x => x.Input.Cart, _ => new FinishCheckout()))
        .ForEach("sell-stock", x => x.Result(Begin).Lines, step => step
            .Do<Stock>(x => x.Item.Sku, x => new Sell(OrderId(x))));

    // The prefix keeps its reservations and its payment apart from those of an order with the same id.
    private static string OrderId(SagaContext<CheckoutInput> x) => $"checkout:{x.Id}";
}

/// <summary>The input of <see cref="Checkout"/>.</summary>
/// <param name="Cart">The cart's id.</param>
/// <param name="Card">The number of the card to charge.</param>
public sealed record CheckoutInput(string Cart, [Secret] string Card) : ISagaInput<Checkout>;
