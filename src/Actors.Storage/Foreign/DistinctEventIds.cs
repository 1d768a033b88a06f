using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>
/// A wrapper that adds a copy of an event also copies its id. Subscriptions would take the copy for a repeat, and give it no effect.
/// </summary>
internal static class DistinctEventIds
{
    // The format of EventIds in Actors.Abstractions, which the store does not reference.
    private const int VersionByte = 6;
    private const int VersionWithHops = 8;
    private const int EnvelopeBit = 0x08;
    private const int WidthBit = 0x04;
    private const int HopsBytes = 2;
    private const int WidthBytes = 2;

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

    private static bool IsPublished(Guid id)
        => id.Version == VersionWithHops && (!HasHops(id) || (id.ToByteArray(bigEndian: true)[VersionByte] & EnvelopeBit) != 0);

    private static bool HasHops(Guid id)
        => id.Version == VersionWithHops && id.ToByteArray(bigEndian: true).AsSpan(^HopsBytes).ContainsAnyExcept((byte)0);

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
        if (!HasHops(original)) return Guid.NewGuid();

        var source = original.ToByteArray(bigEndian: true);
        var widthBit = source[VersionByte] & WidthBit;
        var kept = widthBit == 0 ? HopsBytes : WidthBytes + HopsBytes;
        var bytes = Guid.NewGuid().ToByteArray(bigEndian: true);
        bytes[VersionByte] = (byte)((VersionWithHops << 4) | widthBit);
        source.AsSpan(^kept).CopyTo(bytes.AsSpan(^kept));
        return new Guid(bytes, bigEndian: true);
    }
}
