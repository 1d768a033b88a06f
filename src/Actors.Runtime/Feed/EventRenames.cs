using System.Collections.Frozen;
using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Subscriptions;

namespace Actors.Feed;

/// <summary>A former name of an event that the records of one kind emit.</summary>
internal sealed record EventRename(string Kind, string Type, string Former)
{
    /// <summary>The renames that an event's record declares.</summary>
    internal static IEnumerable<EventRename> Of(string kind, Type record)
    {
        var names = Declarations.NamesOf(record);
        return names.Skip(1).Select(former => new EventRename(kind, names[0], former));
    }
}

/// <summary>Knows the renames that the code of this build declares.</summary>
internal interface IRenamedEvents
{
    IEnumerable<EventRename> FindRenames();
}

/// <summary>A set of renames, which says under which names an event can be selected. Immutable.</summary>
internal sealed class EventRenames
{
    private readonly FrozenDictionary<(string Kind, string Type), ImmutableList<string>> _others;

    internal EventRenames(IEnumerable<EventRename> renames)
    {
        All = [.. renames];

        // In both directions, because two former names meet only through the current one.
        var reversed = All.Select(rename => new EventRename(rename.Kind, rename.Former, rename.Type));
        var steps = All.Concat(reversed).ToLookup(rename => (rename.Kind, rename.Type), rename => rename.Former);
        _others = steps.ToFrozenDictionary(
            name => name.Key, name => Follow(steps, name.Key).Order(StringComparer.Ordinal).ToImmutableList());
    }

    internal ImmutableHashSet<EventRename> All { get; }

    /// <summary>The earlier and later names of an event; null if it has none.</summary>
    internal ImmutableList<string>? OtherNamesOf(string kind, string type) => _others.GetValueOrDefault((kind, type));

    /// <summary>Adds the other names that these types have in any selected kind.</summary>
    internal ImmutableArray<string> Widen(string? kind, ImmutableArray<string> types)
    {
        var match = new EventSelection(kind, types);
        var renamed = _others.Where(name => match.IncludesKind(name.Key.Kind) && types.Contains(name.Key.Type));
        return [.. types.Union(renamed.SelectMany(name => name.Value))];
    }

    private static IEnumerable<string> Follow(ILookup<(string Kind, string Type), string> steps, (string Kind, string Type) start)
    {
        List<string> found = [start.Type];
        for (var i = 0; i < found.Count; i++) found.AddRange([.. steps[(start.Kind, found[i])].Except(found)]);
        return found.Skip(1);
    }
}
