using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Storage;

/// <summary>
/// A copy of an event also has its id. Subscriptions would take the copy for a repeat, and give it no effect.
/// </summary>
internal static class DistinctEventIds
{
    /// <summary>Makes events those of a record. One that comes from the write of another record is a copy, and gets its own id.</summary>
    /// <param name="events">The events.</param>
    /// <param name="record">The record; the default value while an initializer has not set it yet.</param>
    /// <param name="cause">An id whose hops the events without an id get, or null.</param>
    internal static ImmutableArray<NewEvent> Place(ImmutableArray<NewEvent> events, RecordKey record, Guid? cause = null)
    {
        if (events.IsDefaultOrEmpty || record == default) return events;
        if (cause is null && events.All(one => one.Id is null)) return events;
        return [.. events.Select(one => Place(one, record, cause))];
    }

    private static NewEvent Place(NewEvent one, RecordKey record, Guid? cause)
    {
        if (one.Id is not { } id) return cause is { } chain ? one with { Id = CreateForCopyOf(chain), Record = record } : one;

        // A published event needs its id to find its type and its request context.
        var isCopy = one.Record is { } earlier && earlier != record && !IsPublished(id);
        return isCopy ? one with { Id = CreateForCopyOf(id), Record = record } : one with { Record = record };
    }

    private static bool IsPublished(Guid id) => EventIdLayout.Read(id) is { Hops: 0 } or { HasEnvelope: true };

    /// <summary>Hops and width stay, so a loop through copies is stopped. A published event's type and envelope do not.</summary>
    private static Guid CreateForCopyOf(Guid original)
    {
        if (EventIdLayout.Read(original) is not { Hops: > 0 } carried) return Guid.NewGuid();
        return (carried with { HasEnvelope = false }).CreateId();
    }
}
