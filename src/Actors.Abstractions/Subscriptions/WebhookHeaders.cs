namespace Actors.Subscriptions;

/// <summary>The rules for the headers that users add to the requests of a webhook.</summary>
internal static class WebhookHeaders
{
    private const int CountMax = 20;
    private const int NameLengthMax = 100;
    private const int ValueLengthMax = 4000;

    private static readonly string[] ReservedPrefixes = ["Content-", "Proxy-", "Webhook-"];

    private static readonly HashSet<string> Reserved = new(StringComparer.OrdinalIgnoreCase)
    {
        "Accept-Encoding", "Allow", "Connection", "Expect", "Expires", "Host", "Idempotency-Key", "Keep-Alive", "Last-Modified", "TE",
        "Trailer", "Transfer-Encoding", "Upgrade",
    };

    /// <summary>Returns what is wrong with the headers, or null. It never quotes a value.</summary>
    internal static string? FindFault(IReadOnlyDictionary<string, string> headers)
    {
        if (headers.Count > CountMax) return $"The webhook has {headers.Count} headers. Use at most {CountMax}.";

        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in headers)
        {
            if (name.Length is 0 or > NameLengthMax) return $"A header's name has {name.Length} characters. Use 1 to {NameLengthMax}.";
            if (!name.All(IsNameCharacter)) return $"The header '{name}' has an invalid name. Use letters, digits, '-', '_' and '.'.";
            if (!names.Add(name)) return $"The header '{name}' is given twice. Join its values with a comma.";
            if (IsReserved(name)) return $"The header '{name}' is reserved for the silo. Remove it.";
            if (value == SecretJson.Hidden)
            {
                return $"The header '{name}' is '{value}', which stands for a hidden value. Send the value itself.";
            }

            if (!IsValue(value)) return $"The header '{name}' has an invalid value. Use up to {ValueLengthMax} printable ASCII characters.";
        }

        return null;
    }

    internal static bool AreEqual(IReadOnlyDictionary<string, string>? left, IReadOnlyDictionary<string, string>? right)
    {
        if ((left?.Count ?? 0) != (right?.Count ?? 0)) return false;
        return left is null || left.All(header => right!.GetValueOrDefault(header.Key) == header.Value);
    }

    private static bool IsNameCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '-' or '_' or '.';

    private static bool IsValue(string? value)
        => value is { Length: <= ValueLengthMax } && value.All(character => character is >= ' ' and <= '~');

    private static bool IsReserved(string name)
        => Reserved.Contains(name) || ReservedPrefixes.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));
}
