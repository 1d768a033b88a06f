using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Actors.Cli.Output;

/// <summary>Values as people read them.</summary>
internal static class Cell
{
    /// <summary>Requests and answers wrap users' values, which can have the full depth themselves.</summary>
    internal const int DepthMax = 2 * ActorsJson.DepthMax;

    /// <summary>Readable JSON. What a terminal could take for a command stays escaped.</summary>
    internal static readonly JsonSerializerOptions Line =
        new() { Encoder = new ReadableEncoder(), MaxDepth = DepthMax };

    internal static readonly JsonSerializerOptions Block = new(Line) { WriteIndented = true };

    private const int LengthMax = 60;

    /// <summary>One or more values on one line.</summary>
    internal static string Of(IEnumerable<JsonNode> values, Times times)
    {
        var text = string.Join(", ", values.Select(value => Of(value, times)));
        return text.Length == 0 ? "-" : text;
    }

    /// <summary>The name of a member in words: <c>lastToken</c> is "last token".</summary>
    internal static string Words(string member)
        => string.Concat(member.Select(letter => char.IsAsciiLetterUpper(letter) ? $" {char.ToLowerInvariant(letter)}" : $"{letter}"));

    /// <summary>Text without the characters that change what a terminal shows.</summary>
    internal static string Clean(string text)
    {
        if (!text.Any(Shell.IsUnsafe)) return text;
        var clean = new StringBuilder();
        foreach (var character in text)
        {
            if (Shell.IsUnsafe(character)) clean.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
            else clean.Append(character);
        }

        return clean.ToString();
    }

    private static string Of(JsonNode value, Times times)
    {
        if (value is JsonArray values) return Of(values.OfType<JsonNode>(), times);
        if (value is JsonObject) return Shorten(Clean(value.ToJsonString(Line)));
        return value.GetValueKind() == JsonValueKind.String && ReadTime(value.ToString()) is { } time ? Of(time, times) : Clean(value.ToString());
    }

    private static string Shorten(string text) => text.Length <= LengthMax ? text : $"{text[..LengthMax]}…";

    private static DateTimeOffset? ReadTime(string text)
        => text.Length > 18 && text[10] == 'T' && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : null;

    private static string Of(DateTimeOffset time, Times times)
    {
        if (time.Year == DateTimeOffset.MaxValue.Year) return "never";
        var past = TimeProvider.System.GetUtcNow() - time;
        var distance = past.Duration() switch
        {
            { TotalMinutes: < 2 } some => $"{some.TotalSeconds:0}s",
            { TotalHours: < 2 } some => $"{some.TotalMinutes:0}m",
            { TotalDays: < 2 } some => $"{some.TotalHours:0}h",
            var some => $"{some.TotalDays:0}d",
        };
        var relative = past < TimeSpan.Zero ? $"in {distance}" : $"{distance} ago";
        var exact = string.Create(CultureInfo.InvariantCulture, $"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss}Z");
        return times switch { Times.Relative => relative, Times.Exact => exact, _ => $"{exact} ({relative})" };
    }
}

/// <summary>How to show a time.</summary>
internal enum Times
{
    Unknown = 0,
    Relative = 1,

    /// <summary>For lines that stay on the screen while time passes.</summary>
    Exact = 2,

    Both = 3,
}
