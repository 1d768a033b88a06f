using System.Text.Json.Serialization;
using Actors.Commands;
using Actors.Entities;

namespace Shop;

/// <summary>
/// An order for one product. It belongs to the saga that opened it: a second saga is refused at its first step, when it has nothing to
/// undo.
/// </summary>
[Entity("order")]
[Indexed(nameof(OrderState.Customer), nameof(OrderState.PlacedAt))]
public sealed class Order : Entity<OrderState>,
    IHandle<Open, OrderView>,
    IHandle<Confirm, OrderView>,
    IHandle<Cancel, OrderView>,
    IHandle<Abandon, OrderView>
{
    public HandlerResult<OrderView> Handle(Open command)
    {
        if (Validate(command.Sku, command.Quantity, command.Total) is { } invalid) return invalid;
        if (command.Customer?.Trim() is "") return Refuse("invalid-customer", "The customer's id is empty. Leave it out for a guest.");
        if (State.Status == OrderStatus.Open && State.Saga == command.Saga) return Reply(State.ToView());
        if (State.Saga is { } saga) return Refuse("already-placed", $"Order {Id} was already placed by saga '{saga}'. Use a new order id.");
        if (Exists) return Refuse("already-placed", $"Order {Id} was already placed. Use a new order id.");
        return Update(new OrderState
        {
            Status = OrderStatus.Open,
            Saga = command.Saga,
            Sku = command.Sku,
            Quantity = command.Quantity,
            Total = command.Total,
            Customer = command.Customer,
            PlacedAt = command.Customer is null ? null : Now,
        }).Emit(new OrderOpened(command.Sku, command.Quantity));
    }

    public HandlerResult<OrderView> Handle(Confirm command) => State.Status switch
    {
        _ when command != new Confirm() => ConfirmUnopened(command.Sku ?? "", command.Quantity, command.Total),
        OrderStatus.Open => Update(State with { Status = OrderStatus.Confirmed })
            .Emit(new OrderConfirmed(State.Sku, State.Quantity)),
        OrderStatus.Confirmed => Reply(State.ToView()),
        _ => RefuseNotOpen(),
    };

    public HandlerResult<OrderView> Handle(Cancel command) => State.Status switch
    {
        OrderStatus.Open => Update(State with { Status = OrderStatus.Cancelled, Reason = command.Reason })
            .Emit(new OrderCancelled(command.Reason)),
        OrderStatus.Cancelled => Reply(State.ToView()),
        _ => RefuseNotOpen(),
    };

    public HandlerResult<OrderView> Handle(Abandon command)
    {
        if (Exists) return Reply(State.ToView());
        return Update(new OrderState { Status = OrderStatus.Cancelled, Reason = command.Reason }).Emit(new OrderCancelled(command.Reason));
    }

    private static HandlerRefusal? Validate(string sku, int quantity, decimal total)
    {
        if (string.IsNullOrWhiteSpace(sku)) return Refuse("invalid-sku", "The product's SKU is missing.");
        if (quantity < 1) return Refuse("invalid-quantity", $"The quantity must be at least 1, but is {quantity}.");
        if (total <= 0) return Refuse("invalid-amount", $"The total must be more than 0, but is {total}.");
        return null;
    }

    private HandlerResult<OrderView> ConfirmUnopened(string sku, int quantity, decimal total)
    {
        if (Validate(sku, quantity, total) is { } invalid) return invalid;

        var order = new OrderState { Status = OrderStatus.Confirmed, Sku = sku, Quantity = quantity, Total = total };
        return State.Status switch
        {
            OrderStatus.Unknown => Update(order).Emit(new OrderConfirmed(sku, quantity)),
            OrderStatus.Confirmed when State.ToView() == order.ToView() => Reply(State.ToView()),
            OrderStatus.Confirmed => Refuse("already-confirmed", $"Order {Id} was confirmed with other content. Use a new order id."),
            OrderStatus.Cancelled => Refuse("already-cancelled", $"Order {Id} was cancelled. Use a new order id."),
            _ => Refuse("already-placed", $"Order {Id} was already placed by saga '{State.Saga}'. Use a new order id."),
        };
    }

    private static HandlerResult<OrderView> Update(OrderState next) => Update(next, next.ToView());

    private HandlerRefusal RefuseNotOpen() => Refuse("not-open", Exists
        ? $"Order {Id} is already {State.Status.ToString().ToLowerInvariant()}."
        : $"Order {Id} does not exist. Open it first.");
}

/// <summary>Opens the order.</summary>
/// <param name="Saga">The id of the saga that places the order.</param>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces, at least 1.</param>
/// <param name="Total">The price of all pieces together, more than 0.</param>
public sealed record Open(string Saga, string Sku, int Quantity, decimal Total) : ICommand<Order, OrderView>
{
    /// <summary>The id of the customer; null for a guest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Customer { get; init; }
}

/// <summary>Confirms the order: it will be delivered. Only an order that was never opened needs the content of <see cref="Open"/>.</summary>
public sealed record Confirm(
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] string? Sku,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] int Quantity,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)] decimal Total) : ICommand<Order, OrderView>
{
    /// <summary>Confirms an open order.</summary>
    public Confirm()
        : this(null, 0, 0)
    {
    }
}

/// <summary>Cancels an order that was never opened. Any other order stays as it is.</summary>
/// <param name="Reason">Why it is cancelled.</param>
public sealed record Abandon(string Reason) : ICommand<Order, OrderView>;

/// <summary>Cancels the order: it will not be delivered.</summary>
/// <param name="Reason">Why it is cancelled.</param>
public sealed record Cancel(string Reason) : ICommand<Order, OrderView>;

/// <summary>What is stored for each order.</summary>
public sealed record OrderState
{
    /// <summary>The status of the order.</summary>
    public OrderStatus Status { get; init; }

    /// <summary>The id of the saga that opened the order; null before that.</summary>
    public string? Saga { get; init; }

    /// <summary>The product's SKU.</summary>
    public string Sku { get; init; } = "";

    /// <summary>How many pieces.</summary>
    public int Quantity { get; init; }

    /// <summary>The price of all pieces together.</summary>
    public decimal Total { get; init; }

    /// <summary>Why the order was cancelled; null if it was not.</summary>
    public string? Reason { get; init; }

    /// <summary>The id of the customer; null for a guest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Customer { get; init; }

    /// <summary>When the customer placed the order; null for a guest.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public DateTimeOffset? PlacedAt { get; init; }

    /// <summary>The reply to every command.</summary>
    public OrderView ToView() => new(Status, Sku, Quantity, Total, Reason);
}

/// <summary>The status of an order.</summary>
public enum OrderStatus
{
    /// <summary>The order was not opened yet.</summary>
    Unknown = 0,

    /// <summary>The order is being placed.</summary>
    Open = 1,

    /// <summary>The order will be delivered.</summary>
    Confirmed = 2,

    /// <summary>The order will not be delivered.</summary>
    Cancelled = 3,
}

/// <summary>The reply to every command: the order as its customer sees it.</summary>
/// <param name="Status">The status of the order.</param>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces.</param>
/// <param name="Total">The price of all pieces together.</param>
/// <param name="Reason">Why the order was cancelled; null if it was not.</param>
public sealed record OrderView(OrderStatus Status, string Sku, int Quantity, decimal Total, string? Reason);

/// <summary>The event <c>order-opened</c>.</summary>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces.</param>
public sealed record OrderOpened(string Sku, int Quantity);

/// <summary>The event <c>order-confirmed</c>.</summary>
/// <param name="Sku">The product's SKU.</param>
/// <param name="Quantity">How many pieces.</param>
public sealed record OrderConfirmed(string Sku, int Quantity);

/// <summary>The event <c>order-cancelled</c>.</summary>
/// <param name="Reason">Why the order was cancelled.</param>
public sealed record OrderCancelled(string Reason);
