using System.Text;

namespace Actors;

/// <summary>Writes commands that people paste into a shell. Others may have chosen the names in them.</summary>
internal static class Shell
{
    /// <summary>Returns a command with its arguments. After '--', an argument that begins with '-' is no option.</summary>
    internal static string Command(string command, params string[] arguments)
    {
        var separator = arguments.Any(argument => argument.StartsWith('-')) ? " -- " : " ";
        return command + separator + string.Join(' ', arguments.Select(Word));
    }

    /// <summary>Returns a text as one word, in quotes if it needs them.</summary>
    internal static string Word(string text)
    {
        var isPlain = text.Length > 0 && text.All(character => char.IsAsciiLetterOrDigit(character) || "-_./:".Contains(character));
        return isPlain ? text : Quote(text);
    }

    /// <summary>Whether a terminal could act on a character: a control, or a mark that changes the direction of what follows.</summary>
    internal static bool IsUnsafe(char character)
        => char.IsControl(character) || character is (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069') or '\u2028' or '\u2029';

    /// <summary>Returns a text in quotes. Control characters are written as bytes, which bash and zsh restore.</summary>
    internal static string Quote(string text)
    {
        if (!text.Any(IsUnsafe)) return $"'{text.Replace("'", @"'\''", StringComparison.Ordinal)}'";

        var bytes = Encoding.UTF8.GetBytes(text).Select(one => char.IsAsciiLetterOrDigit((char)one) ? $"{(char)one}" : $"\\x{one:x2}");
        return $"$'{string.Concat(bytes)}'";
    }
}
