using System.Text.Json;
using Actors.Calls;
using Actors.Entities;
using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>Delivers an event inside the cluster: as a command, to a saga, or to the consumers that pull it.</summary>
internal sealed class GrainDelivery(string subscription, SubscriptionConfiguration configuration, ActorsClient actors, GrainCalls calls)
{
    /// <summary>The longest chain of events that subscriptions may cause from one change.</summary>
    private const int HopsMax = 16;

    private const string EventTagPrefix = "event:";

    private readonly Destination _to = configuration.To!;

    internal async Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, CancellationToken cancellationToken)
    {
        var received = delivery.Events[0];
        if (_to.IsPulled) return await OfferAsync(received, delivery.Epoch, cancellationToken).ConfigureAwait(false);

        var hops = delivery.Kind == DeliveryKind.OperatorRetry ? 0 : received.Hops;
        if (hops >= HopsMax)
        {
            return new DeliveryOutcome.Failed(
                $"Subscriptions have caused {hops} events in a row, which looks like a loop. "
                + $"Change their events and skip this one, or retry it to allow {HopsMax} more.");
        }

        EventContext.EnterAs(subscription, hops);
        var delivering = _to switch
        {
            { Command: { } command } => SendAsync(received, command, cancellationToken),
            { Signal: { } signal } => SignalAsync(received, signal, cancellationToken),
            _ => StartAsync(received, cancellationToken),
        };
        return await delivering.ConfigureAwait(false);
    }

    private async Task<DeliveryOutcome> SendAsync(FeedEvent received, CommandDestination command, CancellationToken cancellationToken)
    {
        var kind = EntityAttribute.KindOf(command.Type);
        var id = command.Id ?? received.Key;
        var body = command.Body ?? received.Data;
        var isStored = command.Body is not null;
        var sending = EventContext.SendAsync(calls, subscription, received, kind, id, [command.Name], body, isStored, cancellationToken);
        EventContext.ThrowUnlessExecuted(await sending.ConfigureAwait(false), kind, id);
        return new DeliveryOutcome.Handled();
    }

    /// <summary>The tag tells a repeat of this event from another event with the same key and data.</summary>
    private async Task<DeliveryOutcome> StartAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        var ownTag = $"{EventTagPrefix}{received.Id}";
        var startedBy = (await StartOrFindAsync(received, ownTag, cancellationToken).ConfigureAwait(false)).FirstOrDefault(IsEventTag);
        if (startedBy is null || startedBy == ownTag) return new DeliveryOutcome.Handled();

        return new DeliveryOutcome.Failed(
            "Another event of this key has started the saga, and a key has one saga. Skip this event, and select one that happens once.");
    }

    /// <summary>Returns the tags of the saga.</summary>
    private async Task<IEnumerable<string>> StartOrFindAsync(FeedEvent received, string tag, CancellationToken cancellationToken)
    {
        try
        {
            var start = actors.Sagas.StartAsync(_to.Saga!, received.Key, received.Data, [tag], cancellationToken);
            return (await start.ConfigureAwait(false)).Saga.Tags;
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.Purged)
        {
            var purged = await actors.Sagas.Get(_to.Saga!, received.Key).DescribeAsync(cancellationToken).ConfigureAwait(false);
            if (purged.Tags.Any(IsEventTag)) return purged.Tags;
            throw;
        }
    }

    internal static bool IsEventTag(string tag)
        => tag.StartsWith(EventTagPrefix, StringComparison.Ordinal) && Guid.TryParse(tag.AsSpan(EventTagPrefix.Length), out _);

    private async Task<DeliveryOutcome> SignalAsync(FeedEvent received, string signal, CancellationToken cancellationToken)
    {
        try
        {
            var saga = actors.Sagas.Get(_to.Saga!, received.Key);
            await saga.SignalAsync(signal, JsonElement.Parse(received.Data), cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException exception) when (exception.Refusal.Facts.ContainsKey("sagaStatus"))
        {
            // The saga has its signal from an earlier event, or will never wait for it. No retry can change that.
        }

        return new DeliveryOutcome.Handled();
    }

    private async Task<DeliveryOutcome> OfferAsync(FeedEvent received, long? epoch, CancellationToken cancellationToken)
    {
        var offer = new OfferEvent(received, _to.Timeout) { Configuration = configuration, Delivery = Guid.NewGuid(), Epoch = epoch };
        OfferReply reply;
        do
        {
            reply = await actors.Subscriptions.OfferAsync(subscription, offer, cancellationToken).ConfigureAwait(false);
        }
        while (reply.Status == OfferStatus.Taken);

        return reply.Status switch
        {
            OfferStatus.Handled => new DeliveryOutcome.Handled(),
            OfferStatus.Open => new DeliveryOutcome.Returned(),
            _ => new DeliveryOutcome.Failed(reply.Error ?? ""),
        };
    }
}
