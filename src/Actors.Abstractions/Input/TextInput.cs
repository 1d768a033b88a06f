using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Actors.Input;

/// <summary>Decodes text as UTF-8, or as its byte order mark says.</summary>
internal static class TextInput
{
    internal const string NotUtf8 = "The text is not UTF-8. Save or send it as UTF-8.";

    // Without its mark, the reader would replace this encoding by one that accepts invalid bytes.
    internal static UTF8Encoding StrictUtf8 { get; } = new(encoderShouldEmitUTF8Identifier: true, throwOnInvalidBytes: true);

    internal static bool TryDecode(byte[] bytes, [NotNullWhen(true)] out string? text)
    {
        try
        {
            text = Decode(bytes, StrictUtf8);
            return true;
        }
        catch (DecoderFallbackException)
        {
            text = null;
            return false;
        }
    }

    /// <exception cref="DecoderFallbackException">The encoding is strict, and the bytes are not valid in it.</exception>
    internal static string Decode(byte[] bytes, Encoding encoding)
    {
        using var reader = new StreamReader(new MemoryStream(bytes), encoding, detectEncodingFromByteOrderMarks: true);
        return reader.ReadToEnd();
    }
}
