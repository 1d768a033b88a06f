using System.Collections.Immutable;
using System.Text.Json;

using static Actors.Feed.FeedEndpoints;

namespace Actors.Subscriptions;

/// <summary>The JSON of subscriptions over HTTP.</summary>
internal static class SubscriptionBodies
{
    internal static SubscriptionBody Of(SubscriptionDescription subscription, string? signingKey = null) => new(
        subscription.Name,
        subscription.Status,
        subscription.Reason,
        new EventSelectionBody(subscription.Events.Kind, [.. subscription.Events.Types], subscription.Events.Prefix),
        subscription.To is { } to ? DestinationBody.Of(to) : null,
        subscription.To?.Attempts,
        subscription.To?.Timeout.TotalSeconds,
        subscription.To?.ConcurrencyMax,
        signingKey,
        subscription.Lag is { } lag ? new LagBody(lag.Events, lag.Age.TotalSeconds, lag.IsLowerBound) : null,
        [.. subscription.Failed.Select(Of)],
        subscription.CreatedAt,
        subscription.Version,
        subscription.Warning,
        subscription.EventsKeptSince);

    private static FailedEventBody Of(FailedEvent failed) => new(
        failed.Id, failed.Kind, failed.Key, failed.Type, failed.At, failed.Error, failed.Attempts, failed.RetryAt, failed.Waiting);

    /// <summary>What an action needs.</summary>
    /// <param name="Reason">Why. It is shown with the subscription.</param>
    /// <param name="To">Required for 'seek': a time, the 'id' of an event in the stream of events, "" for the oldest event, or "next" to skip all stored events.</param>
    /// <param name="Event">For 'skip' and 'retry': the 'id' of a failed event. 'retry' without it retries all.</param>
    internal sealed record SubscriptionActionBody(string? Reason = null, string? To = null, Guid? Event = null);

    /// <summary>A subscription.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Status">Whether events are handled.</param>
    /// <param name="Reason">Why it was paused or has stopped.</param>
    /// <param name="Events">The events that it handles.</param>
    /// <param name="To">Where the silos deliver the events. Missing: subscribers handle them, in the processes that add them.</param>
    /// <param name="Attempts">How often an event is tried. Only with a destination.</param>
    /// <param name="TimeoutSeconds">How long one attempt may take. Only with a destination.</param>
    /// <param name="ConcurrencyMax">How many deliveries each silo has in flight at most, if that was set.</param>
    /// <param name="SigningKey">The key with which the webhook verifies requests. Only in the reply to PUT.</param>
    /// <param name="Lag">How far it is behind. Not in lists.</param>
    /// <param name="Failed">Events that could not be handled. Later events of the same key wait behind them.</param>
    /// <param name="CreatedAt">When it was created.</param>
    /// <param name="Version">Rises with every change, but not with the progress.</param>
    /// <param name="Warning">Why it may get fewer events than expected. Lists do not check the selection.</param>
    /// <param name="EventsKeptSince">The time of the oldest event that is kept. Missing if none was ever deleted, and in lists.</param>
    internal sealed record SubscriptionBody(
        string Name,
        SubscriptionStatus Status,
        string? Reason,
        EventSelectionBody Events,
        DestinationBody? To,
        int? Attempts,
        double? TimeoutSeconds,
        int? ConcurrencyMax,
        string? SigningKey,
        LagBody? Lag,
        IReadOnlyList<FailedEventBody> Failed,
        DateTimeOffset CreatedAt,
        long Version,
        string? Warning,
        DateTimeOffset? EventsKeptSince)
    {
        /// <summary>Only in the answer to 'retry': the number of failed events that are tried again.</summary>
        public int? Retried { get; init; }
    }

    /// <summary>Selects events.</summary>
    /// <param name="Kind">A kind of record such as 'entity/stock', or a group such as 'entity'. Missing: all.</param>
    /// <param name="Types">The types of events. Empty: all.</param>
    /// <param name="Prefix">The beginning of the keys.</param>
    internal sealed record EventSelectionBody(string? Kind, IReadOnlyList<string> Types, string Prefix);

    /// <summary>Selects the events of a new subscription.</summary>
    /// <param name="Kind">A kind of record such as 'entity/stock', or a group such as 'entity'. Default: all.</param>
    /// <param name="Types">The types of events, such as 'lock-expired'. Default: all.</param>
    /// <param name="Prefix">The beginning of the keys. Default: all keys.</param>
    internal sealed record SelectEventsBody(string? Kind = null, IReadOnlyList<string>? Types = null, string Prefix = "");

    /// <summary>A subscription whose events the silos deliver.</summary>
    /// <param name="Events">The events.</param>
    /// <param name="To">Where they are delivered.</param>
    /// <param name="From">
    /// Where a new subscription starts: a time, the 'id' of an event in the stream of events, or "" for the oldest event. Default: the next event.
    /// </param>
    /// <param name="Attempts">How often an event is tried before it is a dead letter, from 1 to 100. An unavailable destination does not count.</param>
    /// <param name="TimeoutSeconds">How long one attempt may take, from 0.1 to 3600.</param>
    /// <param name="ConcurrencyMax">
    /// How many deliveries each silo has in flight at most, from 1 to 256. Default: 256 for all silos together.
    /// </param>
    internal sealed record PutSubscriptionBody(
        SelectEventsBody Events, DestinationBody To, string? From = null, int Attempts = 10, double TimeoutSeconds = 60, int? ConcurrencyMax = null)
    {
        internal OpenSubscription ToCommand(long? version)
        {
            // The largest durations do not fit into a TimeSpan. The rules refuse all beyond an hour.
            var timeout = TimeSpan.FromSeconds(Math.Clamp(TimeoutSeconds, 0, 1_000_000));
            var to = new Destination
            {
                Webhook = To.Webhook?.Url,
                Batch = To.Webhook?.Batch is { } batch ? new BatchLimits(batch.Max, TimeSpan.FromSeconds(Math.Clamp(batch.WithinSeconds, -1, 1_000_000))) : null,
                Command = To.Command?.Read(),
                Saga = To.Saga?.Definition,
                Signal = To.Saga?.Signal,
                IsPulled = To.Pull is not null,
                Attempts = Attempts,
                Timeout = timeout,
                ConcurrencyMax = ConcurrencyMax,
                Headers = To.Webhook?.Headers?.ToImmutableDictionary(),
            };
            return new OpenSubscription(new EventSelection(Events.Kind, [.. Events.Types ?? []], Events.Prefix), From) { To = to, IfVersion = version };
        }
    }

    /// <summary>A destination: one of these members.</summary>
    /// <param name="Webhook">Posts each event to an address.</param>
    /// <param name="Command">Sends a command for each event.</param>
    /// <param name="Pull">Keeps the events for consumers that ask for them. An empty object.</param>
    /// <param name="Saga">Starts or signals a saga for each event.</param>
    internal sealed record DestinationBody(WebhookBody? Webhook = null, CommandBody? Command = null, PullBody? Pull = null, SagaTargetBody? Saga = null)
    {
        internal static DestinationBody Of(Destination to) => new(
            to.Webhook is null ? null : WebhookBody.Of(to),
            to.Command is { } one ? new CommandBody(one.Type, one.Name, one.Id, one.Body is { } body ? JsonElement.Parse(SecretJson.Hide(body)) : null) : null,
            to.IsPulled ? new PullBody() : null,
            to.Saga is { } definition ? new SagaTargetBody(definition, to.Signal) : null);
    }

    /// <summary>Starts a saga for each event. Its id is the key of the event, and its input the event's data.</summary>
    /// <param name="Definition">The saga definition, such as 'ship-parcel'.</param>
    /// <param name="Signal">Sends this signal to the saga instead, with the event's data as its payload.</param>
    internal sealed record SagaTargetBody(string Definition, string? Signal = null);

    /// <summary>Consumers ask for the events. There is nothing to choose.</summary>
    internal sealed record PullBody;

    /// <summary>Which events a consumer wants.</summary>
    /// <param name="Max">The maximum number of events, from 1 to 1000.</param>
    internal sealed record PullEventsBody(int Max = 1);

    /// <summary>Events that a consumer has to acknowledge.</summary>
    /// <param name="Events">The events. No two have the same key.</param>
    internal sealed record PulledBody(IReadOnlyList<EventBody> Events);

    /// <summary>What became of events.</summary>
    /// <param name="Handled">The 'id' of each event that was handled.</param>
    /// <param name="Failed">The 'id' of each event that could not be handled. It is retried later.</param>
    /// <param name="Error">Why, for the operator.</param>
    internal sealed record AcknowledgeBody(IReadOnlyList<Guid>? Handled = null, IReadOnlyList<Guid>? Failed = null, string? Error = null);

    /// <summary>The acknowledged events.</summary>
    /// <param name="Acknowledged">How many of the events were still expected. The others were too late, and may be given to a consumer again.</param>
    internal sealed record AcknowledgedBody(int Acknowledged);

    /// <summary>A webhook.</summary>
    /// <param name="Url">The address, such as 'https://example.com/events'.</param>
    /// <param name="Batch">Posts arrays of events. Default: each event alone.</param>
    /// <param name="Headers">Up to 20 more headers, such as 'Authorization'. Their values are shown as '***'.</param>
    internal sealed record WebhookBody(string Url, BatchBody? Batch = null, IReadOnlyDictionary<string, string>? Headers = null)
    {
        internal static WebhookBody Of(Destination to) => new(
            to.Webhook!,
            to.Batch is { } batch ? new BatchBody(batch.Max, batch.Within.TotalSeconds) : null,
            to.Headers?.ToDictionary(header => header.Key, _ => SecretJson.Hidden));
    }

    /// <summary>How many events are posted together.</summary>
    /// <param name="Max">The maximum number of events, from 1 to 1000.</param>
    /// <param name="WithinSeconds">How long an event waits for others, from 0 to 3600.</param>
    internal sealed record BatchBody(int Max = 100, double WithinSeconds = 1);

    /// <summary>A command to an entity. It is executed once for each event.</summary>
    /// <param name="Type">The entity type, such as 'counter'.</param>
    /// <param name="Name">The command, such as 'add'.</param>
    /// <param name="Id">The entity. Default: the key of the event.</param>
    /// <param name="Body">The body of the command, the same for each event. Default: the event's data.</param>
    internal sealed record CommandBody(string Type, string Name, string? Id = null, JsonElement? Body = null)
    {
        internal CommandDestination Read() => new(Type, Name, Id, Body?.GetRawText());
    }

    /// <summary>How far a subscription is behind.</summary>
    /// <param name="Events">The number of events that are not handled yet, with failed ones and those behind them, up to 10,000.</param>
    /// <param name="Seconds">The age of the oldest of them.</param>
    /// <param name="IsLowerBound">Whether the count has stopped at 10,000, so that there can be more events.</param>
    internal sealed record LagBody(long Events, double Seconds, bool IsLowerBound);

    /// <summary>An event that could not be handled.</summary>
    /// <param name="Id">The event's id.</param>
    /// <param name="Kind">The kind of record.</param>
    /// <param name="Key">The record.</param>
    /// <param name="Type">What happened.</param>
    /// <param name="At">When it happened.</param>
    /// <param name="Error">What went wrong in the last attempt.</param>
    /// <param name="Attempts">How often it was tried.</param>
    /// <param name="RetryAt">When it is tried again. Missing: never; it is a dead letter.</param>
    /// <param name="Waiting">The number of later events of the same key that wait behind it.</param>
    internal sealed record FailedEventBody(
        Guid Id, string Kind, string Key, string Type, DateTimeOffset At, string Error, int Attempts, DateTimeOffset? RetryAt, long Waiting)
    {
        /// <summary>
        /// The event's data, with '***' instead of secrets. Only when one subscription is read, with the right to read the event. Left out
        /// if the event is no longer kept, or earlier ones have 4 MB or have taken 5 s to read.
        /// </summary>
        public JsonElement? Data { get; init; }
    }
}
