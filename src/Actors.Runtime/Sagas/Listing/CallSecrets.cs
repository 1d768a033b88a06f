using System.Buffers;
using System.Text.Json;
using System.Text.RegularExpressions;
using Actors.Sagas.Definitions;

namespace Actors.Sagas;

/// <summary>
/// Hides the secrets in the addresses and keys that a saga shows. A saga class can take a credential from any service, which no mark
/// follows. So besides the known secrets, it hides the places where credentials usually are, unless they have the saga's visible data.
/// </summary>
internal sealed partial class CallSecrets
{
    /// <summary>Words of paths are shorter, or have neither digits nor capitals.</summary>
    private const int TokenLengthMin = 16;

    /// <summary>A shorter value can be part of a token by chance.</summary>
    private const int DistinctLengthMin = 4;

    private const string Hidden = SecretJson.Hidden;

    private static readonly SearchValues<char> Separators = SearchValues.Create("/?&#=@:");

    private readonly HashSet<string> _visible;
    private readonly string[] _secrets;

    /// <param name="id">The saga's id.</param>
    /// <param name="sagaValues">The input, the results and the items of the saga, as JSON text.</param>
    /// <param name="settings">The values of <see cref="SagaOptions.Secrets"/>.</param>
    internal CallSecrets(string id, IReadOnlyList<string> sagaValues, IEnumerable<string> settings)
    {
        _visible = [id, .. sagaValues.SelectMany(json => Leaves(JsonElement.Parse(SecretJson.Hide(json), ReplySecrets.AnyDepth)))];
        _secrets = [.. sagaValues.SelectMany(ReplySecrets.SecretsOf).Concat(ReplySecrets.OfSettings(settings))];
    }

    /// <summary>Returns the address of a request without its user, its fragment, and every part that may be a secret.</summary>
    internal string HideInAddress(SagaCommand request)
    {
        var secrets = SecretsOf(request);

        // A secret that was not escaped would be cut into parts, none of which contains it.
        var address = secrets
            .Where(secret => secret.Length >= Hidden.Length && secret.AsSpan().ContainsAny(Separators))
            .OrderByDescending(secret => secret.Length)
            .Aggregate(request.Key.Trim(), (text, secret) => text.Replace(secret, Hidden, StringComparison.Ordinal));
        if (Address().Match(address) is not { Success: true, Groups: var parts }) return Hidden;

        var user = parts["user"].Success ? $"{Hidden}@" : "";
        var path = parts["path"].Value.Split('/').Select(segment => MayBeToken(segment) ? Hidden : Hide(segment, secrets));
        var query = parts["query"].Value.Split('&').Select(parameter => HideInParameter(parameter, secrets));
        return $"{parts["scheme"]}{user}{Hide(parts["host"].Value, secrets)}{parts["port"]}{string.Join('/', path)}"
            + (parts["query"].Success ? $"?{string.Join('&', query)}" : "");
    }

    /// <summary>Returns a key or an id, or "***" if it contains a secret.</summary>
    internal string Hide(string text, SagaCommand command) => Hide(text, SecretsOf(command));

    private string[] SecretsOf(SagaCommand command) => [.. _secrets.Concat(ReplySecrets.OfRequest(command)).Where(one => one.Length > 0)];

    private string HideInParameter(string parameter, string[] secrets)
    {
        return parameter.Split('=', 2) is [var name, var value] ? $"{Hide(name, secrets)}={IfVisible(value)}" : IfVisible(parameter);

        string IfVisible(string text) => text.Length == 0 || FormsOf(text).Any(_visible.Contains) ? text : Hidden;
    }

    // The whole text is hidden. What is left around a short secret would give it away.
    private string Hide(string text, string[] secrets)
    {
        var forms = FormsOf(text);
        return Array.Exists(secrets, secret => Array.Exists(forms, form => Reveals(form, secret))) ? Hidden : text;
    }

    /// <summary>The invoice "i-1234" says nothing about the code "123" of a card.</summary>
    private bool Reveals(string text, string secret)
    {
        if (!text.Contains(secret, StringComparison.OrdinalIgnoreCase)) return false;

        var rest = Without(text, _visible.Where(value => value.Contains(secret, StringComparison.OrdinalIgnoreCase)));
        return rest.Contains(secret, StringComparison.OrdinalIgnoreCase);
    }

    private bool MayBeToken(string segment)
    {
        if (segment.Length < TokenLengthMin) return false;

        var rest = Without(Uri.UnescapeDataString(segment), _visible.Where(value => value.Length >= DistinctLengthMin));
        return rest.Length >= TokenLengthMin && rest.Any(character => char.IsAsciiDigit(character) || char.IsAsciiLetterUpper(character));
    }

    private static string Without(string text, IEnumerable<string> values) => values
        .Where(value => text.Contains(value, StringComparison.Ordinal))
        .OrderByDescending(value => value.Length)
        .Aggregate(text, (rest, value) => rest.Replace(value, " ", StringComparison.Ordinal));

    private static string[] FormsOf(string text)
    {
        var unescaped = Uri.UnescapeDataString(text);
        return [text, unescaped, Uri.UnescapeDataString(unescaped), Uri.UnescapeDataString(text.Replace('+', ' '))];
    }

    private static IEnumerable<string> Leaves(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().SelectMany(member => Leaves(member.Value)),
        JsonValueKind.Array => value.EnumerateArray().SelectMany(Leaves),
        JsonValueKind.String => [value.GetString()!],
        _ => [value.GetRawText()],
    };

    [GeneratedRegex(
        @"^(?<scheme>https?://)(?<user>[^/?#]*@)?(?<host>\[[^/?#]*\]|[^/?#:]*)(?<port>:[^/?#]*)?(?<path>[^?#]*)(\?(?<query>[^#]*))?",
        RegexOptions.IgnoreCase)]
    private static partial Regex Address();
}
