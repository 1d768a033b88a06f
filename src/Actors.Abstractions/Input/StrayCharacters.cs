namespace Actors.Input;

/// <summary>Finds what a file or a shell has left around a value.</summary>
internal static class StrayCharacters
{
    /// <summary>Returns sentences that name the characters and the remedy; null if there are none. They never quote the value.</summary>
    internal static string? Explain(string value)
    {
        if (value.AsSpan().ContainsAny('\r', '\n')) return "It has a line end. Remove it, or save its file with the line ends of Unix (LF).";
        if (value.Length != value.AsSpan().Trim().Length) return "It begins or ends with white space. Remove that.";
        if (value is ['"', .., '"'] or ['\'', .., '\'']) return "Its quotation marks have become part of the value. Remove them.";
        if (value is [var first, ..] && (EchoedText.IsInvisible(first) || EchoedText.IsInvisible(value[^1])))
        {
            return "It begins or ends with an invisible character. Type it again.";
        }

        return null;
    }
}
