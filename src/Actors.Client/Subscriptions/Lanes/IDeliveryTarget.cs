using Actors.Feed;
using Actors.Hosting;

namespace Actors.Subscriptions;

/// <summary>Receives the events of all lanes that a process owns of one subscription.</summary>
internal interface IDeliveryTarget
{
    /// <summary>Waits until there is room for one more delivery. The permit, if there is one, is disposed when that has ended.</summary>
    Task<IDisposable?> EnterAsync(CancellationToken cancellationToken);

    /// <summary>Delivers events. An exception is a failed attempt.</summary>
    /// <param name="delivery">The events.</param>
    /// <param name="term">A fencing token, higher than that of every earlier owner of the lane.</param>
    /// <param name="cancellationToken">Cancelled after the timeout, and when another process may deliver the events.</param>
    Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, long term, CancellationToken cancellationToken);

    /// <summary>Called when the lane stops waiting for a delivery that still runs. The retry begins only after this has ended.</summary>
    Task LeaveAsync(LaneAction.Deliver delivery) => Task.CompletedTask;
}

/// <summary>A handler in the application's own code.</summary>
/// <param name="handle">Handles the events of a delivery.</param>
/// <param name="budget">Limits the background work of the process.</param>
/// <param name="leave">Gets the same list as <paramref name="handle"/>, when the lane stops waiting for that.</param>
internal sealed class HandlerTarget(EventHandling handle, BackgroundBudget budget, Func<IReadOnlyList<FeedEvent>, Task>? leave = null)
    : IDeliveryTarget
{
    public Task LeaveAsync(LaneAction.Deliver delivery) => leave?.Invoke(delivery.Events) ?? Task.CompletedTask;

    public Task<IDisposable?> EnterAsync(CancellationToken cancellationToken) => budget.EnterIfBusyAsync(cancellationToken);

    public async Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, long term, CancellationToken cancellationToken)
    {
        await handle(delivery.Events, term, cancellationToken).ConfigureAwait(false);
        return new DeliveryOutcome.Handled();
    }
}
