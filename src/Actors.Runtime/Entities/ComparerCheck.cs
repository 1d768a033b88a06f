using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;
using Actors.Records;

namespace Actors.Entities;

/// <summary>
/// Finds a set or a dictionary in a state whose comparer JSON does not restore. It looks at each of them, but reads the state back only
/// if a member has a kind of collection or a comparer that has not passed before.
/// </summary>
internal static class ComparerCheck
{
    private const int DepthMax = ActorsJson.DepthMax + 16;

    private static readonly ConcurrentDictionary<Use, bool> Passed = new();

    /// <summary>Says which comparer would be lost, and what to do; null if none would.</summary>
    internal static string? Explain(object state, Type type)
    {
        var shape = JsonShape.Of(type);
        if (!shape.HasKeyedCollections) return null;

        List<Use> untried = [];
        if (!TryCollect(state, new Place(shape, Owner: type, Member: null), depth: 0, untried))
        {
            // The writer says that the state contains itself.
            return null;
        }

        if (untried.Count == 0) return null;
        var restored = SecretJson.ReadCurrent(StateJson.WriteWhole(state, type), type, StateJson.Options);
        if (FindLost(state, restored, new Place(shape, Owner: type, Member: null)).FirstOrDefault() is { } lost)
        {
            return $"The comparer in {lost} is lost when the state is read, so its keys would then compare differently. "
                + "Use the default comparer with normalized keys, or set the comparer in the member's init accessor and its initial value.";
        }

        foreach (var use in untried) Passed.TryAdd(use, true);
        return null;
    }

    /// <summary>As <see cref="Explain"/>, for the state that a new entity has.</summary>
    internal static string? ExplainInitial(Type type)
    {
        try
        {
            return Explain(Activator.CreateInstance(type)!, type);
        }
        catch (Exception)
        {
            // The initial state need not be one that can be stored. Those that handlers return are checked.
            return null;
        }
    }

    /// <summary>Returns false if the value has too many levels.</summary>
    private static bool TryCollect(object? value, Place place, int depth, List<Use> untried)
    {
        if (value is null || !place.Shape.HasKeyedCollections) return true;
        if (depth > DepthMax) return false;
        if (place.Shape.Kind == JsonTypeInfoKind.Object)
        {
            return PlacesIn(value).All(inner => TryCollect(inner.Member!.Get!(value), inner, depth + 1, untried));
        }

        if (MustBeRestored(value, place.Shape))
        {
            var use = new Use(place.Owner, place.Member?.Name, place.Shape, value.GetType(), CollectionComparers.Describe(value));
            if (!Passed.ContainsKey(use) && !untried.Contains(use)) untried.Add(use);
        }

        var ofItems = place with { Shape = place.Shape.Item };
        return !ofItems.Shape.HasKeyedCollections || place.Shape.ItemsOf(value).All(item => TryCollect(item, ofItems, depth + 1, untried));
    }

    private static IEnumerable<string> FindLost(object? written, object? restored, Place place)
    {
        if (written is null || restored is null || !place.Shape.HasKeyedCollections) return [];
        if (place.Shape.Kind == JsonTypeInfoKind.Object)
        {
            if (written.GetType() != restored.GetType()) return [];
            return PlacesIn(written).SelectMany(inner => FindLost(inner.Member!.Get!(written), inner.Member.Get(restored), inner));
        }

        if (MustBeRestored(written, place.Shape) && !CollectionComparers.AreSame(written, restored)) return [place.Name];
        var pairs = place.Shape.ItemsOf(written).Zip(place.Shape.ItemsOf(restored));
        return pairs.SelectMany(pair => FindLost(pair.First, pair.Second, place with { Shape = place.Shape.Item }));
    }

    /// <summary>An empty initial value may lack the comparer that its member's accessor sets, because it has no keys.</summary>
    private static bool MustBeRestored(object collection, JsonShape shape)
        => shape.IsKeyed && (shape.ItemsOf(collection).Any() || CollectionComparers.Describe(collection).Length > 0);

    private static IEnumerable<Place> PlacesIn(object owner)
        => from member in JsonShape.Of(owner.GetType()).Members
           where member is { IsNeverWritten: false, Shape.HasKeyedCollections: true }
           select new Place(member.Shape!, owner.GetType(), member);

    /// <summary>The form of a value, and the nearest member that has it.</summary>
    private readonly record struct Place(JsonShape Shape, Type Owner, MemberShape? Member)
    {
        internal string Name => Member is null ? TypeNames.Of(Owner) : $"'{Member.CodeName}' of {TypeNames.Of(Owner)}";
    }

    /// <summary>A member with one kind of collection and its comparers.</summary>
    private readonly record struct Use(Type Owner, string? Member, JsonShape Declared, Type Collection, string Comparers);
}
