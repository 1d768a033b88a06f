using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;

namespace Actors.Cli.Output;

/// <summary>Escapes as the framework's relaxed encoder does, but leaves visible characters above U+FFFF, such as emoji.</summary>
internal sealed unsafe class ReadableEncoder : JavaScriptEncoder
{
    public override int MaxOutputCharactersPerInputCharacter => UnsafeRelaxedJsonEscaping.MaxOutputCharactersPerInputCharacter;

    public override int FindFirstCharacterToEncode(char* text, int textLength)
        => UnsafeRelaxedJsonEscaping.FindFirstCharacterToEncode(text, textLength);

    public override bool TryEncodeUnicodeScalar(int unicodeScalar, char* buffer, int bufferLength, out int numberOfCharactersWritten)
    {
        if (WillEncode(unicodeScalar))
        {
            return UnsafeRelaxedJsonEscaping.TryEncodeUnicodeScalar(unicodeScalar, buffer, bufferLength, out numberOfCharactersWritten);
        }

        return new Rune(unicodeScalar).TryEncodeToUtf16(new Span<char>(buffer, bufferLength), out numberOfCharactersWritten);
    }

    public override bool WillEncode(int unicodeScalar)
    {
        if (unicodeScalar <= char.MaxValue) return UnsafeRelaxedJsonEscaping.WillEncode(unicodeScalar);
        return CharUnicodeInfo.GetUnicodeCategory(unicodeScalar)
            is UnicodeCategory.Format or UnicodeCategory.NonSpacingMark or UnicodeCategory.PrivateUse or UnicodeCategory.OtherNotAssigned;
    }
}
