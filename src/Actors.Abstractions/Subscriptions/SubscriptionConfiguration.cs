using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Subscriptions;

/// <summary>What an owner of lanes must agree with to read for a subscription.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.SubscriptionConfiguration")]
internal sealed record SubscriptionConfiguration
{
    [Id(0)]
    public required EventSelection Events { get; init; }

    /// <inheritdoc cref="OpenSubscription.Filters"/>
    [Id(1)]
    public ImmutableList<EventSelection>? Filters { get; init; }

    [Id(2)]
    public Destination? To { get; init; }

    /// <inheritdoc cref="Destination.KeySalt"/>
    [Id(3)]
    public string? KeySalt { get; init; }

    /// <summary>Whether an owner with this configuration delivers every event of another one, and in the same way.</summary>
    internal bool Serves(SubscriptionConfiguration current)
    {
        if (To != current.To || KeySalt != current.KeySalt) return false;
        if (To is not null) return Events == current.Events;
        if (Filters is null || current.Filters is null) return Events.Covers(current.Events);
        return current.Filters.TrueForAll(needed => Filters.Exists(own => Serves(own, needed)));
    }

    /// <summary>Whether an event that a lane has read is left out, because it is that of a purge and no filter asks for it.</summary>
    internal bool Skips(FeedEvent read)
        => read.Type == FeedEvent.PurgedType && !(Filters ?? [Events]).Exists(filter => filter.NamesPurges && filter.Includes(read));

    private static bool Serves(EventSelection own, EventSelection needed) => own.Covers(needed) && (own.NamesPurges || !needed.NamesPurges);
}
