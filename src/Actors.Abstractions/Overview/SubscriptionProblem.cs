using Actors.Subscriptions;

namespace Actors.Overview;

/// <summary>
/// A subscription that has stopped, has dead letters, is more than a minute behind, or selects events that cannot happen.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Overview.SubscriptionProblem")]
public sealed record SubscriptionProblem
{
    /// <summary>The subscription's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Its status.</summary>
    [Id(1)]
    public required SubscriptionStatus Status { get; init; }

    /// <summary>The number of events that wait for an operator.</summary>
    [Id(2)]
    public required int DeadLetters { get; init; }

    /// <summary>When the oldest undelivered event was committed; null if none is known.</summary>
    [Id(3)]
    public DateTimeOffset? Since { get; init; }

    /// <summary>Why it was paused or has stopped, or the error of a failed event.</summary>
    [Id(4)]
    public string? Detail { get; init; }

    /// <summary>Why a part of its selection can match nothing; null if all of it can.</summary>
    [Id(5)]
    public string? Warning { get; init; }
}
