using Actors.Commands;
using Actors.Entities;
using Actors.Subscriptions;

namespace Shop;

/// <summary>
/// How often a product was sold. Its id is the product's SKU. Nobody who places an order waits for this: <see cref="SalesCounter"/> keeps it up to date.
/// </summary>
[Entity("sales")]
public sealed class Sales : Entity<SalesState>, IHandle<Count, SalesState>
{
    public HandlerResult<SalesState> Handle(Count command)
    {
        var next = new SalesState { Orders = State.Orders + 1, Quantity = State.Quantity + command.Quantity };
        return Update(next, next);
    }
}

/// <summary>Counts every confirmed order, exactly once, however often its event arrives.</summary>
public sealed class SalesCounter : ISubscriber
{
    public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => context.Data switch
    {
        OrderConfirmed confirmed => context.SendWithoutReplyAsync(confirmed.Sku, new Count(confirmed.Quantity), cancellationToken),
        _ => Task.CompletedTask,
    };
}

/// <summary>Counts one more order.</summary>
/// <param name="Quantity">How many pieces it had.</param>
public sealed record Count(int Quantity) : ICommand<Sales, SalesState>;

/// <summary>The sales of one product.</summary>
public sealed record SalesState
{
    /// <summary>How many orders were confirmed.</summary>
    public long Orders { get; init; }

    /// <summary>How many pieces they had.</summary>
    public long Quantity { get; init; }
}
