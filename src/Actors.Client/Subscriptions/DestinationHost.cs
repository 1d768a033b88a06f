using System.Text.Json;
using Actors.Calls;
using Actors.Entities;
using Actors.Feed;
using Actors.Outbound;
using Actors.Records;
using Actors.Security;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Delivers the events of one subscription to its destination, together with the other silos.</summary>
internal sealed class DestinationHost : IDisposable
{
    private const int Gone = 410;

    /// <summary>A delivery ends by its own time limit, which tells what did not answer.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(15);

    /// <summary>How long deliveries may still take when the silo stops.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _over = new();
    private readonly SubscriptionDescription _subscription;
    private readonly Destination _to;
    private readonly IWebhookSender _webhooks;
    private readonly ActorsClient _actors;
    private readonly GrainCalls _calls;
    private long _version;

    internal DestinationHost(
        SubscriptionDescription subscription, IWebhookSender webhooks, ActorsClient actors, GrainCalls calls, TimeProvider time, ILogger<SubscriberHost> logger)
    {
        (_subscription, _to, _version) = (subscription, subscription.To!, subscription.Version);
        (_webhooks, _actors, _calls) = (webhooks, actors, calls);
        var opened = new OpenSubscription(subscription.Events, From: null);
        var settings = new SubscriberSettings(subscription.Name, opened, _to.Attempts, _to.Timeout + Margin, _to.Batch, Creates: false);
        Completion = new SubscriberHost(settings, HandleAsync, actors, time, logger).RunAsync(_stopping.Token);
    }

    /// <summary>Completes when everything that was begun has ended.</summary>
    internal Task Completion { get; }

    public void Dispose()
    {
        _stopping.Dispose();
        _over.Dispose();
    }

    internal void Stop()
    {
        if (_stopping.IsCancellationRequested) return;
        _stopping.Cancel();
        _over.CancelAfter(Grace);
    }

    /// <summary>Whether the subscription still has the events and the destination of this host.</summary>
    internal bool IsFor(SubscriptionDescription now)
    {
        if ((_subscription.CreatedAt, _subscription.Events, _to) != (now.CreatedAt, now.Events, now.To)) return false;

        // With the version of another destination, a late 410 of this one would pause the subscription.
        Volatile.Write(ref _version, now.Version);
        return true;
    }

    private async Task HandleAsync(IReadOnlyList<FeedEvent> events, long term, CancellationToken cancellationToken)
    {
        new CalledBy($"{GrainTypes.Subscription}/{_subscription.Name}").Enter();
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _over.Token);
        try
        {
            if (events.Where(_subscription.Events.Includes).ToList() is [_, ..] selected) await DeliverAsync(selected, ended.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (_over.IsCancellationRequested)
        {
            throw new DeliveryException("The silo stops. Another one delivers the event.") { IsOpen = true };
        }
    }

    /// <summary>Only a webhook can get more than one event.</summary>
    private Task DeliverAsync(List<FeedEvent> events, CancellationToken cancellationToken) => _to switch
    {
        { IsPulled: true } => OfferAsync(events[0], cancellationToken),
        { Command: { } command } => SendAsync(events[0], command, cancellationToken),
        { Saga: { } definition, Signal: { } signal } => SignalAsync(events[0], definition, signal, cancellationToken),
        { Saga: { } definition } => _actors.Sagas.StartAsync(definition, events[0].Key, events[0].Data, tags: null, cancellationToken),
        _ => PostAsync(events, cancellationToken),
    };

    private Task<string> SendAsync(FeedEvent received, CommandDestination command, CancellationToken cancellationToken)
    {
        var (kind, id, body) = (EntityAttribute.KindOf(command.Type), command.Id ?? received.Key, command.Body ?? received.Data);
        return EventContext.SendAsync(_calls, _subscription.Name, received, kind, id, command.Name, body, cancellationToken);
    }

    private async Task SignalAsync(FeedEvent received, string definition, string signal, CancellationToken cancellationToken)
    {
        try
        {
            await _actors.Sagas.Get(definition, received.Key).SignalAsync(signal, JsonElement.Parse(received.Data), cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException exception) when (exception.Refusal.Facts.ContainsKey("sagaStatus"))
        {
            // The saga has its signal from an earlier event, or will never wait for it. No retry can change that.
        }
    }

    private async Task OfferAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        OfferReply reply;
        do
        {
            reply = await _actors.Subscriptions.OfferAsync(_subscription.Name, new OfferEvent(received, _to.Timeout), cancellationToken).ConfigureAwait(false);
        }
        while (reply.Status == OfferStatus.Taken);
        if (reply.Status != OfferStatus.Handled) throw new DeliveryException(reply.Error ?? "Nobody has pulled the event.") { IsOpen = reply.Status == OfferStatus.Open };
    }

    private async Task PostAsync(List<FeedEvent> events, CancellationToken cancellationToken)
    {
        var reply = await _webhooks.SendAsync(_subscription.Name, _to, events, cancellationToken).ConfigureAwait(false);
        if (reply.IsSuccess) return;
        if (reply.Status == Gone)
        {
            await PauseAsync(cancellationToken).ConfigureAwait(false);
            throw new OutageException("The webhook answered 410. The event is sent when the subscription is resumed.");
        }

        var error = reply.Status == 0 ? reply.Text : $"The webhook answered {reply.Status}. {OutboundReply.Shorten(reply.Text, SubscriptionRules.ErrorLengthMax)}".TrimEnd();
        throw reply.IsOutage ? new OutageException(error, reply.RetryAfter) : new DeliveryException(error);
    }

    private async Task PauseAsync(CancellationToken cancellationToken)
    {
        try
        {
            var pause = new ActOnSubscription
            {
                Verb = SubscriptionVerb.Pause,
                Reason = "The webhook answered 410: it does not want any more events.",
                IfVersion = Volatile.Read(ref _version),
            };
            await _actors.Subscriptions.ActAsync(_subscription.Name, pause, cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.PreconditionFailed)
        {
            // It is paused already, or an operator has decided something else since the event was sent.
        }
    }
}
