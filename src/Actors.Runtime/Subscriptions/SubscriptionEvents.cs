using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>The events of a subscription itself.</summary>
internal static class SubscriptionEvents
{
    internal const string DeadLettered = "event-dead-lettered";
    internal const string Refused = "event-refused";

    internal static RecordEvent Created { get; } = new("subscription-created", new SubscriptionEventData(null));

    internal static RecordEvent Changed { get; } = new("subscription-changed", new SubscriptionEventData(null));

    internal static RecordEvent Deleted { get; } = new("subscription-deleted", new SubscriptionEventData(null));

    /// <summary>The subscription cannot continue.</summary>
    internal static RecordEvent Stopped(string reason) => new("subscription-stopped", new SubscriptionEventData(reason), IsDue: true);

    internal static RecordEvent Of(ActOnSubscription command) => new(
        command.Verb switch
        {
            SubscriptionVerb.Pause => "subscription-paused",
            SubscriptionVerb.Resume => "subscription-resumed",
            SubscriptionVerb.Seek => "subscription-moved",
            SubscriptionVerb.Retry => "event-retried",
            _ => "event-skipped",
        },
        new SubscriptionActionData(command.Reason, command.To, command.EventId));

    /// <summary>Returns one event for each dead letter that a lane has now, but did not have before.</summary>
    internal static IEnumerable<RecordEvent> DeadLetters(LaneState before, LaneState after) => ReferenceEquals(before, after)
        ? []
        : after.Failed
            .Where(one => one.RetryAt is null && !before.Failed.Any(old => old.Id == one.Id && old.RetryAt is null))
            .Select(one => new RecordEvent(DeadLettered, new DeadLetterEventData(one.Id, one.Kind, one.Key, one.Type, one.Error)));
}

internal sealed record SubscriptionEventData(string? Reason);

/// <summary>An operator's action: where the subscription continues, or which failed event it is about; null for all.</summary>
internal sealed record SubscriptionActionData(string? Reason, string? To, Guid? Event);

internal sealed record DeadLetterEventData(Guid Id, string Kind, string Key, string Type, string Error);
