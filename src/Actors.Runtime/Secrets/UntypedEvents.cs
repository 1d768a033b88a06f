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
        var fitting = candidates.Where(type => !type.ContainsGenericParameters && Fits(tree, JsonShape.Of(type)));
        return fitting.Select(type => DeclaredSecrets.Mark(json, type)).Distinct().ToList() is [var agreed] ? agreed : json;
    }

    private static bool Fits(JsonNode? tree, JsonShape shape) => shape.Kind switch
    {
        JsonTypeInfoKind.Object => tree is JsonObject members && members.All(member => Knows(shape.ShapeOf(members), member.Key)),
        JsonTypeInfoKind.Enumerable => tree is JsonArray,
        _ => true,
    };

    private static bool Knows(JsonShape shape, string name)
    {
        if (shape.HasExtensionData || shape.Removed.Contains(name) || name.StartsWith('$')) return true;
        return shape.Members.Any(member => member.Name == name || member.FormerNames.Contains(name));
    }
}
