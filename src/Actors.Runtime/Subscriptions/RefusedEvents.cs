using System.Globalization;
using Actors.Records;

namespace Actors.Subscriptions;

/// <summary>A subscription, as the delivery of its events to sagas calls it.</summary>
[Alias("Actors.Subscriptions.IRefusalGrain")]
internal interface IRefusalGrain : IGrainWithStringKey
{
    /// <summary>Records that an event has had no effect, and is not retried. Returns false for a repeat.</summary>
    [Alias("RecordRefusal")]
    Task<bool> RecordRefusalAsync(RefusedEvent refused, CancellationToken cancellationToken);
}

/// <summary>An event that its saga cannot use. It is also the data of "event-refused".</summary>
/// <param name="Id">The event's id.</param>
/// <param name="Kind">The kind of its record.</param>
/// <param name="Key">The key of its record, which is the saga's id.</param>
/// <param name="Type">The event's type.</param>
/// <param name="Error">Why it was refused. It quotes no data, because a purge does not remove it.</param>
[GenerateSerializer, Immutable, Alias("Actors.Subscriptions.RefusedEvent")]
internal sealed record RefusedEvent(
    [property: Id(0)] Guid Id,
    [property: Id(1)] string Kind,
    [property: Id(2)] string Key,
    [property: Id(3)] string Type,
    [property: Id(4)] string Error);

/// <summary>The refused events of a subscription since an operator has last skipped them.</summary>
/// <param name="Count">Their number.</param>
/// <param name="LastId">The id of the last one.</param>
/// <param name="LastAt">When that was refused.</param>
internal sealed record RefusedEvents(long Count, Guid LastId, DateTimeOffset LastAt)
{
    /// <summary>Replies whether it was recorded. The revision stays, as it does for all progress.</summary>
    internal static Decision<SubscriptionState, bool> Record(RecordImage<SubscriptionState> image, RefusedEvent refused, Moment now)
    {
        if (image.State is not { } state || state.Refused?.LastId == refused.Id) return Decide.Keep<SubscriptionState, bool>(false);

        var count = (state.Refused?.Count ?? 0) + 1;
        var next = state with { Refused = new RefusedEvents(count, refused.Id, now.Utc) };
        return Decide.Write(next, true, [new RecordEvent(SubscriptionEvents.Refused, refused)]);
    }

    internal string Explain() => string.Create(
        CultureInfo.InvariantCulture,
        $"Events that sagas have refused: {Count}. The last was {LastId}, at {LastAt:u}. "
        + $"The subscription's events '{SubscriptionEvents.Refused}' name each one. "
        + $"Check them, then skip the last to remove this warning.");
}
