namespace Actors.Subscriptions;

/// <summary>
/// Handles the events of a subscription in batches, for example to insert them into a table together. Register it with <c>AddSubscriber</c>, and set
/// <see cref="SubscriberOptions.BatchSize"/> and <see cref="SubscriberOptions.BatchWait"/>.
/// </summary>
/// <remarks>
/// All events of a batch have the same context. So a value that differs for each request, such as its id, keeps batches small.
/// </remarks>
public interface IBatchSubscriber : ISubscriber
{
    /// <summary>
    /// Handles some events. Those of the same key are in order, also over several batches. If it throws, each of the events arrives again in a batch of
    /// its own, so that only those fail that are the cause. Use one transaction for the whole batch, or recognize repeats by the events' ids.
    /// </summary>
    /// <param name="events">The events, from 1 to <see cref="SubscriberOptions.BatchSize"/>. All have the same context.</param>
    /// <param name="cancellationToken">
    /// Cancelled after <see cref="SubscriberOptions.Timeout"/>, and when another process may handle the events.
    /// </param>
    Task HandleAsync(IReadOnlyList<EventContext> events, CancellationToken cancellationToken);

    /// <inheritdoc/>
    Task ISubscriber.HandleAsync(EventContext context, CancellationToken cancellationToken) => HandleAsync([context], cancellationToken);
}
