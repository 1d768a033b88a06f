using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Contracts;

/// <summary>Finds out what the next write of a state would change, by reading a part of it and writing that again.</summary>
internal static class Rewriting
{
    /// <summary>Returns a value as this build would write it; null if it cannot be read or written.</summary>
    internal static JsonNode? TryRewrite(JsonNode stored, JsonShape shape)
    {
        try
        {
            return JsonSerializer.SerializeToNode(stored.Deserialize(shape.Type, ActorsJson.Stored), shape.Type, ActorsJson.Stored);
        }
        catch (Exception)
        {
            // The type's own code can throw anything. The real read or write reports it, and nothing is lost by one that fails.
            return null;
        }
    }

    /// <summary>Returns null if the value cannot be written.</summary>
    internal static string? TryWrite(object value, Type type, JsonSerializerOptions options)
    {
        try
        {
            return JsonSerializer.Serialize(value, type, options);
        }
        catch (Exception)
        {
            // A computed member can throw for the state of an earlier build, which a handler may still repair.
            return null;
        }
    }

    /// <summary>Returns the computed members whose stored values differ from those that this build computes.</summary>
    internal static IEnumerable<MemberShape> FindReplaced(JsonObject stored, JsonShape declared, JsonShape shape)
    {
        var computed = shape.Members.Where(member => member.IsComputed && SecretNodes.Open(stored[member.Name]) is not null).ToList();
        if (computed.Count == 0 || TryRewrite(stored, declared) is not JsonObject written) return [];
        return computed.Where(member => !IsSame(stored[member.Name], written[member.Name]));

        static bool IsSame(JsonNode? before, JsonNode? after) => JsonNode.DeepEquals(SecretNodes.Open(before), SecretNodes.Open(after));
    }
}
