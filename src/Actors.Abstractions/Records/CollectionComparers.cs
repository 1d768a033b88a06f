using System.Collections;
using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Reflection;

namespace Actors.Records;

/// <summary>Finds out whether two dictionaries or sets look up and sort their keys alike.</summary>
internal static class CollectionComparers
{
    private const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
    private static readonly ConcurrentDictionary<Type, Slot[]> Slots = [];

    internal static bool AreSame(object sent, object restored)
    {
        var isSorted = SlotsOf(Unwrap(restored)).Any(slot => slot.Sorts);
        var (before, after) = (FindCustom(sent, isSorted), FindCustom(restored, isSorted));
        return before.Count == after.Count && before.Zip(after, IsSame).All(same => same);
    }

    /// <summary>Returns a text that is equal for collections with the same comparers, and empty for the default ones.</summary>
    internal static string Describe(object collection)
    {
        var custom = FindCustom(collection, isSorted: true);
        return custom.Count == 0 ? "" : string.Join(' ', custom.Select(NameOf));

        static string NameOf(object comparer)
            => IsOfFramework(comparer.GetType()) ? $"{comparer.GetType()}:{comparer.GetHashCode()}" : $"{comparer.GetType()}";
    }

    // A user's comparer seldom overrides Equals. The restored one was created by the same code of the type that has the collection.
    private static bool IsSame(object sent, object restored)
        => sent.Equals(restored) || (sent.GetType() == restored.GetType() && !IsOfFramework(sent.GetType()));

    private static List<object> FindCustom(object collection, bool isSorted)
    {
        var inner = Unwrap(collection);
        List<object> custom = [];
        foreach (var slot in SlotsOf(inner))
        {
            var comparer = slot.Property.GetValue(inner);
            if (comparer is null || comparer.Equals(slot.Default)) continue;

            // Strings are looked up by their ordinals anyway, but sorted by culture.
            var decidesOrder = slot.Sorts && isSorted;
            if (comparer.Equals(StringComparer.Ordinal) && !decidesOrder) continue;
            custom.Add(comparer);
        }

        return custom;
    }

    /// <summary>A read-only view has no comparer, but uses that of its collection.</summary>
    private static object Unwrap(object collection)
    {
        var type = collection.GetType();
        if (Is(type, typeof(ReadOnlyDictionary<,>))) return Unwrap(type.GetProperty("Dictionary", Instance)!.GetValue(collection)!);
        if (Is(type, typeof(ReadOnlySet<>))) return Unwrap(type.GetProperty("Set", Instance)!.GetValue(collection)!);
        if (!IsKeysOfDictionary(type)) return collection;
        var owner = type.GetFields(Instance).Select(field => field.GetValue(collection)).OfType<IEnumerable>().FirstOrDefault();
        return owner is null ? collection : Unwrap(owner);
    }

    private static bool IsKeysOfDictionary(Type type) => type.Name is "KeyCollection" or "KeyList" && IsOfFramework(type);

    private static Slot[] SlotsOf(object collection) => Slots.GetOrAdd(collection.GetType(), static type => [.. FindSlots(type)]);

    private static IEnumerable<Slot> FindSlots(Type collection)
    {
        foreach (var property in collection.GetProperties())
        {
            var sorts = Is(property.PropertyType, typeof(IComparer<>));
            if (!sorts && !Is(property.PropertyType, typeof(IEqualityComparer<>))) continue;
            var standard = sorts ? typeof(Comparer<>) : typeof(EqualityComparer<>);
            var instance = standard.MakeGenericType(property.PropertyType.GenericTypeArguments).GetProperty("Default")!.GetValue(null);
            yield return new Slot(property, sorts, instance);
        }
    }

    private static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] == "System";

    private static bool Is(Type type, Type definition) => type.IsGenericType && type.GetGenericTypeDefinition() == definition;

    /// <summary>A property of a collection that has a comparer.</summary>
    private sealed record Slot(PropertyInfo Property, bool Sorts, object? Default);
}
