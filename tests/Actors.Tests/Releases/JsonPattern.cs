using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Tests.Releases;

/// <summary>Compares JSON with what a release has recorded. Objects may have further members.</summary>
internal static class JsonPattern
{
    internal static IEnumerable<string> Differences(JsonNode? expected, JsonNode? actual, string path = "$")
    {
        if (expected is JsonObject members && !IsOperator(members) && actual is JsonObject found)
        {
            return members.SelectMany(member => Differences(member.Value, found[member.Key], $"{path}.{member.Key}"));
        }

        if (expected is JsonArray items && actual is JsonArray others && items.Count == others.Count)
        {
            return items.SelectMany((item, index) => Differences(item, others[index], $"{path}[{index}]"));
        }

        return Matches(expected, actual) ? [] : [$"{path} is {actual?.ToJsonString() ?? "missing"}, not {expected?.ToJsonString()}"];
    }

    private static bool IsOperator(JsonObject pattern)
        => pattern.Any(member => member.Key is "$above" or "$exactly" or "$startsWith" or "$sha256");

    private static bool Matches(JsonNode? expected, JsonNode? actual)
    {
        if (expected is not JsonObject pattern || !IsOperator(pattern)) return JsonNode.DeepEquals(expected, actual);
        if (pattern["$above"] is { } bound) return actual?.GetValueKind() == JsonValueKind.Number && (long)actual > (long)bound;
        if (pattern["$exactly"] is { } value) return JsonNode.DeepEquals(value, actual);
        if (pattern["$startsWith"] is { } prefix) return $"{actual}".StartsWith($"{prefix}", StringComparison.Ordinal);

        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{actual}"));
        return Convert.ToHexStringLower(hash) == (string?)pattern["$sha256"];
    }
}
