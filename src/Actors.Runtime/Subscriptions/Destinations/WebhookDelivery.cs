using Actors.Feed;
using Actors.Outbound;
using Actors.Telemetry;

namespace Actors.Subscriptions;

/// <summary>Posts the events of one subscription to its webhook. What the webhook answers affects no other subscription.</summary>
internal sealed class WebhookDelivery(string subscription, Destination to, IWebhookSender sender, ActorsClient actors, TimeProvider time)
{
    private const int Gone = 410;
    private static readonly TimeSpan RetryAfterMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromHours(1);

    /// <summary>Holds all deliveries for as long as the webhook has asked.</summary>
    private readonly CircuitBreaker _requested = new(time);

    /// <summary>Holds only retries that are not overdue, because the failed events themselves may be the cause.</summary>
    private readonly CircuitBreaker _failing = new(time);

    private long _version;

    /// <summary>Notes the latest version of the subscription that has this webhook.</summary>
    internal void Observe(long version) => Volatile.Write(ref _version, version);

    internal async Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, CancellationToken cancellationToken)
    {
        if (delivery.Kind == DeliveryKind.Retry && _failing.Enter(out _) is not null) return new DeliveryOutcome.Postponed();

        var mustWait = _requested.Enter(out var entered, yields: delivery.Kind == DeliveryKind.Retry) is not null;
        if (mustWait && delivery.Kind != DeliveryKind.OperatorRetry) return new DeliveryOutcome.Postponed();

        // HttpClient sends the span as the header "traceparent".
        using var span = DeliveryTrace.Start(subscription, delivery.Events, isBatch: to.Batch is not null);
        var reply = await sender.SendAsync(subscription, to, delivery.Events, cancellationToken).ConfigureAwait(false);
        if (span is not null && !reply.IsSuccess) Traces.Fail(span, reply.Status == 0 ? "no-answer" : $"http-{reply.Status}");
        var retryAfter = reply.IsOutage && reply.RetryAfter >= RetryAfterMin ? reply.RetryAfter : null;
        if (retryAfter > RetryAfterMax) retryAfter = RetryAfterMax;
        Count(reply, retryAfter, entered, delivery.IsRetry);
        if (reply.IsSuccess) return new DeliveryOutcome.Handled();
        if (reply.Status == Gone) return await PauseAsync(cancellationToken).ConfigureAwait(false);

        return new DeliveryOutcome.Failed(Explain(reply), reply.IsOutage, retryAfter) { IsThrottled = retryAfter is not null };
    }

    private void Count(OutboundReply reply, TimeSpan? retryAfter, long entered, bool isRetry)
    {
        if (retryAfter is null) _requested.Succeed(entered);
        else _requested.Fail(entered, retryAfter, isRetry);

        var isUnavailable = retryAfter is null && (reply.IsOutage || reply.Status == 0);
        if (isUnavailable) _failing.Fail(entered, retryAfter: null);
        else _failing.Succeed(entered);
    }

    /// <summary>Services like to quote the credentials that they refuse.</summary>
    private string Explain(OutboundReply reply)
    {
        var scrubber = new SecretScrubber(SecretScrubber.CredentialsOf(to.Headers?.Values ?? []));
        var text = OutboundReply.Shorten(scrubber.Scrub(reply.Text), SubscriptionRules.ErrorLengthMax);
        return reply.Status == 0 ? text : $"{FailedEvent.WebhookAnswered} {reply.Status}. {text}".TrimEnd();
    }

    private async Task<DeliveryOutcome> PauseAsync(CancellationToken cancellationToken)
    {
        EventContext.EnterAs(subscription, CausalChain.None);
        try
        {
            var pause = new ActOnSubscription
            {
                Verb = SubscriptionVerb.Pause,
                Reason = "The webhook answered 410: it does not want any more events.",
                IfVersion = Volatile.Read(ref _version),
            };
            await actors.Subscriptions.ActAsync(subscription, pause, cancellationToken).ConfigureAwait(false);
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.PreconditionFailed)
        {
            // It is paused already, or an operator has decided something else since the event was sent.
        }

        return new DeliveryOutcome.Failed("The webhook answered 410. The event is sent when the subscription is resumed.", IsOutage: true);
    }
}
