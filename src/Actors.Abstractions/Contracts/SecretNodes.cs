using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>The marks of <see cref="SecretJson"/> in trees of JSON nodes.</summary>
internal static class SecretNodes
{
    /// <summary>Whether a node looks like a mark. A dictionary with one key can look the same.</summary>
    internal static bool IsMark(JsonNode? node) => node is JsonObject { Count: 1 } mark && mark.ContainsKey(SecretJson.Member);

    /// <summary>Whether a node is a mark, and not a dictionary whose only key is the name of the mark.</summary>
    /// <param name="node">The node.</param>
    /// <param name="shape">The form of its type; null if that is unknown.</param>
    /// <param name="isSecretMember">Whether it is the value of a secret member, which is always written with a mark.</param>
    internal static bool IsMark(JsonNode? node, JsonShape? shape, bool isSecretMember)
    {
        if (!IsMark(node)) return false;
        if (isSecretMember || shape is not { Kind: JsonTypeInfoKind.Dictionary }) return true;

        // The member may have been secret in another build. Then the mark has a dictionary in it, and no single item.
        if (Open(node) is not JsonObject inner) return false;
        return inner.All(entry => HasKindOf(entry.Value, shape.Item)) && !Fits(inner, shape.Item);
    }

    /// <summary>Returns the value of a secret, and any other node itself.</summary>
    internal static JsonNode? Open(JsonNode? node) => IsMark(node) ? node![SecretJson.Member] : node;

    internal static JsonObject Mark(JsonNode? value) => new() { [SecretJson.Member] = value?.DeepClone() };

    /// <summary>Lets a function change an object as if it had no marks. The members that it leaves alone keep theirs.</summary>
    internal static void ChangeRevealed(JsonObject target, JsonShape shape, Action<JsonObject> change)
    {
        var marked = target.Where(member => HasMark(member.Value)).ToList();
        foreach (var (name, value) in marked) target[name] = RevealChild(value, shape, name);
        change(target);
        foreach (var (name, value) in marked)
        {
            if (!target.TryGetPropertyValue(name, out var changed)) continue;
            var member = FindMember(shape, name);
            if (JsonNode.DeepEquals(changed, RevealChild(value, shape, name))) target[name] = value;
            else if (changed is not null && IsMark(value, member?.Shape, member is { IsSecret: true })) target[name] = Mark(changed);
        }
    }

    /// <summary>Whether a node has the structure of a type, without unknown members.</summary>
    internal static bool Fits(JsonNode? node, JsonShape shape) => (node, shape.Kind) switch
    {
        (JsonObject members, JsonTypeInfoKind.Object) => FitsObject(members, shape),
        (JsonObject entries, JsonTypeInfoKind.Dictionary) => entries.All(entry => Fits(entry.Value, shape.Item)),
        (JsonObject members, JsonTypeInfoKind.None) => IsReadByConverter(members, shape),
        _ => HasKindOf(node, shape),
    };

    private static bool FitsObject(JsonObject stored, JsonShape shape)
    {
        if (stored.Count == 0) return !shape.Members.Any(member => member.IsAlwaysWritten);
        foreach (var (name, value) in stored)
        {
            if (FindMember(shape, name) is not { } member) return false;
            if (member.Shape is { } part && !Fits(member.IsSecret ? Open(value) : value, part)) return false;
        }

        return true;
    }

    private static bool HasKindOf(JsonNode? node, JsonShape shape) => shape.Kind switch
    {
        JsonTypeInfoKind.None => true,
        JsonTypeInfoKind.Enumerable => node is null or JsonArray,
        _ => node is null or JsonObject,
    };

    private static bool IsReadByConverter(JsonObject stored, JsonShape shape)
    {
        try
        {
            _ = stored.Deserialize(shape.Type, ActorsJson.Stored);
            return true;
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            return false;
        }
    }

    /// <summary>Finds a member before the walk has renamed it, or has found the derived type.</summary>
    private static MemberShape? FindMember(JsonShape shape, string name) => shape.Members
        .Concat(shape.Derived.SelectMany(derived => derived.Shape.Members))
        .FirstOrDefault(member => member.Name == name || member.FormerNames.Contains(name));

    private static bool HasMark(JsonNode? node) => node switch
    {
        JsonObject members => IsMark(members) || members.Any(member => HasMark(member.Value)),
        JsonArray items => items.Any(HasMark),
        _ => false,
    };

    private static JsonNode? Reveal(JsonNode? node, JsonShape? shape, bool isSecretMember = false)
    {
        if (IsMark(node, shape, isSecretMember)) return Reveal(Open(node), shape);
        var itemShape = shape is { Kind: JsonTypeInfoKind.Enumerable } ? shape.Item : null;
        return node switch
        {
            JsonObject members => new JsonObject(members.ToDictionary(one => one.Key, one => RevealChild(one.Value, shape, one.Key))),
            JsonArray items => new JsonArray([.. items.Select(item => Reveal(item, itemShape))]),
            _ => node?.DeepClone(),
        };
    }

    private static JsonNode? RevealChild(JsonNode? child, JsonShape? parent, string name)
    {
        if (parent is { Kind: JsonTypeInfoKind.Dictionary }) return Reveal(child, parent.Item);
        var member = parent is null ? null : FindMember(parent, name);
        return Reveal(child, member?.Shape, member is { IsSecret: true });
    }
}
