using System.Collections.Immutable;
using Actors.Calls;
using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>
/// Passes the events of one subscription to consumers that ask for them. It keeps nothing: if it is lost, the silos offer the events again.
/// </summary>
[Alias("Actors.Subscriptions.IPullGrain")]
internal interface IPullGrain : IGrainWithStringKey
{
    /// <summary>Offers an event, and waits a few seconds for its consumer. While the event is <see cref="OfferStatus.Taken"/>, call it again.</summary>
    [Alias("Offer"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<OfferReply> OfferAsync(OfferEvent command, CancellationToken cancellationToken);

    /// <summary>Takes events that are offered. If there are none, waits for one.</summary>
    [Alias("Take"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<PulledEvents> TakeAsync(TakeEvents command, CancellationToken cancellationToken);

    /// <summary>Ends events that were taken. Returns how many of them were still expected.</summary>
    [Alias("Acknowledge")]
    Task<int> AcknowledgeAsync(AcknowledgeEvents command, CancellationToken cancellationToken);
}

/// <summary>Offers an event.</summary>
/// <param name="Event">The event.</param>
/// <param name="Timeout">How long a consumer may take to acknowledge it.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.OfferEvent")]
internal sealed record OfferEvent([property: Id(0)] FeedEvent Event, [property: Id(1)] TimeSpan Timeout)
{
    /// <summary>The configuration by which the event was read.</summary>
    [Id(2)]
    internal SubscriptionConfiguration? Configuration { get; init; }

    /// <summary>The same in all calls that wait for one outcome.</summary>
    [Id(3)]
    internal Guid Delivery { get; init; }

    /// <summary>The epoch of the subscription in which the event was read.</summary>
    [Id(4)]
    internal long? Epoch { get; init; }
}

/// <summary>What became of an offered event.</summary>
/// <param name="Status">The status.</param>
/// <param name="Error">Why it has failed; otherwise null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.OfferReply")]
internal sealed record OfferReply([property: Id(0)] OfferStatus Status, [property: Id(1)] string? Error = null);

/// <summary>The status of an offered event.</summary>
internal enum OfferStatus
{
    /// <summary>Never returned.</summary>
    Unknown = 0,

    /// <summary>Nobody has taken it in time. The offer has ended.</summary>
    Open = 1,

    /// <summary>A consumer has it.</summary>
    Taken = 2,

    /// <summary>A consumer has handled it.</summary>
    Handled = 3,

    /// <summary>A consumer could not handle it, or has not acknowledged it in time.</summary>
    Failed = 4,
}

/// <summary>Takes events.</summary>
/// <param name="Max">The maximum number of events, 1 to 1,000.</param>
/// <param name="Wait">How long to wait for the first one, 0 to 5 s.</param>
/// <param name="Pull">The same in all attempts of one call. An attempt gets the events that earlier ones have taken.</param>
/// <param name="Attempt">Counts from 1. The caller receives only the answer to its latest attempt.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.TakeEvents")]
internal sealed record TakeEvents(
    [property: Id(0)] int Max, [property: Id(1)] TimeSpan Wait, [property: Id(2)] Guid Pull, [property: Id(3)] int Attempt);

/// <summary>Events that a consumer has taken.</summary>
/// <param name="Events">The events; may be empty.</param>
/// <param name="Refusal">Why there can be none; otherwise null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.PulledEvents")]
internal sealed record PulledEvents([property: Id(0)] ImmutableArray<FeedEvent> Events, [property: Id(1)] Refusal? Refusal = null);

/// <summary>Acknowledges events.</summary>
/// <param name="Handled">The ids of the events that were handled.</param>
/// <param name="Failed">The ids of the events that could not be handled. They are retried.</param>
/// <param name="Error">Why, for the operator.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.AcknowledgeEvents")]
public sealed record AcknowledgeEvents(
    [property: Id(0)] ImmutableArray<Guid> Handled, [property: Id(1)] ImmutableArray<Guid> Failed, [property: Id(2)] string? Error = null);
