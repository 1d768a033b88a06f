using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>
/// The part of an event's data that a command, an input or a signal declares. An event can gain members, which are no caller's mistake.
/// An object that also lacks a declared member looks like a rename, and keeps its members: without them it would be read as defaults.
/// It refuses nothing: the reader of the result says what else is wrong.
/// </summary>
internal static class DeclaredPart
{
    private static readonly JsonDocumentOptions Parsing = new() { MaxDepth = ActorsJson.DepthMax + 16 };
    private static readonly JsonSerializerOptions Writing = new() { Encoder = ActorsJson.Options.Encoder, MaxDepth = Parsing.MaxDepth };

    /// <summary>Removes the members that a type does not have, at any depth. Former names and upgrades apply first.</summary>
    internal static string Of(string json, Type type, bool withFields = false)
    {
        try
        {
            var shape = JsonShape.Of(type, withFields);
            return Change(StoredJson.Modernize(json, type, withFields), tree => Trim(tree, shape, isSecretMember: false));
        }
        catch (JsonException)
        {
            // The reader meets the same fault, and reports it.
            return json;
        }
    }

    /// <summary>Removes the members of the outer object that are not declared.</summary>
    internal static string Of(string json, IReadOnlyCollection<string> declared)
        => Change(
            json, tree => tree is JsonObject members && declared.All(members.ContainsKey) && RemoveOthers(members, declared.Contains));

    private static string Change(string json, Func<JsonNode?, bool> remove)
    {
        var tree = JsonNode.Parse(json, documentOptions: Parsing);
        return remove(tree) ? tree!.ToJsonString(Writing) : json;
    }

    /// <summary>Returns whether it has removed a member.</summary>
    private static bool Trim(JsonNode? value, JsonShape shape, bool isSecretMember)
    {
        if (SecretNodes.IsMark(value, shape, isSecretMember)) value = SecretNodes.Open(value);
        return (value, shape.Kind) switch
        {
            (JsonObject members, JsonTypeInfoKind.Object) => TrimObject(members, shape),
            (JsonObject entries, JsonTypeInfoKind.Dictionary) => TrimAll(entries.Select(entry => entry.Value), shape.Item),
            (JsonArray items, JsonTypeInfoKind.Enumerable) => TrimAll(items, shape.Item),
            _ => false,
        };
    }

    private static bool TrimObject(JsonObject members, JsonShape declared)
    {
        var shape = declared.ShapeOf(members);
        var isComplete = shape.Members.Where(member => member.IsRead).All(member => members.ContainsKey(member.Name));
        var hasRemoved = isComplete && !shape.HasExtensionData && RemoveOthers(members, IsDeclared);
        foreach (var member in shape.Members)
        {
            if (member.Shape is { } part) hasRemoved |= Trim(members[member.Name], part, member.IsSecret);
        }

        return hasRemoved;

        bool IsDeclared(string name) => name == declared.Discriminator || shape.Find(name) is not null;
    }

    private static bool TrimAll(IEnumerable<JsonNode?> items, JsonShape shape)
    {
        var hasRemoved = false;
        foreach (var item in items) hasRemoved |= Trim(item, shape, isSecretMember: false);
        return hasRemoved;
    }

    private static bool RemoveOthers(JsonObject members, Func<string, bool> isDeclared)
    {
        var others = members.Select(member => member.Key).Where(name => !isDeclared(name)).ToList();
        foreach (var name in others) members.Remove(name);
        return others.Count > 0;
    }
}
