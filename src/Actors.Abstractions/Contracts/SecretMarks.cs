using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace Actors.Contracts;

/// <summary>Marks the secrets in a command that is stored for later, without losing a member of it.</summary>
internal static class SecretMarks
{
    /// <summary>Returns the text as it is if it has no secret, or is not valid.</summary>
    internal static string Add(string json, Type type)
    {
        if (MayLoseMember(json, type)) return AddByDeclarations(json, type);
        try
        {
            // Only writing finds the secrets behind a converter, and gives the text that earlier releases stored.
            return SecretJson.MarkAs(type, json);
        }
        catch (Exception)
        {
            // The type's constructor and properties can throw anything. The code that uses the value reports that.
            return AddByDeclarations(json, type);
        }
    }

    private static bool MayLoseMember(string json, Type type)
    {
        var members = JsonShape.Of(type).Reachable().SelectMany(shape => shape.Members);
        return members.Any(member => member.IsRead && !member.IsAlwaysWritten) && OtherForms.Normalize(json, type) is null;
    }

    private static string AddByDeclarations(string json, Type type)
    {
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = ActorsJson.DepthMax };
            var tree = JsonNode.Parse(StoredJson.Modernize(json, type), documentOptions: options);
            return Mark(tree, JsonShape.Of(type)) > 0 ? tree!.ToJsonString(ActorsJson.Stored) : json;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            // The code that uses the value reports what is wrong with it.
            return json;
        }
    }

    /// <summary>Returns the number of new marks.</summary>
    private static int Mark(JsonNode? node, JsonShape? shape) => (node, shape) switch
    {
        (JsonObject members, { Kind: JsonTypeInfoKind.Object }) => shape.ShapeOf(members).Members.Sum(member => Mark(members, member)),
        (JsonObject entries, { Kind: JsonTypeInfoKind.Dictionary }) => entries.Sum(entry => Mark(entry.Value, shape.Item)),
        (JsonArray items, { Kind: JsonTypeInfoKind.Enumerable }) => items.Sum(item => Mark(item, shape.Item)),
        _ => 0,
    };

    private static int Mark(JsonObject members, MemberShape member)
    {
        if (members[member.Name] is not { } value) return 0;
        if (!member.IsSecret) return Mark(value, member.Shape);
        if (value is JsonObject { Count: 1 } marked && marked.ContainsKey(SecretJson.Member)) return 0;

        members[member.Name] = new JsonObject { [SecretJson.Member] = value.DeepClone() };
        return 1;
    }
}
