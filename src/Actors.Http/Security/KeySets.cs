using System.Text.Json;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>Reads JSON Web Key Sets. The library takes any object, such as an error message, for a set without keys.</summary>
internal static class KeySets
{
    private static readonly JsonDocumentOptions Syntax = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };

    /// <exception cref="ArgumentException">The text is no key set.</exception>
    internal static IReadOnlyList<SecurityKey> Read(string text)
    {
        var set = new JsonWebKeySet(text);
        if (set.Keys.Count == 0 && !HasKeysArray(text)) throw new ArgumentException("The document has no array 'keys'.");
        return [.. set.GetSigningKeys()];
    }

    private static bool HasKeysArray(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text, Syntax);
            return document.RootElement.TryGetProperty("keys", out var keys) && keys.ValueKind == JsonValueKind.Array;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
