using System.Text.Json;
using System.Text.RegularExpressions;
using Orleans.Storage;

namespace Actors.Upgrades;

/// <summary>The states of users' grains in the format of 0.1.0: System.Text.Json, behind <see cref="LegacyGrainRows.Mark"/>.</summary>
internal static partial class LegacyGrainStates
{
    /// <summary>
    /// Ends the ETag of a state in this format, so that its next write keeps the format. Another serializer could change its values:
    /// that of Orleans skips private setters, and leaves out a 0 although the member's initial value is another one.
    /// </summary>
    internal const string ETagSuffix = "-json";

    internal static bool IsInFormat(string? etag) => etag?.EndsWith(ETagSuffix, StringComparison.Ordinal) is true;

    internal static bool IsMarked(string text) => text.StartsWith(LegacyGrainRows.Mark, StringComparison.Ordinal);

    internal static string Write<T>(T state, JsonSerializerOptions? json)
        => LegacyGrainRows.Mark + JsonSerializer.Serialize(state, json ?? JsonSerializerOptions.Web);

    /// <summary>Reads a marked state. If 0.2.0 has used the database, some marked states come from the provider's serializer.</summary>
    internal static (T? State, string ETagSuffix) Read<T>(string marked, JsonSerializerOptions? json, IGrainStorageSerializer serializer)
    {
        var text = marked[LegacyGrainRows.Mark.Length..];
        if (HasWritten<T>(serializer, text)) return (serializer.Deserialize<T>(new BinaryData(text)), "");
        return (JsonSerializer.Deserialize<T>(text, json ?? JsonSerializerOptions.Web), ETagSuffix);
    }

    private static bool HasWritten<T>(IGrainStorageSerializer serializer, string text)
    {
        if (serializer is JsonGrainStorageSerializer && OrleansJson().IsMatch(text)) return true;
        try
        {
            // A serializer that writes the same text again has lost nothing of it.
            return serializer.Serialize(serializer.Deserialize<T>(new BinaryData(text))).ToString() == text;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException)
        {
            // Each serializer refuses a foreign format with an exception of its own. If the state is broken, the next reader throws too.
            return false;
        }
    }

    // Orleans names the type of a state with its assembly.
    [GeneratedRegex("""^\{\s*("\$id":\s*"\d+",\s*)?"\$type":\s*"[^"]+, """)]
    private static partial Regex OrleansJson();
}
