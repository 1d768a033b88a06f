using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json;

namespace Actors.Input;

/// <summary>Reads the JSON text of request bodies, files and arguments.</summary>
internal static class JsonInput
{
    private static readonly JsonDocumentOptions Strict = new() { MaxDepth = ActorsJson.DepthMax, AllowDuplicateProperties = false };
    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Decodes a text, and checks that it is one JSON value that every reader accepts.</summary>
    /// <param name="bytes">The text as it was sent or saved.</param>
    /// <param name="charset">The declared charset, if any.</param>
    /// <param name="json">The same text in UTF-8, without a byte order mark.</param>
    /// <param name="fault">Where the first error is, and what to do. It quotes no value, because that can be a secret.</param>
    internal static bool TryRead(
        ReadOnlyMemory<byte> bytes, string? charset, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        if (!UnicodeText.TryDecode(bytes, charset, out json, out fault)) return false;

        // The parser is faster than the search for errors, but does not check that escapes are whole characters.
        var hasEscapes = json.Span.IndexOf("\\ud"u8) >= 0 || json.Span.IndexOf("\\uD"u8) >= 0;
        if (!hasEscapes && Parses(json)) return true;

        fault = JsonSyntax.FindError(json.Span);
        return fault is null;
    }

    /// <summary>Reads a text that is decoded already.</summary>
    internal static bool TryRead(string text, out ReadOnlyMemory<byte> json, [NotNullWhen(false)] out string? fault)
    {
        json = default;
        return TryEncode(text, out var bytes, out fault) && TryRead(bytes, charset: null, out json, out fault);
    }

    internal static bool TryEncode(string text, out ReadOnlyMemory<byte> bytes, [NotNullWhen(false)] out string? fault)
    {
        try
        {
            // The mark keeps a text with zero characters from being taken for UTF-16.
            bytes = StrictUtf8.GetBytes($"\uFEFF{text.TrimStart('\uFEFF')}");
            fault = null;
            return true;
        }
        catch (EncoderFallbackException)
        {
            bytes = default;
            fault = "The text has half of a surrogate pair. Use whole characters.";
            return false;
        }
    }

    private static bool Parses(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json, Strict);
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
