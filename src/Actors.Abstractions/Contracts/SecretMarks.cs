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
        try
        {
            var options = new JsonDocumentOptions { AllowDuplicateProperties = false, MaxDepth = ActorsJson.DepthMax };
            var tree = JsonNode.Parse(StoredJson.Modernize(json, type), documentOptions: options);
            var shape = JsonShape.Of(type);

            // Only writing finds the secrets behind a converter, and gives the text that earlier releases stored.
            if (!HasUnwrittenMember(tree, shape) && TryWrite(json, type) is { } written)
            {
                return written.Contains(SecretJson.Member, StringComparison.Ordinal) ? written : json;
            }

            return Mark(tree, shape) > 0 ? tree!.ToJsonString(ActorsJson.Stored) : json;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or ArgumentException)
        {
            // The code that uses the value reports what is wrong with it.
            return json;
        }
    }

    /// <summary>Returns null if the value cannot be written, or would be read as another one.</summary>
    private static string? TryWrite(string json, Type type)
    {
        try
        {
            // A member that is left out when it is 0 or null can have another default.
            var written = Write(json);
            if (Write(written) == written) return written;

            // If a computed member varies, such as the time, the difference shows no loss.
            return Write(json) == written ? null : written;
        }
        catch (Exception)
        {
            // The type's constructor and properties can throw anything. The declarations still tell its secrets.
            return null;
        }

        string Write(string text) => JsonSerializer.Serialize(SecretJson.Read(text, type, ActorsJson.Stored), type, ActorsJson.Stored);
    }

    private static bool HasUnwrittenMember(JsonNode? node, JsonShape shape) => (node, shape.Kind) switch
    {
        (JsonObject marked, _) when IsMark(marked) => HasUnwrittenMember(marked[SecretJson.Member], shape),
        (JsonObject members, JsonTypeInfoKind.Object) => shape.ShapeOf(members).Members.Any(member => IsUnwritten(members, member)),
        (JsonObject entries, JsonTypeInfoKind.Dictionary) => entries.Any(entry => HasUnwrittenMember(entry.Value, shape.Item)),
        (JsonArray items, JsonTypeInfoKind.Enumerable) => items.Any(item => HasUnwrittenMember(item, shape.Item)),
        _ => false,
    };

    // Also behind a converter, which can hand the value back to the serializer.
    private static bool IsUnwritten(JsonObject members, MemberShape member)
    {
        if (!member.IsRead || !members.TryGetPropertyValue(member.Name, out var value)) return false;
        return member.IsNeverWritten || HasUnwrittenMember(value, JsonShape.Of(member.Type));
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
        if (value is JsonObject marked && IsMark(marked)) return 0;

        members[member.Name] = new JsonObject { [SecretJson.Member] = value.DeepClone() };
        return 1;
    }

    private static bool IsMark(JsonObject value) => value.Count == 1 && value.ContainsKey(SecretJson.Member);
}
