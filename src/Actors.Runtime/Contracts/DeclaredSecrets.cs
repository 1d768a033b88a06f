using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>Marks the members that this build declares secret, in a text that another build may have stored without their marks.</summary>
internal static class DeclaredSecrets
{
    private static readonly ConcurrentDictionary<JsonShape, ImmutableArray<string>> Known = [];

    /// <summary>Returns the names of the secret members that a value can contain.</summary>
    internal static ImmutableArray<string> Of(JsonShape shape) => Known.GetOrAdd(shape, static root =>
    [
        .. from part in root.Reachable()
           from member in part.Members
           where member.IsSecret
           select $"{part.Name}.{member.Name}",
    ]);

    /// <summary>Changes nothing else, so the result can replace the stored text. Returns the same instance if no mark is missing.</summary>
    /// <param name="json">A stored value, or "" for none.</param>
    /// <param name="type">Its type, or null if this build does not know it.</param>
    /// <param name="withFields">Whether it is a result or a signal of a saga, which have public fields.</param>
    internal static string Mark(string json, Type? type, bool withFields = false)
    {
        if (type is null || json.Length == 0) return json;
        var shape = JsonShape.Of(type, withFields);
        if (Of(shape).IsEmpty) return json;

        var tree = OtherForms.Parse(json);
        return Mark(tree, shape) > 0 ? tree!.ToJsonString(ActorsJson.Stored) : json;
    }

    /// <summary>Returns the number of new marks.</summary>
    internal static int Mark(JsonNode? node, JsonShape? shape) => (node, shape) switch
    {
        _ when SecretNodes.IsMark(node, shape, isSecretMember: false) => 0,
        (JsonObject members, { Kind: JsonTypeInfoKind.Object }) => shape.ShapeOf(members).Members.Sum(member => Mark(members, member)),
        (JsonObject entries, { Kind: JsonTypeInfoKind.Dictionary }) => entries.Sum(entry => Mark(entry.Value, shape.Item)),
        (JsonArray items, { Kind: JsonTypeInfoKind.Enumerable }) => items.Sum(item => Mark(item, shape.Item)),
        _ => 0,
    };

    /// <summary>Marks one member, and returns the number of new marks.</summary>
    internal static int Mark(JsonObject members, string name)
    {
        if (members[name] is not { } value || SecretNodes.IsMark(value)) return 0;
        members[name] = SecretNodes.Mark(value);
        return 1;
    }

    private static int Mark(JsonObject members, MemberShape member)
    {
        // A computed member is written too, and can be a copy of one with a secret.
        var shape = member.HasConverter || member.IsIgnored ? null : JsonShape.Of(member.Type, member.WithFields);
        return member.FormerNames.Append(member.Name).Sum(name => member.IsSecret ? Mark(members, name) : Mark(members[name], shape));
    }
}
