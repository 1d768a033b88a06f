using System.Text;

namespace Actors.Storage;

/// <summary>Checks text that every database can store unchanged: well-formed UTF-16 without NUL.</summary>
internal static class StoredText
{
    internal static bool CanBeKept(ReadOnlySpan<char> text)
    {
        if (text.Contains('\0')) return false;
        for (var from = text.IndexOfAnyInRange('\uD800', '\uDFFF'); from >= 0 && from < text.Length; from++)
        {
            if (!char.IsSurrogate(text[from])) continue;
            if (from + 1 == text.Length || !char.IsSurrogatePair(text[from], text[from + 1])) return false;
            from++;
        }

        return true;
    }
}

/// <summary>Converts a prefix into a range that an index in byte order can use.</summary>
internal static class TextPrefix
{
    /// <summary>
    /// Returns the smallest text, in the byte order of UTF-8, that is greater than every text with this prefix; null if there is none.
    /// It is only used for comparisons, and may not be a valid key.
    /// </summary>
    public static string? EndOf(string prefix)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var runes = prefix.EnumerateRunes().ToList();
        for (var last = runes.Count - 1; last >= 0; last--)
        {
            if (runes[last].Value == 0x10FFFF) continue;
            // The code points after U+D7FF are surrogates, which are not characters.
            var next = runes[last].Value == 0xD7FF ? 0xE000 : runes[last].Value + 1;
            return string.Concat(runes.Take(last).Select(rune => rune.ToString())) + new Rune(next);
        }

        return null;
    }
}
