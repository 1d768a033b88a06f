using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Actors.Contracts;

namespace Actors.Secrets;

/// <summary>Marks the secrets of an event that can have one of several types.</summary>
internal static class UntypedEvents
{
    /// <summary>Marks only what all types that fit the text agree on, because a webhook would lose a value that is no secret.</summary>
    internal static string Mark(string json, IReadOnlyCollection<Type> candidates)
    {
        if (!candidates.Any(StoredTypes.HasSecrets)) return json;

        var tree = OtherForms.Parse(json);
        var shapes = candidates.Where(type => !type.ContainsGenericParameters).Select(type => JsonShape.Of(type));
        var possible = shapes.Where(shape => HasForm(tree, shape)).ToList();
        var fitting = possible.FindAll(shape => KnowsAll(tree, shape));

        // None fits if a member was dropped, or a derived type has added one.
        var marked = (fitting.Count > 0 ? fitting : possible).Select(shape => DeclaredSecrets.Mark(json, shape.Type));
        return marked.Distinct().ToList() is [var agreed] ? agreed : json;
    }

    private static bool HasForm(JsonNode? tree, JsonShape shape) => shape.Kind switch
    {
        JsonTypeInfoKind.Object or JsonTypeInfoKind.Dictionary => tree is JsonObject,
        JsonTypeInfoKind.Enumerable => tree is JsonArray,
        _ => tree is JsonValue || !IsSingleValue(shape.Type),
    };

    private static bool IsSingleValue(Type type) => type.IsAssignableTo(typeof(IConvertible)) || type.IsAssignableTo(typeof(IFormattable));

    private static bool KnowsAll(JsonNode? tree, JsonShape shape)
    {
        if (shape.Kind != JsonTypeInfoKind.Object || tree is not JsonObject members) return true;
        return members.All(member => Knows(shape.ShapeOf(members), member.Key));
    }

    private static bool Knows(JsonShape shape, string name)
    {
        if (shape.HasExtensionData || shape.Removed.Contains(name) || name.StartsWith('$')) return true;
        return shape.Members.Any(member => member.Name == name || member.FormerNames.Contains(name));
    }
}
