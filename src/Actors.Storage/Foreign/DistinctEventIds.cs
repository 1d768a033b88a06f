using System.Collections.Immutable;
using Actors.Feed;

namespace Actors.Storage;

/// <summary>
/// A wrapper that adds a copy of an event also copies its id. Subscriptions would take the copy for a repeat, and give it no effect.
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

    /// <summary>Gives each event an id of its own. An original keeps its id, under which its envelope is stored.</summary>
    internal static ImmutableArray<NewEvent> Ensure(ImmutableArray<NewEvent> events, ImmutableArray<NewEvent> originals)
    {
        if (events.IsDefault || events.Length < 2 || !ShareAnId(events)) return events;

        var unchanged = originals.IsDefault ? [] : originals.ToHashSet();
        var originalsFirst = events.Index().OrderByDescending(one => unchanged.Contains(one.Item));
        var taken = new HashSet<Guid>();
        var separate = events.ToBuilder();
        foreach (var (index, one) in originalsFirst)
        {
            if (one.Id is { } id && !taken.Add(id)) separate[index] = one with { Id = CreateForCopyOf(id), FirstId = null };
        }

        return separate.DrainToImmutable();
    }

    private static NewEvent Place(NewEvent one, RecordKey record, Guid? cause)
    {
        if (one.Id is not { } id) return cause is { } chain ? one with { Id = CreateForCopyOf(chain), Record = record } : one;

        // A wrapper may rename all records, and a published event needs its id to find its type and its request context.
        var isCopy = one.Record is { } earlier && earlier != record && !IsPublished(id);
        return isCopy ? one with { Id = CreateForCopyOf(id), FirstId = one.FirstId, Record = record } : one with { Record = record };
    }

    private static bool IsPublished(Guid id) => EventIdLayout.Read(id) is { Hops: 0 } or { HasEnvelope: true };

    private static bool ShareAnId(ImmutableArray<NewEvent> events)
    {
        HashSet<Guid>? seen = null;
        foreach (var one in events)
        {
            if (one.Id is { } id && !(seen ??= []).Add(id)) return true;
        }

        return false;
    }

    /// <summary>Hops and width stay, so a loop through copies is stopped. A published event's type and envelope do not.</summary>
    private static Guid CreateForCopyOf(Guid original)
    {
        if (EventIdLayout.Read(original) is not { Hops: > 0 } carried) return Guid.NewGuid();
        return (carried with { HasEnvelope = false }).CreateId();
    }
}
