using System.Text.Json;
using System.Text.RegularExpressions;
using Actors.Outbound;

namespace Actors.Sagas.Definitions;

/// <summary>Protects the secrets in a service's response. An error loses them. A result keeps them marked, for later steps.</summary>
/// <param name="sent">The request.</param>
/// <param name="sagaValues">The input and the results of the saga, as JSON text.</param>
/// <param name="settings">The values of <see cref="SagaOptions.Secrets"/>.</param>
internal sealed partial class ReplySecrets(SagaCommand sent, IEnumerable<string> sagaValues, IEnumerable<string> settings)
{
    internal static readonly JsonDocumentOptions AnyDepth = new() { MaxDepth = int.MaxValue };

    /// <summary>Marks the values at some paths; see <see cref="HttpCommand.SecretResults"/>.</summary>
    internal static string Mark(string json, IReadOnlyList<string> paths)
        => paths.Count == 0 ? json : Write(JsonElement.Parse(json, AnyDepth), Split(paths), new SecretScrubber([]));

    internal static string MarkWhole(string json) => $$"""{"{{SecretJson.Member}}":{{SecretJson.Reveal(json)}}}""";

    internal static bool HasMark(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().Any(member => member.NameEquals(SecretJson.Member) || HasMark(member.Value)),
        JsonValueKind.Array => value.EnumerateArray().Any(HasMark),
        _ => false,
    };

    /// <summary>Returns a result as JSON text, with the declared and the quoted secrets marked.</summary>
    internal string Mark(JsonElement result)
    {
        var paths = sent.Http!.SecretResults;

        // The declared members may be anywhere in a response that is kept as text.
        if (paths.Count > 0 && result.ValueKind == JsonValueKind.String) return MarkWhole(result.GetRawText());

        // Other headers have values such as a tenant's id, which operators need to see in results.
        return Write(result, Split(paths), new SecretScrubber(Known(CredentialHeader().IsMatch)));
    }

    /// <summary>Returns a text of the response without secrets.</summary>
    internal string Scrub(string text, JsonElement? body)
    {
        var declared = body is { } json ? SecretsOf(Mark(json.GetRawText(), sent.Http!.SecretResults)) : [];
        return new SecretScrubber(Known(name => !name.StartsWith("Actors-", StringComparison.Ordinal)).Concat(declared)).Scrub(text);
    }

    /// <summary>The secrets in the body of a command, and the credentials in its headers.</summary>
    internal static IEnumerable<string> OfRequest(SagaCommand command) => OfRequest(command, CredentialHeader().IsMatch);

    internal static IEnumerable<string> OfSettings(IEnumerable<string> values) => SecretScrubber.CredentialsOf(values).Concat(values);

    private IEnumerable<string> Known(Func<string, bool> isSecretHeader)
        => OfRequest(sent, isSecretHeader).Concat(OfSettings(settings)).Concat(sagaValues.SelectMany(SecretsOf));

    private static IEnumerable<string> OfRequest(SagaCommand command, Func<string, bool> isSecretHeader)
    {
        // A step's own key is no credential. It is made from ids, which operators need to see.
        var headers = (command.Headers ?? [])
            .Where(header => isSecretHeader(header.Key) && !IdempotencyHeader.Is(header.Key, command))
            .Select(header => header.Value);
        return SecretScrubber.CredentialsOf(headers).Concat(SecretsOf(command.Body));
    }

    internal static IEnumerable<string> SecretsOf(string json)
        => json.Contains(SecretJson.Member, StringComparison.Ordinal) ? Leaves(JsonElement.Parse(json, AnyDepth), isSecret: false) : [];

    private static IEnumerable<string> Leaves(JsonElement value, bool isSecret) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject()
            .SelectMany(member => Leaves(member.Value, isSecret || member.NameEquals(SecretJson.Member))),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(item => Leaves(item, isSecret)),
        JsonValueKind.String or JsonValueKind.Number when isSecret => [value.ToString()],
        _ => [],
    };

    private static string Write(JsonElement value, string[][] paths, SecretScrubber secrets)
    {
        if (value.ValueKind == JsonValueKind.Null) return "null";
        if (Array.Exists(paths, path => path is []) || Quotes(value, secrets)) return MarkWhole(value.GetRawText());
        if (value.ValueKind == JsonValueKind.Array)
        {
            return $"[{string.Join(',', value.EnumerateArray().Select((item, i) => Write(item, BelowItem(paths, i), secrets)))}]";
        }

        if (value.ValueKind != JsonValueKind.Object) return value.GetRawText();

        var members = value.EnumerateObject()
            .Select(member => $"{ActorsJson.Write(member.Name)}:{Write(member.Value, Below(paths, member.Name), secrets)}");
        return $"{{{string.Join(',', members)}}}";
    }

    private static bool Quotes(JsonElement value, SecretScrubber secrets) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().Any(member => secrets.IsQuotedIn(member.Name)),
        JsonValueKind.String or JsonValueKind.Number => secrets.IsQuotedIn(value.ToString()),
        _ => false,
    };

    private static string[][] Split(IEnumerable<string> paths) => [.. paths.Select(path => path.Split('.'))];

    private static string[][] Below(string[][] paths, string name)
        => [.. paths.Where(path => path[0] == "*" || path[0].Equals(name, StringComparison.OrdinalIgnoreCase)).Select(path => path[1..])];

    // "cards.number" can only mean the number of each card.
    private static string[][] BelowItem(string[][] paths, int index)
        => [.. Below(paths, $"{index}"), .. paths.Where(path => path[0] != "*" && !path[0].All(char.IsAsciiDigit))];

    [GeneratedRegex(
        @"auth\b|authoriz|authentic|cookie|credential|(?<!(cache|partition|routing|row|shard|sort).?)key|password|secret|session"
        + "|signature|token",
        RegexOptions.IgnoreCase)]
    private static partial Regex CredentialHeader();
}
