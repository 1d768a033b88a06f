using System.Text.Json;
using System.Text.RegularExpressions;

namespace Actors.Sagas.Targets;

/// <summary>
/// Looks for words in the body of a response. What it finds can only keep a request in doubt, and never ends a doubt. Without it, a
/// complaint about the key would count as a refusal, or as done, although the service may have executed the key's first request.
/// </summary>
internal static partial class ReplyWording
{
    /// <param name="text">The body.</param>
    /// <param name="json">The body as JSON, to read only its values; null to read all of it.</param>
    internal static bool SaysInProgress(string text, JsonElement? json) => InProgressWords().IsMatch(WordsOf(text, json));

    /// <inheritdoc cref="SaysInProgress"/>
    internal static bool NamesKey(string text, JsonElement? json) => KeyWords().IsMatch(WordsOf(text, json));

    /// <summary>The texts of the body, one a line. Services put their message into any member, at any depth.</summary>
    private static string WordsOf(string text, JsonElement? json) => json is { } body ? string.Join('\n', TextsOf(body)) : text;

    private static IEnumerable<string> TextsOf(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => json.EnumerateObject().SelectMany(TextsOf),
        JsonValueKind.Array => json.EnumerateArray().SelectMany(TextsOf),
        JsonValueKind.String => [json.GetString()!],
        _ => [],
    };

    // A flag speaks by its name. The names of other members can quote the request, such as "idempotencyKey".
    private static IEnumerable<string> TextsOf(JsonProperty member)
        => member.Value.ValueKind == JsonValueKind.True ? [member.Name] : TextsOf(member.Value);

    [GeneratedRegex(
        "idempoten|in.?progress|in.?flight|is.outstanding|under.?way|ongoing|being.processed|(still|already|currently).(process|run|work)"
        + "|^(pending|processing|running)$",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex InProgressWords();

    [GeneratedRegex("idempoten|request-id-reused", RegexOptions.IgnoreCase)]
    private static partial Regex KeyWords();
}
