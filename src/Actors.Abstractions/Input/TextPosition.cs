using System.Text;

namespace Actors.Input;

/// <summary>A place in a text as editors show it: lines and characters count from 1.</summary>
internal readonly record struct TextPosition(int Line, int Column)
{
    /// <summary>Returns the place that follows the beginning of a text.</summary>
    internal static TextPosition After(ReadOnlySpan<byte> utf8) => After(Encoding.UTF8.GetString(utf8));

    /// <inheritdoc cref="After(ReadOnlySpan{byte})"/>
    internal static TextPosition After(string text)
    {
        var breaks = text.AsSpan().Count('\n') + text.AsSpan().Count('\r') - text.AsSpan().Count("\r\n");
        return new TextPosition(breaks + 1, text.Length - text.AsSpan().LastIndexOfAny('\n', '\r'));
    }
}
