using System.Buffers.Text;
using System.Net;
using System.Text;
using System.Text.RegularExpressions;

namespace Actors.Outbound;

/// <summary>
/// Finds secrets in what a destination has sent, also if they are escaped for JSON, a URL or HTML. Services like to quote the key or the
/// card that they refuse.
/// </summary>
internal sealed partial class SecretScrubber(IEnumerable<string> secrets)
{
    /// <summary>A shorter text can be part of another word by chance.</summary>
    private const int DistinctLengthMin = 8;

    // A gateway can quote the error of a service that has quoted the request.
    private static readonly Func<string, string>[] Decoders =
    [
        text => text, UnescapeJson, UnescapeJson, UnescapeJson, text => WebUtility.HtmlDecode(text), UnescapeJson,
        Uri.UnescapeDataString, Uri.UnescapeDataString,
    ];

    // The longest comes first, because a secret can contain another.
    private readonly string[] _secrets =
    [
        .. secrets.Where(secret => secret.Length >= SecretJson.Hidden.Length)
            .SelectMany(secret => new[] { secret, secret.Replace(' ', '+') })
            .Distinct()
            .OrderByDescending(secret => secret.Length),
    ];

    /// <summary>The parts of headers' values that may be credentials.</summary>
    internal static IEnumerable<string> CredentialsOf(IEnumerable<string> headerValues)
    {
        foreach (var value in headerValues)
        {
            var words = value.Split(' ');
            var parts = words.Concat(value.Split([' ', '=', ';', ',', '"']));
            if (words is ["Basic", var encoded] && Base64.IsValid(encoded))
            {
                parts = parts.Concat(Encoding.UTF8.GetString(Convert.FromBase64String(encoded)).Split(':', 2));
            }

            foreach (var part in parts.Where(part => part.Length >= DistinctLengthMin)) yield return part;
        }
    }

    /// <summary>Returns the text with "***" instead of each secret. Shorten a text only after this.</summary>
    internal string Scrub(string text)
    {
        // A short secret can be part of a long one that is found only after decoding.
        var withoutLong = Scrub(text, Array.FindAll(_secrets, secret => secret.Length >= DistinctLengthMin));
        return Scrub(withoutLong, Array.FindAll(_secrets, secret => secret.Length < DistinctLengthMin));
    }

    private static string Scrub(string text, string[] values)
    {
        var shown = text;
        foreach (var decode in Decoders)
        {
            var decoded = decode(text);
            text = values.Aggregate(decoded, (rest, secret) => rest.Replace(secret, SecretJson.Hidden, StringComparison.Ordinal));
            if (text != decoded) shown = text;
        }

        // An escape can stand for half a surrogate pair, which cannot be stored.
        return Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(shown));
    }

    /// <summary>Whether the text contains a secret. A short secret counts only as a word of its own.</summary>
    internal bool IsQuotedIn(string text)
    {
        if (_secrets is []) return false;

        foreach (var decode in Decoders)
        {
            text = decode(text);
            if (Array.Exists(_secrets, secret => Contains(text, secret))) return true;
        }

        return false;
    }

    private static bool Contains(string text, string secret)
    {
        if (!text.Contains(secret, StringComparison.Ordinal)) return false;

        return secret.Length >= DistinctLengthMin || Regex.IsMatch(text, $@"(?<![\w-]){Regex.Escape(secret)}(?![\w-])");
    }

    private static string UnescapeJson(string text) => JsonEscape().Replace(text, escape => Regex.Unescape(escape.Value));

    [GeneratedRegex("""\\(?:u[0-9a-fA-F]{4}|["\\/bfnrt])""")]
    private static partial Regex JsonEscape();
}
