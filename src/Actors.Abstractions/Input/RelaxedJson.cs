using System.Diagnostics.CodeAnalysis;

namespace Actors.Input;

/// <summary>
/// Reads JSON with comments and trailing commas, as <c>appsettings.json</c> allows. It replaces them with spaces and leaves the rest to
/// <see cref="JsonInput"/>, so values keep their spelling and errors their line and column.
/// </summary>
internal static class RelaxedJson
{
    /// <summary>Decodes a text, and returns it as plain JSON in UTF-8, or where its first error is.</summary>
    internal static bool TryRead(ReadOnlyMemory<byte> bytes, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        if (UnicodeText.TryDecode(bytes, charset: null, out json, out fault)) return TryReadUtf8(json.Span, out json, out fault);

        // A file in a Windows code page is valid if only its comments have other characters than ASCII.
        var isWide = bytes.Span.Contains((byte)0);
        return !isWide && TryReadUtf8(bytes.Span, out json, out fault);
    }

    /// <summary>Reads a text that is decoded already.</summary>
    internal static bool TryRead(string text, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        json = default;
        return JsonInput.TryEncode(text, out var bytes, out fault) && TryRead(bytes, out json, out fault);
    }

    private static bool TryReadUtf8(ReadOnlySpan<byte> text, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        // The mark keeps a text with zero characters from being taken for UTF-16.
        var plain = new List<byte>(text.Length);
        if (!text.StartsWith("\uFEFF"u8)) plain.AddRange("\uFEFF"u8);

        var previous = (byte)',';
        int? commaAfterValue = null;
        for (var rest = text; !rest.IsEmpty;)
        {
            if (LengthOfToken(rest) is not { } length)
            {
                var (line, column) = TextPosition.After(text[..^rest.Length]);
                json = default;
                var cause = rest.StartsWith("/*"u8) ? "The comment has no end. Close it with */." : "A comment begins with // or /*.";
                fault = $"Line {line}, column {column}: {cause}";
                return false;
            }

            var token = rest[..length];
            rest = rest[length..];
            if (token is [(byte)'/', _, ..] or [(byte)' ' or (byte)'\t' or (byte)'\r' or (byte)'\n'])
            {
                AddAsWhiteSpace(plain, token);
                continue;
            }

            if (commaAfterValue is { } comma && "]}"u8.Contains(token[0])) plain[comma] = (byte)' ';
            commaAfterValue = token[0] == ',' && !"[{,:"u8.Contains(previous) ? plain.Count : null;
            previous = token[0];
            plain.AddRange(token);
        }

        return JsonInput.TryRead(plain.ToArray(), charset: null, out json, out fault);
    }

    /// <summary>A token is a comment, a string, or any other byte. Returns null for a slash that begins no whole comment.</summary>
    private static int? LengthOfToken(ReadOnlySpan<byte> text)
    {
        if (text.StartsWith("//"u8))
        {
            var lineEnd = text.IndexOfAny("\r\n"u8);
            return lineEnd < 0 ? text.Length : lineEnd;
        }

        if (text.StartsWith("/*"u8))
        {
            var inside = text[2..].IndexOf("*/"u8);
            return inside < 0 ? null : inside + "/**/".Length;
        }

        if (text[0] == '/') return null;
        if (text[0] != '"') return 1;
        var end = 1;
        while (end < text.Length && text[end] != '"') end += text[end] == '\\' ? 2 : 1;
        return Math.Min(end + 1, text.Length);
    }

    private static void AddAsWhiteSpace(List<byte> plain, ReadOnlySpan<byte> text)
    {
        foreach (var next in text)
        {
            var continuesCharacter = next is >= 0x80 and < 0xC0;
            if (next is (byte)'\r' or (byte)'\n') plain.Add(next);
            else if (!continuesCharacter) plain.Add((byte)' ');
        }
    }
}
