using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Entities.Documents;

/// <summary>Validates documents.</summary>
internal static class DocumentRules
{
    internal static HandlerRefusal NoMergePatch => Invalid(
        "The patch is a JSON Patch (RFC 6902), which is not supported. Send a JSON merge patch (RFC 7396), such as {\"a\":3}. "
        + "To store the list as the document, use 'put'.");

    internal static HandlerRefusal? ValidateValue(JsonElement value)
    {
        if (value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null)
        {
            return Invalid("A document cannot be null. To remove a document, delete it.");
        }

        return IsWellFormed(value) ? null : Invalid("A string in the document has a lone surrogate, such as \\ud800. Remove it.");
    }

    internal static HandlerRefusal? ValidateTtlAndTags(Document.Put command)
    {
        var wrong = (command.TtlSeconds is { } seconds ? EntityRules.ValidateTtl(seconds) : null)
            ?? (command.Tags is { } tags ? EntityRules.ValidateTags(tags) : null);
        return wrong is null ? null : Invalid(wrong.Detail);
    }

    internal static HandlerRefusal Invalid(string detail) => new("invalid-document", detail);

    private static bool IsWellFormed(JsonElement value)
    {
        try
        {
            // Writing is the only way to check every string.
            using var writer = new Utf8JsonWriter(Stream.Null);
            value.WriteTo(writer);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }
}

/// <summary>Applies a JSON merge patch (RFC 7396). A secret is one value, like a string, although its mark is an object.</summary>
internal static class MergePatch
{
    internal static JsonElement Apply(JsonElement target, JsonElement patch)
        => IsMerged(patch)
            ? JsonSerializer.SerializeToElement(Merge(Node(target), patch), ActorsJson.Options)
            : patch;

    private static JsonObject Merge(JsonNode? target, JsonElement patch)
    {
        var merged = IsMerged(target) ? target!.AsObject() : [];
        foreach (var member in patch.EnumerateObject())
        {
            if (member.Value.ValueKind == JsonValueKind.Null)
            {
                merged.Remove(member.Name);
            }
            else if (IsMerged(member.Value))
            {
                // The existing object is changed in place, which keeps the order of its members.
                if (IsMerged(merged[member.Name])) Merge(merged[member.Name], member.Value);
                else merged[member.Name] = Merge(null, member.Value);
            }
            else
            {
                merged[member.Name] = Node(member.Value);
            }
        }

        return merged;
    }

    private static bool IsMerged(JsonElement patch) => patch.ValueKind == JsonValueKind.Object && !SecretJson.IsMark(patch);

    private static bool IsMerged(JsonNode? target)
        => target is JsonObject members && !(members.Count == 1 && members.ContainsKey(SecretJson.Member));

    private static JsonNode? Node(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => JsonObject.Create(value),
        JsonValueKind.Array => JsonArray.Create(value),
        _ => JsonValue.Create(value),
    };
}
