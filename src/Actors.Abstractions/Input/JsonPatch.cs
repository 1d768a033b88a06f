using System.Text.Json;

namespace Actors.Input;

/// <summary>Recognizes a JSON Patch (RFC 6902). As a merge patch it would replace the value that it should change.</summary>
internal static class JsonPatch
{
    internal static bool IsPatch(JsonElement value)
        => value.ValueKind == JsonValueKind.Array && value.GetArrayLength() > 0 && value.EnumerateArray().All(IsOperation);

    internal static bool IsOperation(JsonElement item) => item.ValueKind == JsonValueKind.Object
        && item.TryGetProperty("path", out _)
        && item.TryGetProperty("op", out var operation)
        && operation.ToString() is "add" or "remove" or "replace" or "move" or "copy" or "test";
}
