using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Unicode;

namespace Actors.Input;

/// <summary>Converts text that begins with an ASCII character, as JSON does, to UTF-8. It never replaces a character.</summary>
internal static class UnicodeText
{
    private static readonly Encoding Utf32BigEndian = new UTF32Encoding(bigEndian: true, byteOrderMark: true);

    // The mark of UTF-32 begins with that of UTF-16.
    private static readonly Encoding[] Marked =
        [Encoding.UTF8, Encoding.UTF32, Utf32BigEndian, Encoding.Unicode, Encoding.BigEndianUnicode];

    /// <summary>Decodes by the byte order mark, else by the zero bytes of UTF-16 or UTF-32, else as UTF-8 or by the charset.</summary>
    /// <param name="bytes">The text as it was sent or saved.</param>
    /// <param name="charset">The declared charset, if any.</param>
    /// <param name="utf8">The text without a byte order mark.</param>
    /// <param name="fault">Why the text cannot be decoded, and what to do.</param>
    internal static bool TryDecode(
        ReadOnlyMemory<byte> bytes, string? charset, out ReadOnlyMemory<byte> utf8, [NotNullWhen(false)] out string? fault)
    {
        foreach (var marked in Marked)
        {
            if (bytes.Span.StartsWith(marked.Preamble)) return TryConvert(bytes[marked.Preamble.Length..], marked, out utf8, out fault);
        }

        if ((FindWide(bytes.Span) ?? Choose(bytes.Span, charset)) is { } encoding) return TryConvert(bytes, encoding, out utf8, out fault);

        utf8 = default;
        fault = $"The text is not UTF-8, and the charset '{charset}' is unknown. Use UTF-8.";
        return false;
    }

    private static Encoding? FindWide(ReadOnlySpan<byte> bytes) => bytes switch
    {
        [0, 0, 0, not 0, ..] => Utf32BigEndian,
        [not 0, 0, 0, 0, ..] => Encoding.UTF32,
        [0, not 0, ..] => Encoding.BigEndianUnicode,
        [not 0, 0, ..] => Encoding.Unicode,
        _ => null,
    };

    /// <summary>
    /// Some clients declare ISO-8859-1 whatever they send, and text in such a charset is hardly ever valid UTF-8 by chance. Text in a
    /// charset of East Asia can be.
    /// </summary>
    private static Encoding? Choose(ReadOnlySpan<byte> bytes, string? charset)
    {
        if (string.IsNullOrEmpty(charset) || charset.Equals("utf-8", StringComparison.OrdinalIgnoreCase)) return Encoding.UTF8;

        var codePage = CodePagesEncodingProvider.Instance.GetEncoding(charset);
        if (codePage is { IsSingleByte: false }) return codePage;
        if (Utf8.IsValid(bytes)) return Encoding.UTF8;
        return codePage ?? FindBuiltIn(charset);
    }

    private static Encoding? FindBuiltIn(string charset)
    {
        try
        {
            return Encoding.GetEncoding(charset);
        }
        catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private static bool TryConvert(
        ReadOnlyMemory<byte> bytes, Encoding encoding, out ReadOnlyMemory<byte> utf8, [NotNullWhen(false)] out string? fault)
    {
        utf8 = bytes;
        fault = null;
        if (encoding is UTF8Encoding && Utf8.IsValid(bytes.Span)) return true;

        var strict = (Encoding)encoding.Clone();
        strict.DecoderFallback = DecoderFallback.ExceptionFallback;
        try
        {
            utf8 = Encoding.UTF8.GetBytes(strict.GetString(bytes.Span));
            return true;
        }
        catch (DecoderFallbackException exception)
        {
            var before = encoding.GetString(bytes.Span[..Math.Clamp(exception.Index, 0, bytes.Length)]);
            var line = TextPosition.After(before).Line;
            utf8 = default;
            fault = $"Line {line} has bytes that are not {encoding.WebName.ToUpperInvariant()}. Save or send the text as UTF-8.";
            return false;
        }
    }
}
