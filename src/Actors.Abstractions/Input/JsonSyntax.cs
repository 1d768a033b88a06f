using System.Text;
using System.Text.Json;

namespace Actors.Input;

/// <summary>Explains syntax errors. The parser's own messages count lines from 0, and quote values, which can be secrets.</summary>
internal static class JsonSyntax
{
    internal static string Explain(ReadOnlySpan<byte> json, JsonException exception)
    {
        if (json.Trim(" \t\r\n"u8).IsEmpty) return "The text is empty. Use a JSON value, such as {}.";
        if (exception.LineNumber is not { } line) return "An object has a member twice. Use no repeated members.";

        var start = 0;
        for (var passed = 0; passed < line; passed++) start += json[start..].IndexOf((byte)'\n') + 1;
        var offset = Math.Min(json.Length, start + (int)exception.BytePositionInLine.GetValueOrDefault());
        var column = Encoding.UTF8.GetCharCount(json[start..offset]) + 1;
        return $"Line {line + 1}, column {column}: {FindCause(json, offset)}";
    }

    private static string FindCause(ReadOnlySpan<byte> json, int offset)
    {
        if (offset == json.Length) return "The text ends too early. Close all strings, comments, arrays and objects.";

        Rune.DecodeFromUtf8(json[offset..], out var found, out _);
        var hasLostQuotes = json.Contains((byte)':') && !json.Contains((byte)'"');
        return found.Value switch
        {
            0 => TextInput.NotUtf8,
            '/' or '#' => "JSON has no comments. Remove it.",
            '`' => "The text has a Markdown code fence. Remove it.",
            '}' or ']' => "The bracket is unexpected. Remove a comma before it, or add the missing value.",
            '{' or '[' => $"The bracket is unexpected. Check the commas, and use at most {ActorsJson.DepthMax} levels.",
            _ when hasLostQuotes => "Names and strings need double quotes. "
                + "If a shell has removed them, as Windows PowerShell does, put the JSON into a file.",
            '\'' or '‘' or '’' or '“' or '”' or '„' => "Names and strings need straight double quotes (\").",
            _ => "The character is unexpected. A value is a number, a string in double quotes, true, false or null, and never NaN or "
                + "Infinity. Check the commas, colons and escapes too.",
        };
    }
}
