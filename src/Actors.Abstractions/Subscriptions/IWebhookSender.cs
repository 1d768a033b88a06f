using Actors.Feed;
using Actors.Outbound;

namespace Actors.Subscriptions;

/// <summary>Posts events to webhooks. Only silos have this service, so only they run subscriptions that have a destination.</summary>
internal interface IWebhookSender
{
    /// <summary>Posts events in one request, signed with the subscription's key.</summary>
    /// <param name="subscription">The subscription's name.</param>
    /// <param name="to">The webhook.</param>
    /// <param name="events">The events: one, unless the webhook takes batches.</param>
    /// <param name="cancellationToken">Gives the call up. The events may still arrive.</param>
    Task<OutboundReply> SendAsync(string subscription, Destination to, IReadOnlyList<FeedEvent> events, CancellationToken cancellationToken);
}
