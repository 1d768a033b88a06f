using System.Collections.Immutable;
using Actors.Commands;
using Actors.Entities;

namespace Shop;

/// <summary>
/// The stock of one product. Its id is the product's SKU, so <c>/v1/entities/stock/apple</c> is the stock of apples.
/// </summary>
/// <remarks>
/// There is one handler for each command. A handler decides and returns its decision: <c>Update</c> stores a new state, <c>Reply</c>
/// changes nothing, and <c>Refuse</c> rejects the command. The caller gets the answer when the new state is durable.
/// </remarks>
[Entity("stock")]
public sealed class Stock : Entity<StockState>,
    IHandle<Restock, StockLevel>,
    IHandle<Reserve, StockLevel>,
    IHandle<Hold, StockLevel>,
    IHandle<Release, StockLevel>,
    IHandle<Sell, StockLevel>
{
    private const int HoldMinutesMax = 24 * 60;

    public HandlerResult<StockLevel> Handle(Restock command)
    {
        if (command.Quantity < 1) return RefuseQuantity(command.Quantity);
        if ((long)State.Available + State.Reserved + State.Sold + command.Quantity > int.MaxValue)
        {
            return Refuse("too-many", $"The stock of {Id} cannot count more than {int.MaxValue} pieces.");
        }

        return Update(State with { Available = State.Available + command.Quantity });
    }

    public HandlerResult<StockLevel> Handle(Reserve command)
    {
        if (command.Quantity < 1) return RefuseQuantity(command.Quantity);
        if (State.Reservations.TryGetValue(command.OrderId, out var reserved))
        {
            if (reserved != command.Quantity) return RefuseReserved(command.OrderId, reserved);

            // The pieces are already reserved. If they were only held, they now stay reserved.
            return IsHeld(command.OrderId) ? Update(State).Unschedule(command.OrderId) : Reply(State.ToLevel());
        }

        return State.Available < command.Quantity ? RefuseOutOfStock(command.Quantity) : Update(Take(command.OrderId, command.Quantity));
    }

    public HandlerResult<StockLevel> Handle(Hold command)
    {
        if (command.Quantity < 1) return RefuseQuantity(command.Quantity);
        if (command.Minutes is not (> 0 and <= HoldMinutesMax)) return Refuse("invalid-time", $"Hold for up to {HoldMinutesMax} minutes.");

        // A hold can be extended, but a reservation without an end keeps that.
        var isReserved = State.Reservations.TryGetValue(command.OrderId, out var reserved);
        if (isReserved && (reserved != command.Quantity || !IsHeld(command.OrderId))) return RefuseReserved(command.OrderId, reserved);
        if (!isReserved && State.Available < command.Quantity) return RefuseOutOfStock(command.Quantity);

        return Update(isReserved ? State : Take(command.OrderId, command.Quantity))
            .Schedule(command.OrderId, TimeSpan.FromMinutes(command.Minutes), new Release(command.OrderId));
    }

    public HandlerResult<StockLevel> Handle(Release command)
    {
        if (!State.Reservations.TryGetValue(command.OrderId, out var reserved)) return Reply(State.ToLevel());
        return Update(State with
        {
            Available = State.Available + reserved,
            Reserved = State.Reserved - reserved,
            Reservations = State.Reservations.Remove(command.OrderId),
        }).Unschedule(command.OrderId);
    }

    public HandlerResult<StockLevel> Handle(Sell command)
    {
        if (!State.Reservations.TryGetValue(command.OrderId, out var reserved))
        {
            return Refuse("not-reserved", $"Order {command.OrderId} has reserved nothing of {Id}. Reserve it first.");
        }

        return Update(State with
        {
            Reserved = State.Reserved - reserved,
            Sold = State.Sold + reserved,
            Reservations = State.Reservations.Remove(command.OrderId),
        }).Unschedule(command.OrderId);
    }

    private static HandlerResult<StockLevel> Update(StockState next) => Update(next, next.ToLevel());

    private static HandlerRefusal RefuseQuantity(int quantity)
        => Refuse("invalid-quantity", $"The quantity must be at least 1, but is {quantity}.");

    private bool IsHeld(string orderId) => Context.Timers.ContainsKey(orderId);

    private StockState Take(string orderId, int quantity) => State with
    {
        Available = State.Available - quantity,
        Reserved = State.Reserved + quantity,
        Reservations = State.Reservations.Add(orderId, quantity),
    };

    private HandlerRefusal RefuseReserved(string orderId, int reserved)
        => Refuse("already-reserved", $"Order {orderId} has already reserved {reserved} of {Id}. Release them first.");

    private HandlerRefusal RefuseOutOfStock(int quantity)
        => Refuse("out-of-stock", $"{quantity} of {Id} were requested, but only {State.Available} are available.");
}

/// <summary>Adds new pieces to the stock.</summary>
/// <param name="Quantity">How many pieces, at least 1.</param>
public sealed record Restock(int Quantity) : ICommand<Stock, StockLevel>;

/// <summary>Reserves pieces for an order.</summary>
/// <param name="OrderId">The order's id.</param>
/// <param name="Quantity">How many pieces, at least 1.</param>
public sealed record Reserve(string OrderId, int Quantity) : ICommand<Stock, StockLevel>;

/// <summary>Reserves pieces for a while. A timer releases them, unless they are reserved or sold before.</summary>
/// <param name="OrderId">The order's id.</param>
/// <param name="Quantity">How many pieces, at least 1.</param>
/// <param name="Minutes">For how long, up to a day.</param>
public sealed record Hold(string OrderId, int Quantity, double Minutes = 10) : ICommand<Stock, StockLevel>;

/// <summary>Makes the pieces that an order has reserved available again.</summary>
/// <param name="OrderId">The order's id.</param>
public sealed record Release(string OrderId) : ICommand<Stock, StockLevel>;

/// <summary>Sells the pieces that an order has reserved.</summary>
/// <param name="OrderId">The order's id.</param>
public sealed record Sell(string OrderId) : ICommand<Stock, StockLevel>;

/// <summary>What is stored for each product.</summary>
public sealed record StockState
{
    /// <summary>Pieces that can be reserved.</summary>
    public int Available { get; init; }

    /// <summary>Pieces that are reserved: the sum of <see cref="Reservations"/>.</summary>
    public int Reserved { get; init; }

    /// <summary>Pieces that were sold.</summary>
    public int Sold { get; init; }

    /// <summary>How many pieces each order has reserved, by the order's id.</summary>
    public ImmutableDictionary<string, int> Reservations { get; init; } = ImmutableDictionary<string, int>.Empty;

    /// <summary>The reply to every command.</summary>
    public StockLevel ToLevel() => new(Available, Reserved, Sold);
}

/// <summary>The reply to every command: how many pieces there are.</summary>
/// <param name="Available">Pieces that can be reserved.</param>
/// <param name="Reserved">Pieces that are reserved for orders.</param>
/// <param name="Sold">Pieces that were sold.</param>
public sealed record StockLevel(int Available, int Reserved, int Sold);
