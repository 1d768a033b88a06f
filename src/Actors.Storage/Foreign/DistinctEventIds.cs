using System.Collections.Immutable;

namespace Actors.Storage;

/// <summary>
/// A wrapper that adds a copy of an event also copies its id. Subscriptions would take the copy for a repeat, and give it no effect.
/// </summary>
internal static class DistinctEventIds
{
    /// <summary>The leading bytes of an id, which are random. The others carry its version and its hops.</summary>
    private const int RandomBytes = 6;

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
            if (one.Id is { } id && !taken.Add(id)) separate[index] = one with { Id = Vary(id) };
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

    private static Guid Vary(Guid id)
    {
        var bytes = id.ToByteArray();
        Random.Shared.NextBytes(bytes.AsSpan(0, RandomBytes));
        return new Guid(bytes);
    }
}
