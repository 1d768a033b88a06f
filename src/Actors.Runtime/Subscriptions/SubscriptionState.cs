using System.Collections.Immutable;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>The stored state of a subscription.</summary>
internal sealed record SubscriptionState
{
    internal static RecordType<SubscriptionState> Type { get; } = new() { Facets = state => new(WireNames.Of(state.Status), []) };

    /// <summary>The record's version when the subscription was created or its position was last set. Identifies what a report is about.</summary>
    public required long Epoch { get; init; }

    /// <summary>The record's version at the last change that was not only progress.</summary>
    public required long Revision { get; init; }

    /// <summary>The events that are handled, as the newest subscriber or the last request said.</summary>
    public required EventSelection Events { get; init; }

    /// <inheritdoc cref="OpenSubscription.Filters"/>
    public ImmutableList<EventSelection>? Filters { get; init; }

    /// <inheritdoc cref="Destination.KeySalt"/>
    public string? KeySalt { get; init; }

    /// <summary>Where silos deliver the events. Null: subscribers handle them.</summary>
    public Destination? To { get; init; }

    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>Before this time, lanes may have passed over events that a subscriber selects now. Null: they have not.</summary>
    public DateTimeOffset? SelectedSince { get; init; }

    public SubscriptionStatus Status { get; init; } = SubscriptionStatus.Active;

    /// <summary>Why it was paused or has stopped.</summary>
    public string? Reason { get; init; }

    /// <summary>The request id of the last action that release 0.2.0 has carried out. Later actions have receipts.</summary>
    public string? LastAction { get; init; }

    /// <summary>The time of the oldest event at the start or the last seek, if that has asked for deleted ones.</summary>
    public DateTimeOffset? GapUntil { get; init; }

    /// <inheritdoc cref="RefusedEvents" path="/summary"/>
    public RefusedEvents? Refused { get; init; }

    /// <summary>When a subscriber has last reported that it continues a probable loop.</summary>
    public DateTimeOffset? LoopAt { get; init; }

    public required ImmutableArray<LaneState> Lanes { get; init; }

    internal SubscriptionConfiguration Configuration => new() { Events = Events, Filters = Filters, To = To, KeySalt = KeySalt };
}

/// <summary>The progress of one lane.</summary>
internal sealed record LaneState
{
    /// <summary>The highest term of an owner so far.</summary>
    public long Term { get; init; }

    /// <summary>The number of reports that changed the lane. Each is applied once.</summary>
    public long Reports { get; init; }

    /// <summary>All events up to this cursor were handled, or are in the backlog of their key.</summary>
    public required string Position { get; init; }

    /// <summary>When the owner has found no selected event after the position; null if it has some.</summary>
    public DateTimeOffset? IdleAt { get; init; }

    /// <summary>The backlogs of failed and slow keys, at most one for each key.</summary>
    public ImmutableArray<FailedEvent> Failed { get; init; } = [];
}
