using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Shop;

/// <summary>A shopping cart. While <see cref="Checkout"/> buys its lines, they cannot change.</summary>
[Entity("cart")]
public sealed class Cart : Entity<CartState>,
    IHandle<SetLine, CartView>,
    IHandle<BeginCheckout, CartView>,
    IHandle<CancelCheckout, CartView>,
    IHandle<FinishCheckout, CartView>
{
    private const decimal PriceMax = 1_000_000;

    // With these, the lines and the replies of both loops always fit into the checkout's record.
    private const int LinesMax = 500;
    private const int SkuLengthMax = 40;

    public HandlerResult<CartView> Handle(SetLine command)
    {
        if (State.IsCheckingOut) return RefuseCheckingOut();
        if (string.IsNullOrWhiteSpace(command.Sku)) return Refuse("invalid-sku", "The product's SKU is missing.");
        if (command.Sku.Length > SkuLengthMax) return Refuse("invalid-sku", $"A SKU has at most {SkuLengthMax} characters.");
        if (command.Quantity < 0) return Refuse("invalid-quantity", $"The quantity must be at least 0, but is {command.Quantity}.");

        var others = State.Lines.RemoveAll(line => line.Sku == command.Sku);
        if (command.Quantity == 0) return Update(State with { Lines = others });
        if (command.Price is <= 0 or > PriceMax) return Refuse("invalid-price", $"The price must be more than 0, and at most {PriceMax}.");
        if (others.Length >= LinesMax) return Refuse("cart-full", $"A cart has at most {LinesMax} lines.");
        return Update(State with { Lines = others.Add(new CartLine(command.Sku, command.Quantity, command.Price)) });
    }

    public HandlerResult<CartView> Handle(BeginCheckout command)
    {
        if (State.IsCheckingOut) return RefuseCheckingOut();
        if (State.Lines.IsEmpty) return Refuse("cart-empty", $"Cart {Id} is empty. Add a line first.");
        return Update(State with { IsCheckingOut = true });
    }

    public HandlerResult<CartView> Handle(CancelCheckout command) => Update(State with { IsCheckingOut = false });

    public HandlerResult<CartView> Handle(FinishCheckout command)
        => State.IsCheckingOut ? Update(new CartState()) : Refuse("not-checking-out", $"Cart {Id} is not being checked out.");

    private static HandlerResult<CartView> Update(CartState next)
        => Update(next, new CartView(next.Lines, next.Lines.Sum(line => line.Quantity * line.Price)));

    private HandlerRefusal RefuseCheckingOut() => Refuse("checking-out", $"Cart {Id} is being checked out. Wait until that has ended.");
}

/// <summary>Adds, changes or removes the line of a product.</summary>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces. 0 removes the line.</param>
/// <param name="Price">The price of one piece, more than 0.</param>
public sealed record SetLine(string Sku, int Quantity, decimal Price) : ICommand<Cart, CartView>;

/// <summary>Keeps the lines from changing, and returns them.</summary>
public sealed record BeginCheckout : ICommand<Cart, CartView>;

/// <summary>Lets the lines change again.</summary>
public sealed record CancelCheckout : ICommand<Cart, CartView>;

/// <summary>Empties the cart, because its lines were bought.</summary>
public sealed record FinishCheckout : ICommand<Cart, CartView>;

/// <summary>What is stored for each cart.</summary>
public sealed record CartState
{
    /// <summary>One line for each product.</summary>
    public ImmutableArray<CartLine> Lines { get; init; } = [];

    /// <summary>Whether a checkout is buying the lines.</summary>
    public bool IsCheckingOut { get; init; }
}

/// <summary>A product in a cart.</summary>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces.</param>
/// <param name="Price">The price of one piece.</param>
public sealed record CartLine(string Sku, int Quantity, decimal Price);

/// <summary>The reply to every command.</summary>
/// <param name="Lines">The lines.</param>
/// <param name="Total">The price of all lines together.</param>
public sealed record CartView(ImmutableArray<CartLine> Lines, decimal Total);
