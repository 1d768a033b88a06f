using System.Collections.Immutable;

namespace Actors.Subscriptions;

/// <summary>The reply of a subscription: <see cref="Synced"/>, <see cref="Done"/> or <see cref="Refused"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionReply")]
public abstract record SubscriptionReply
{
    private SubscriptionReply()
    {
    }

    /// <summary>The report is durable.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionReply.Synced")]
    public sealed record Synced([property: Id(0)] LaneProgress Lane) : SubscriptionReply;

    /// <summary>The action is durable.</summary>
    /// <param name="Subscription">The subscription after the action.</param>
    /// <param name="Created">Whether the action has created it.</param>
    /// <param name="SigningKey">The key with which a new or changed webhook verifies requests, such as "whsec_..."; otherwise null.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionReply.Done")]
    public sealed record Done(
        [property: Id(0)] SubscriptionDescription Subscription,
        [property: Id(1)] bool Created = false,
        [property: Id(2)] string? SigningKey = null) : SubscriptionReply
    {
        /// <summary>How many failed events a retry has made due; null after other actions.</summary>
        [Id(3)]
        internal int? Retried { get; init; }
    }

    /// <summary>The request was refused, and nothing changed.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : SubscriptionReply;
}

/// <summary>Where the owner of a lane continues.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.LaneProgress")]
public sealed record LaneProgress
{
    /// <summary>Changes when an operator sets another position.</summary>
    [Id(0)]
    public required long Epoch { get; init; }

    /// <summary>Whether events are handled at the moment.</summary>
    [Id(1)]
    public required bool IsActive { get; init; }

    /// <summary>The cursor to continue after.</summary>
    [Id(2)]
    public required string Position { get; init; }

    /// <summary>The failed events of the lane, at most one for each key.</summary>
    [Id(3)]
    public required ImmutableArray<FailedEvent> Failed { get; init; }

    /// <summary>The time by the database's clock, for <see cref="FailedEvent.RetryAt"/>.</summary>
    [Id(4)]
    public required DateTimeOffset Now { get; init; }

    /// <summary>The number of reports that changed the lane.</summary>
    [Id(5)]
    public required long Reports { get; init; }

    [Id(6)]
    internal SubscriptionConfiguration? Configuration { get; init; }
}
