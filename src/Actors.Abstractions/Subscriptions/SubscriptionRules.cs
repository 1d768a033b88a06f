using Actors.Entities;
using Actors.Feed;
using Actors.Security;

namespace Actors.Subscriptions;

/// <summary>The limits of subscriptions. The client, the HTTP API and the grain use the same.</summary>
internal static class SubscriptionRules
{
    /// <summary>Why a subscription has stopped, or why a dead letter cannot be retried.</summary>
    public const string EventsLost = "Events were deleted before they were handled. Use 'seek' to choose where the subscription continues.";

    /// <summary>The position of a seek that skips all stored events.</summary>
    internal const string NextEvent = "next";

    private const string SeekWithoutPosition = "A seek needs a position. Set 'to' to a time, to the cursor of an event, to \"\" for the "
        + $"oldest event that is kept, or to \"{NextEvent}\" to give up all stored events.";

    /// <summary>The number of lanes into which the keys of every subscription are divided. So at most as many processes share the work.</summary>
    public const int Lanes = 8;

    /// <summary>The processes that share a subscription are the members of the partition group of this name and the subscription's.</summary>
    public const string GroupPrefix = "subscription:";

    /// <summary>The highest number of events that <see cref="SubscriptionLag.Events"/> counts.</summary>
    public const int LagMax = 10_000;

    /// <summary>While a lane has this many failed events, it does not continue: the cause is probably not in the events.</summary>
    public const int FailedMax = 50;

    /// <summary>The maximum length of <see cref="FailedEvent.Error"/>.</summary>
    public const int ErrorLengthMax = 200;

    /// <summary>
    /// How long events are kept for a subscription that has not handled them, and for dead letters. After that, the subscription stops.
    /// </summary>
    public static readonly TimeSpan RetentionMax = TimeSpan.FromDays(30);

    /// <summary>
    /// How long the receipts of commands are kept that subscribers send. Longer than the events, so that a repeated event never has a second effect.
    /// </summary>
    public static readonly TimeSpan ReceiptRetention = RetentionMax + TimeSpan.FromDays(1);

    /// <summary>How often a lane without events of its own saves how far it has looked.</summary>
    internal static readonly TimeSpan IdleSavePeriod = TimeSpan.FromSeconds(30);

    /// <summary>The deliveries that all lanes of a subscription have in flight at most.</summary>
    internal const int ConcurrencyMax = 256;

    private const int ReasonLengthMax = 500;
    private const int TypesMax = 100;
    private const int UrlLengthMax = 2000;
    private const int BodyLengthMax = 10_000;

    /// <summary>Returns the refusal of a subscription's name, or null if it is valid.</summary>
    public static Refusal? ValidateName(string? name) => Names.ValidateType("subscription name", name);

    /// <summary>Returns the refusal of a selection of events, or null if it is valid.</summary>
    public static Refusal? Validate(EventSelection events)
    {
        ArgumentNullException.ThrowIfNull(events);
        if (events.Prefix.Length > 0 && Names.Validate("prefix", events.Prefix) is { } wrong) return wrong;
        if (events.Types.Length > TypesMax) return Invalid($"The subscription has {events.Types.Length} types of events. Use at most {TypesMax}, or none for all.");
        var named = events.Types.Where(type => type != FeedEvent.PurgedType);
        return named.Select(type => Names.ValidateType("event type", type)).FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>Returns the refusal of a new or changed subscription, or null if it is valid.</summary>
    public static Refusal? Validate(OpenSubscription command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (Validate(command.Events) is { } invalid) return invalid;
        return command.To switch
        {
            null => null,
            { Attempts: < 1 or > 100 } to => Invalid($"'attempts' is {to.Attempts}. Use 1 to 100."),
            { Timeout.TotalSeconds: not (>= 0.1 and <= 3600) } to => Invalid($"'timeoutSeconds' is {to.Timeout.TotalSeconds}. Use 0.1 to 3600."),
            { } to when new[] { to.Webhook is not null, to.Command is not null, to.Saga is not null, to.IsPulled }.Count(isSet => isSet) != 1
                => Invalid("The destination is missing or not clear. Use one of 'webhook', 'command', 'saga' and 'pull' in 'to'."),
            { ConcurrencyMax: < 1 or > ConcurrencyMax } to
                => Invalid($"'concurrencyMax' is {to.ConcurrencyMax}. Use 1 to {ConcurrencyMax}."),
            { Headers.Count: > 0, Webhook: null } => Invalid("Only a webhook has headers. Remove them."),
            { Headers: { } headers } when WebhookHeaders.FindFault(headers) is { } fault => Invalid(fault),
            { Signal: not null, Saga: null } => Invalid("The signal has no saga. Add its definition."),
            { Batch: not null } and not { Webhook: not null, Batch: { Max: >= 1 and <= 1000, Within.TotalHours: >= 0 and <= 1 } }
                => Invalid("The 'batch' is not valid. Use it with a webhook, with a 'max' of 1 to 1000 and 'withinSeconds' from 0 to 3600."),
            { Webhook: { } url } => ValidateUrl(url),
            { Command: { } target } => Validate(target, command.Events),
            { Saga: { } definition } => Names.ValidateType("saga definition's name", definition),
            _ => null,
        };
    }

    /// <summary>Returns the refusal of an action, or null if it is valid.</summary>
    public static Refusal? Validate(ActOnSubscription command)
    {
        ArgumentNullException.ThrowIfNull(command);
        if (command.Reason is { Length: > ReasonLengthMax }) return Invalid($"The reason has {command.Reason.Length} characters. Use at most {ReasonLengthMax}.");
        if (command.Verb == SubscriptionVerb.Unknown || !Enum.IsDefined(command.Verb)) return Invalid("Unknown action. Use pause, resume, seek, retry or skip.");
        if (command is { Verb: SubscriptionVerb.Seek, To: null }) return Invalid(SeekWithoutPosition);
        return command.Verb == SubscriptionVerb.Skip && command.EventId is null
            ? Invalid("The event to skip is missing. Use the 'id' of a failed event.")
            : null;
    }

    private static Refusal? ValidateUrl(string url)
        => url.Length <= UrlLengthMax && Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Scheme is "http" or "https" && address.UserInfo.Length == 0
            ? null
            : Invalid($"The 'url' of the webhook is not valid. Use an address such as https://example.com/events, without a user name, of at most {UrlLengthMax} characters.");

    private static Refusal? Validate(CommandDestination target, EventSelection events)
    {
        var invalid = Names.ValidateType("entity type", target.Type)
            ?? Names.ValidateType("command name", target.Name)
            ?? (target.Id is null ? null : Names.Validate("id", target.Id));
        if (invalid is not null) return invalid;
        if (SecurityEntities.Contains(target.Type)) return new Refusal(ActorsErrorCode.UnknownEntityType, "Subscriptions cannot create tokens or keys. Choose another 'type'.");
        if (target.Body is { Length: > BodyLengthMax }) return Invalid($"The 'body' of the command has {target.Body.Length} characters. Use at most {BodyLengthMax}.");
        return events.Types.IsEmpty && events.IncludesKind(EntityAttribute.KindOf(target.Type))
            ? Invalid($"The events of '{target.Type}' would cause commands that cause such events again. Choose another 'kind', or 'types' that the command does not cause.")
            : null;
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
