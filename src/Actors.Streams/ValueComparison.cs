using System.Collections;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Actors.Records;

namespace Actors.Streams;

/// <summary>
/// Compares a published value with what a grain would read from its JSON. The bytes of Orleans' serializer cannot do this: it lacks
/// plain types, and tells an array from a list. Messages name no values, which can be secrets.
/// </summary>
internal sealed class ValueComparison
{
    /// <summary>The objects around the current one. A reference back to one of them needs no second look.</summary>
    private readonly HashSet<object> _path = new(ReferenceEqualityComparer.Instance);
    private readonly EventWriter _writer;

    private ValueComparison(EventWriter writer) => _writer = writer;

    /// <summary>Returns the first loss and what to do about it, without the last full stop, or null if nothing is lost.</summary>
    internal static string? FindLoss(object sent, object? restored, EventWriter writer)
        => new ValueComparison(writer).Compare(sent, restored, sent.GetType(), "the event");

    private string? Compare(object? sent, object? restored, Type declared, string place)
    {
        if (ReferenceEquals(sent, restored)) return null;
        if (sent is null || restored is null) return Changed(place);
        if (!_path.Add(sent)) return null;
        RuntimeHelpers.EnsureSufficientExecutionStack();
        var loss = CompareValues(sent, restored, declared, place);
        _path.Remove(sent);
        return loss;
    }

    private string? CompareValues(object sent, object restored, Type declared, string place)
    {
        if (sent is JsonNode node && restored is JsonNode other) return JsonNode.DeepEquals(node, other) ? null : Changed(place);

        // Behind an interface, JSON also writes a byte array or a string item by item.
        if (sent is IEnumerable items && IsCollection(restored)) return CompareCollections(items, (IEnumerable)restored, declared, place);
        var type = sent.GetType();
        if (type != restored.GetType()) return OtherType(sent, restored, place);
        if (KindOf(sent) == JsonTypeInfoKind.Object) return CompareMembers(EventMembers.Of(type), sent, restored, place);
        if (sent.Equals(restored)) return null;
        if (sent is string) return $"{place} would arrive with another text. Store it in a public 'init' property, as valid Unicode";

        // A converter decides what such a value consists of.
        if (Write(sent) == Write(restored)) return null;
        return EventMembers.IsOfFramework(type) ? Changed(place) : CompareMembers(EventMembers.Of(type), sent, restored, place);
    }

    private string? CompareMembers(EventMember[] members, object sent, object restored, string place)
        => FirstLoss(members.Select(member => Compare(member.Read(sent), member.Read(restored), member.Type, member.Place ?? place)));

    // Behind an interface, JSON restores another class of collection. That alone loses nothing.
    private string? CompareCollections(IEnumerable sent, IEnumerable restored, Type declared, string place)
    {
        if (sent.Equals(restored)) return null;
        if (CompareBesideItems(sent, restored, declared, place) is { } loss) return loss;

        var isKeyed = IsKeyed(restored);
        var offersLookUp = isKeyed || HasContains(declared);
        if (offersLookUp && !CollectionComparers.AreSame(sent, restored))
        {
            return $"{place} would lose its comparer. Use the default comparer, or put a [JsonConverter] on the member that restores it";
        }

        List<object?> before = [.. _writer.ItemsOf(sent).Cast<object?>()];
        List<object?> after = [.. restored.Cast<object?>()];
        if (before.Count != after.Count) return Changed(place);
        var itemType = ActorsJson.Stored.GetTypeInfo(restored.GetType()).ElementType!;
        if (isKeyed) return CompareInAnyOrder(before, after, itemType, place);
        var changed = FirstLoss(before.Zip(after, (one, another) => Compare(one, another, itemType, place)));
        if (changed is null) return null;
        var isStack = sent.GetType().Name.Contains("Stack", StringComparison.Ordinal);
        return isStack ? $"{place} is a stack, which JSON restores in the opposite order. Use a list" : changed;
    }

    private string? CompareBesideItems(object sent, object restored, Type declared, string place)
    {
        var own = EventMembers.BesideItems(sent.GetType());
        if (sent.GetType() == restored.GetType()) return CompareMembers(own, sent, restored, place);
        return own.All(member => AddsNothing(member.Read(sent))) ? null : OtherType(sent, restored, place);

        // The other class has none of these members. That is harmless for an empty cache, a lock, or the store of the items.
        bool AddsNothing(object? value)
        {
            if (value is null or Lock) return true;
            if (value.GetType() == typeof(object)) return true;
            if (ReferenceEquals(value, sent)) return true;
            return value is IEnumerable && Compare(value, restored, declared, place) is null;
        }
    }

    private string? CompareInAnyOrder(List<object?> sent, List<object?> restored, Type itemType, string place)
    {
        var unmatched = restored.GroupBy(BucketOf).ToDictionary(bucket => bucket.Key, bucket => bucket.ToList());
        foreach (var item in sent)
        {
            var likely = unmatched.GetValueOrDefault(BucketOf(item), []);
            if (TakeMatch(item, likely, itemType, place)) continue;

            // Equal items can differ in their JSON, for example in a property that is computed from the clock.
            if (unmatched.Values.Any(bucket => TakeMatch(item, bucket, itemType, place))) continue;
            return likely is [var first, ..] ? Compare(item, first, itemType, place) : Changed(place);
        }

        return null;
    }

    private bool TakeMatch(object? item, List<object?> candidates, Type itemType, string place)
    {
        var match = candidates.FindIndex(candidate => Compare(item, candidate, itemType, place) is null);
        if (match < 0) return false;
        candidates.RemoveAt(match);
        return true;
    }

    /// <summary>Spares comparing each item with all others. Only simple keys have a hash code that is sure to survive JSON.</summary>
    private int BucketOf(object? item)
    {
        var isEntry = item?.GetType() is { IsGenericType: true } type && type.GetGenericTypeDefinition() == typeof(KeyValuePair<,>);
        var key = isEntry ? item!.GetType().GetProperty("Key")!.GetValue(item) : item;
        if (key is null) return 0;
        if (key is string or int or long or Guid or Enum or DateOnly or DateTime or DateTimeOffset) return key.GetHashCode();
        using var json = JsonDocument.Parse(_writer.Write(key, key.GetType()));
        return HashOf(json.RootElement);
    }

    /// <summary>Ignores all order, because a set within an item can be restored in another one.</summary>
    private static int HashOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().Aggregate(0, (sum, pair) => sum + HashCode.Combine(pair.Name, HashOf(pair.Value))),
        JsonValueKind.Array => json.EnumerateArray().Aggregate(0, (sum, item) => sum + HashCode.Combine(HashOf(item))),
        _ => json.GetRawText().GetHashCode(StringComparison.Ordinal),
    };

    private static bool IsCollection(object value)
        => value is IEnumerable && KindOf(value) is JsonTypeInfoKind.Enumerable or JsonTypeInfoKind.Dictionary;

    private static bool IsKeyed(object collection)
        => KindOf(collection) == JsonTypeInfoKind.Dictionary
            || collection.GetType().GetInterfaces().Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ISet<>));

    private static bool HasContains(Type declared)
        => declared.GetInterfaces().Append(declared)
            .Any(type => type.IsGenericType && type.GetGenericTypeDefinition() == typeof(ICollection<>));

    private static JsonTypeInfoKind KindOf(object value) => ActorsJson.Stored.GetTypeInfo(value.GetType()).Kind;

    private static string Write(object value) => JsonSerializer.Serialize(value, value.GetType(), ActorsJson.Stored);

    private static string? FirstLoss(IEnumerable<string?> results) => results.FirstOrDefault(loss => loss is not null);

    private static string Changed(string place)
        => $"{place} would arrive with another value. Store it in a public 'init' property or put [JsonInclude] on it, and use a record "
            + "instead of a tuple. If it need not arrive, put [JsonIgnore] on it, without a condition";

    private static string OtherType(object sent, object restored, string place)
        => $"{place} has a {TypeNames.Of(sent.GetType())} that would arrive as a {TypeNames.Of(restored.GetType())}. "
            + "Declare the specific type, or put [JsonDerivedType] with a discriminator on its base";
}
