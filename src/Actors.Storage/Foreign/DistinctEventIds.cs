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
    private const int HopsBytes = 2;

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
            if (one.Id is { } id && !taken.Add(id)) separate[index] = one with { Id = CreateForCopyOf(id) };
        }

        return separate.DrainToImmutable();
    }

    private static bool ShareAnId(ImmutableArray<NewEvent> events)
    {
        HashSet<Guid>? seen = null;
        foreach (var one in events)
        {
            if (one.Id is { } id && !(seen ??= []).Add(id)) return true;
        }

        return false;
    }

    /// <summary>The hops stay, so a loop through copies is stopped. A published event's type and envelope are not the copy's.</summary>
    private static Guid CreateForCopyOf(Guid original)
    {
        var hops = original.ToByteArray(bigEndian: true).AsSpan(^HopsBytes);
        var hasHops = original.Version == VersionWithHops && hops.ContainsAnyExcept((byte)0);
        if (!hasHops) return Guid.NewGuid();

        var bytes = Guid.NewGuid().ToByteArray(bigEndian: true);
        bytes[VersionByte] = VersionWithHops << 4;
        hops.CopyTo(bytes.AsSpan(^HopsBytes));
        return new Guid(bytes, bigEndian: true);
    }
}
