namespace Actors.Subscriptions;

/// <summary>
/// Handles the events of a subscription. Register it with <c>AddSubscriber</c>:
/// <code>
/// builder.Services.AddSubscriber&lt;SalesCounter&gt;("count-sales", options => options.On&lt;Order, OrderConfirmed&gt;());
///
/// public sealed class SalesCounter : ISubscriber
/// {
///     public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => context.Data switch
///     {
///         OrderConfirmed confirmed => context.SendAsync(confirmed.Sku, new Count(confirmed.Quantity), cancellationToken),
///         _ => Task.CompletedTask,
///     };
/// }
/// </code>
/// </summary>
public interface ISubscriber
{
    /// <summary>
    /// Handles one event. Events of the same key arrive one after another, in order; others in parallel. If it throws, the event is retried later.
    /// Throw <see cref="OutageException"/> if the event is not the cause.
    /// An event can arrive again after a crash, so use <see cref="EventContext.SendAsync"/>, or recognize repeats by the event's id.
    /// </summary>
    /// <param name="context">The event.</param>
    /// <param name="cancellationToken">
    /// Cancelled after <see cref="SubscriberOptions.Timeout"/>, when another process may handle the event, and when this process stops and
    /// can wait no longer.
    /// </param>
    Task HandleAsync(EventContext context, CancellationToken cancellationToken);
}
