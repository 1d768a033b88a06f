using Actors.Calls;
using Actors.Contracts;
using Actors.Entities;
using Actors.Feed;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Telemetry;
using Actors.Upgrades;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Delivers an event inside the cluster: as a command, to a saga, or to the consumers that pull it.</summary>
internal sealed partial class GrainDelivery(
    string subscription,
    SubscriptionConfiguration configuration,
    ActorsClient actors,
    GrainCalls calls,
    EntityRegistry entities,
    ILogger<GrainDelivery> logger)
{
    private const string EventTagPrefix = "event:";

    private readonly Destination _to = configuration.To!;

    internal async Task<DeliveryOutcome> DeliverAsync(LaneAction.Deliver delivery, CancellationToken cancellationToken)
    {
        var received = delivery.Events[0];
        if (_to.IsPulled) return await OfferAsync(received, delivery.Epoch, cancellationToken).ConfigureAwait(false);

        var chain = delivery.Kind == DeliveryKind.OperatorRetry ? CausalChain.None : received.Chain;
        if (chain.IsProbableLoop)
        {
            return new DeliveryOutcome.Failed($"{chain.Explain()} Change their events and skip this one, or retry it to count from 0.");
        }

        EventContext.EnterAs(subscription, chain);
        received.Context.Enter();
        using var span = DeliveryTrace.Start(subscription, delivery.Events, isBatch: false);
        var delivering = _to switch
        {
            { Command: { } command } => SendAsync(received, command, cancellationToken),
            { Signal: { } signal } => SignalAsync(received, signal, cancellationToken),
            _ => StartAsync(received, cancellationToken),
        };
        try
        {
            var outcome = await delivering.ConfigureAwait(false);
            if (outcome is DeliveryOutcome.Failed) Traces.Fail(span, "refused");
            return outcome;
        }
        catch (Exception exception) when (span is not null)
        {
            Traces.Fail(span, exception.GetType().Name);
            throw;
        }
    }

    private async Task<DeliveryOutcome> SendAsync(FeedEvent received, CommandDestination command, CancellationToken cancellationToken)
    {
        var kind = EntityAttribute.KindOf(command.Type);
        var id = command.Id ?? IdOf(received);
        var body = command.Body ?? BodyOf(received, command);
        var isStored = command.Body is not null;
        var sending = EventContext.SendAsync(calls, subscription, received, kind, id, [command.Name], body, isStored, cancellationToken);
        EventContext.ThrowUnlessExecuted(await sending.ConfigureAwait(false), kind, id);
        return new DeliveryOutcome.Handled();
    }

    /// <summary>The stored id of a tenant's job also names the tenant, but the application has chosen only the key.</summary>
    private static string IdOf(FeedEvent received) => ScopedKeys.KeyOf(received.Key);

    private string BodyOf(FeedEvent received, CommandDestination command)
    {
        var known = entities.Find(command.Type)?.FindCommand(command.Name);
        return known is null ? received.Data : DeclaredPart.Of(received.Data, known.CommandType);
    }

    /// <summary>The tag tells a repeat of this event from another event with the same key and data.</summary>
    private async Task<DeliveryOutcome> StartAsync(FeedEvent received, CancellationToken cancellationToken)
    {
        var ownTag = $"{EventTagPrefix}{received.Id}";
        var saga = await StartOrFindAsync(received, ownTag, cancellationToken).ConfigureAwait(false);
        if (saga.Tags.Contains(ownTag)) return new DeliveryOutcome.Handled();
        if (saga.Tags.Any(IsEventTag))
        {
            return new DeliveryOutcome.Failed(
                "Another event of this key has started the saga, and a key has one saga. "
                + "Skip this event, and select one that happens once.");
        }

        if (LegacyStarts.IsOfSubscription(saga, subscription)) return new DeliveryOutcome.Handled();

        const string Taken = "A caller, a handler or a schedule has already started the saga, with the same input.";
        return await ReportRefusalAsync(received, Taken, cancellationToken).ConfigureAwait(false);
    }

    private async Task<SagaDescription> StartOrFindAsync(FeedEvent received, string tag, CancellationToken cancellationToken)
    {
        var saga = actors.Sagas.Get(_to.Saga!, IdOf(received));
        var start = new StartSaga { Input = received.Data, Tags = [tag], IsEvent = true };
        try
        {
            var starting = saga.InvokeAsync((grain, attempt) => grain.StartAsync(start, attempt), cancellationToken);
            return (await starting.ConfigureAwait(false)).Saga;
        }
        catch (ActorsException exception) when (exception.Code == ActorsErrorCode.Purged)
        {
            var purged = await saga.DescribeAsync(cancellationToken).ConfigureAwait(false);
            if (purged.Tags.Any(IsEventTag)) return purged;
            throw;
        }
    }

    internal static bool IsEventTag(string tag)
        => tag.StartsWith(EventTagPrefix, StringComparison.Ordinal) && Guid.TryParse(tag.AsSpan(EventTagPrefix.Length), out _);

    private async Task<DeliveryOutcome> SignalAsync(FeedEvent received, string signal, CancellationToken cancellationToken)
    {
        try
        {
            var saga = actors.Sagas.Get(_to.Saga!, IdOf(received));
            var request = new SignalSaga(signal, received.Data) { IsEvent = true, EventId = received.Id };
            await saga.InvokeAsync((grain, attempt) => grain.SignalAsync(request, attempt), cancellationToken).ConfigureAwait(false);
            return new DeliveryOutcome.Handled();
        }
        catch (ActorsException exception) when (exception.Refusal.Facts.ContainsKey("sagaStatus"))
        {
            // The saga has its signal from an earlier event, or will never wait for it. No retry can change that.
            return await ReportRefusalAsync(received, exception.Refusal.Detail, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// The event is handled once its refusal is stored. As dead letters, such events would stop a lane whose keys often have a second one.
    /// </summary>
    private async Task<DeliveryOutcome> ReportRefusalAsync(FeedEvent received, string error, CancellationToken cancellationToken)
    {
        var grain = calls.Grain<IRefusalGrain>(GrainTypes.Subscription, subscription);
        var refused = new RefusedEvent(received.Id, received.Kind, received.Key, received.Type, error);
        await calls.InvokeAsync(attempt => grain.RecordRefusalAsync(refused, attempt), repeatable: true, cancellationToken)
            .ConfigureAwait(false);

        SubscriptionInstruments.Refused(subscription);
        LogRefused(subscription, received.Type, received.Kind, received.Key, received.Id, error);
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

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Subscription '{Subscription}': the saga has refused the event '{Type}' of {Kind} '{Key}' ({Id}). {Error} "
            + "The event is not retried.")]
    private partial void LogRefused(string subscription, string type, string kind, string key, Guid id, string error);
}
