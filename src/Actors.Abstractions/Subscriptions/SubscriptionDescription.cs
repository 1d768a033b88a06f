using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>A subscription: which events it handles, and how far it has come.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionDescription")]
public sealed record SubscriptionDescription
{
    /// <summary>The name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Whether events are handled.</summary>
    [Id(1)]
    public required SubscriptionStatus Status { get; init; }

    /// <summary>Why the subscription was paused or has stopped; null if it is active.</summary>
    [Id(2)]
    public string? Reason { get; init; }

    /// <summary>The events that it handles.</summary>
    [Id(3)]
    public required EventSelection Events { get; init; }

    /// <summary>How far it is behind. Null in lists.</summary>
    [Id(4)]
    public SubscriptionLag? Lag { get; init; }

    /// <summary>Events that could not be handled. Later events of the same key wait behind them.</summary>
    [Id(5)]
    public required ImmutableArray<FailedEvent> Failed { get; init; }

    /// <summary>When it was created.</summary>
    [Id(6)]
    public required DateTimeOffset CreatedAt { get; init; }

    /// <summary>Rises with every change, but not with the progress.</summary>
    [Id(7)]
    public required long Version { get; init; }

    /// <summary>Where silos deliver the events. Null: subscribers handle them, in the processes that add them.</summary>
    [Id(8)]
    public Destination? To { get; init; }

    [Id(9)]
    internal SubscriptionConfiguration? Configuration { get; init; }

    /// <summary>
    /// Why it may get fewer events than expected: a part of its selection can match nothing, or it was moved to a time whose events are
    /// deleted. Also says if sagas have refused its events, or if its subscriber is in a loop. Null if there is no such reason. Lists
    /// check neither the selection nor loops.
    /// </summary>
    [Id(10)]
    public string? Warning { get; init; }

    /// <summary>The time of the oldest event that is kept; null if none was ever deleted, and in lists.</summary>
    [Id(11)]
    public DateTimeOffset? EventsKeptSince { get; init; }
}

/// <summary>Selects the events of a subscription.</summary>
/// <param name="Kind">A kind of record such as "lock" or "entity/stock", a group of kinds such as "entity", or null for all.</param>
/// <param name="Types">The types of events, such as "order-confirmed". Empty: all types.</param>
/// <param name="Prefix">A prefix of the key, or "" for all keys.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.EventSelection")]
public sealed record EventSelection(
    [property: Id(0)] string? Kind, [property: Id(1)] ImmutableArray<string> Types, [property: Id(2)] string Prefix = "")
{
    /// <summary>Whether an event is selected.</summary>
    public bool Includes(FeedEvent received)
    {
        ArgumentNullException.ThrowIfNull(received);
        return Match().Includes(received.Kind, received.Key, received.SelectedBy(Types).Type);
    }

    /// <summary>Whether both select the same events.</summary>
    public bool Equals(EventSelection? other) => other is not null && Kind == other.Kind && Prefix == other.Prefix && Types.SequenceEqual(other.Types);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Kind, Prefix, Types.Length);

    /// <summary>Whether it asks for the events of purges. A selection of all types does not.</summary>
    internal bool NamesPurges => Types.Contains(FeedEvent.PurgedType);

    internal bool IncludesKind(string kind) => Match().IncludesKind(kind);

    /// <summary>Whether every event of another selection is selected.</summary>
    internal bool Covers(EventSelection other)
    {
        // No kind or type is named "", so only a selection of all includes it.
        var types = other.Types.IsEmpty ? [""] : other.Types;
        return types.All(type => Match().Includes(other.Kind ?? "", other.Prefix, type));
    }

    private EventMatch Match() => new(Kind, AuditEvents.Expand(Types), Prefix);
}

/// <summary>How far a subscription is behind.</summary>
/// <param name="Events">
/// The events that are not handled yet, with failed ones and those behind them. Counted up to <see cref="SubscriptionRules.LagMax"/>.
/// </param>
/// <param name="Age">How long ago the oldest of them was committed; 0 if there are none.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionLag")]
public sealed record SubscriptionLag([property: Id(0)] long Events, [property: Id(1)] TimeSpan Age)
{
    /// <summary>Whether the count has stopped at its limit, so that there can be more events.</summary>
    public bool IsLowerBound => Events >= SubscriptionRules.LagMax;
}

/// <summary>The status of a subscription.</summary>
public enum SubscriptionStatus
{
    /// <summary>Never returned.</summary>
    Unknown = 0,

    /// <summary>Events are handled as they are committed.</summary>
    Active = 1,

    /// <summary>An operator has paused it.</summary>
    Paused = 2,

    /// <summary>Events that it needs were deleted. Choose where it continues with <see cref="SubscriptionVerb.Seek"/>.</summary>
    Stopped = 3,
}
