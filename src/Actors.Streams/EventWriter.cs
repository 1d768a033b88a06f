using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Streams;

/// <summary>
/// Writes one event as JSON, and remembers the items of its <see cref="IEnumerable{T}"/> members. A lazy sequence can yield other items,
/// or none, when it is enumerated again.
/// </summary>
internal sealed class EventWriter
{
    private static readonly JsonSerializerOptions Options = new(ActorsJson.Options)
    {
        TypeInfoResolver = ActorsJson.Options.TypeInfoResolver!.WithAddedModifier(RememberSequences),
    };

    // The serializer passes no state to getters, and options for each event would rebuild all metadata.
    private static readonly ThreadLocal<EventWriter?> Current = new();

    private readonly Dictionary<object, IEnumerable> _sequences = new(ReferenceEqualityComparer.Instance);

    internal string Write(object? value, Type type)
    {
        var outer = Current.Value;
        Current.Value = this;
        try
        {
            return JsonSerializer.Serialize(value, type, Options);
        }
        finally
        {
            Current.Value = outer;
        }
    }

    /// <summary>The items of a collection as they were written.</summary>
    internal IEnumerable ItemsOf(IEnumerable collection) => _sequences.GetValueOrDefault(collection, collection);

    private static void RememberSequences(JsonTypeInfo type)
    {
        foreach (var member in type.Properties.Where(IsSequence))
        {
            if (member.Get is not { } get) continue;
            var method = typeof(EventWriter).GetMethod(nameof(Remember), BindingFlags.Static | BindingFlags.NonPublic)!;
            var remember = method.MakeGenericMethod(member.PropertyType.GenericTypeArguments).CreateDelegate<Func<object?, object?>>();
            member.Get = owner => remember(get(owner));
        }
    }

    private static bool IsSequence(JsonPropertyInfo member)
    {
        // A user's converter must get the user's own object.
        if (member.AttributeProvider?.IsDefined(typeof(JsonConverterAttribute), inherit: true) is true) return false;
        return member.PropertyType.IsGenericType && member.PropertyType.GetGenericTypeDefinition() == typeof(IEnumerable<>);
    }

    private static List<T>? Remember<T>(object? sequence)
    {
        if (sequence is null) return null;
        var sequences = Current.Value!._sequences;
        if (sequences.GetValueOrDefault(sequence) is List<T> known) return known;
        List<T> items = [.. (IEnumerable<T>)sequence];
        sequences[sequence] = items;
        return items;
    }
}
