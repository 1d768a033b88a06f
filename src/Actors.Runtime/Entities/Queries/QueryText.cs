using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Actors.Entities.Queries;

/// <summary>Reads the conditions and the order of a query. Their text never reaches a database.</summary>
internal static partial class QueryText
{
    internal const int LengthMax = 65_536;

    private const int ConditionsMax = 16;
    private const int ShownMax = 50;

    private const string Syntax = "Write conditions such as: city = \"New York\" and free > 0. The operators are =, <, <=, > and >=. "
        + "Put text with spaces or quotes into a JSON string.";

    /// <exception cref="QueryRefusedException">The text is invalid.</exception>
    internal static List<Condition> ReadConditions(string? where)
    {
        var conditions = new List<Condition>();
        if (string.IsNullOrWhiteSpace(where)) return conditions;
        if (where.Length > LengthMax)
        {
            throw QueryRefusedException.Invalid($"The filter has {where.Length} characters. Use at most {LengthMax}.");
        }

        var at = 0;
        while (true)
        {
            var match = Comparison().Match(where, at);
            if (!match.Success) throw Unexpected(where, at);
            var comparison = match.Groups["operator"].Value.Replace("==", "=", StringComparison.Ordinal);
            conditions.Add(new Condition(match.Groups["member"].Value, comparison, ValueOf(match)));
            if (conditions.Count > ConditionsMax) throw QueryRefusedException.Invalid($"Use at most {ConditionsMax} conditions.");
            at += match.Length;
            if (at == where.Length) return conditions;

            var and = Conjunction().Match(where, at);
            if (!and.Success) throw Unexpected(where, at);
            at += and.Length;
        }
    }

    /// <summary>Returns null if there is no order.</summary>
    /// <exception cref="QueryRefusedException">The text is invalid.</exception>
    internal static SortOrder? ReadOrder(string? orderBy)
    {
        if (string.IsNullOrWhiteSpace(orderBy)) return null;
        var match = orderBy.Length > LengthMax ? Match.Empty : Order().Match(orderBy.Trim());
        return match.Success
            ? new SortOrder(match.Groups["member"].Value, match.Groups["descending"].Success)
            : throw QueryRefusedException.Invalid($"'{Shorten(orderBy)}' is not an order. Name one member, and add ' desc' to reverse it.");
    }

    /// <summary>Returns the beginning of a caller's text, for a message.</summary>
    internal static string Shorten(string text)
    {
        var shown = text.EnumerateRunes().Take(ShownMax).Select(rune => Rune.IsControl(rune) ? $"\\u{rune.Value:x4}" : $"{rune}");
        return string.Concat(shown) + (text.EnumerateRunes().Skip(ShownMax).Any() ? "..." : "");
    }

    private static string? ValueOf(Match match)
    {
        if (match.Groups["single"] is { Success: true } single) return single.Value.Replace("''", "'", StringComparison.Ordinal);
        if (match.Groups["word"] is { Success: true } word)
        {
            return word.Value.Equals("null", StringComparison.OrdinalIgnoreCase) ? null : word.Value;
        }

        try
        {
            return JsonSerializer.Deserialize<string>(match.Groups["json"].Value);
        }
        catch (Exception exception) when (exception is JsonException or ArgumentException)
        {
            throw QueryRefusedException.Invalid(
                $"{Shorten(match.Groups["json"].Value)} is not a JSON string. "
                + "Escape backslashes and control characters, and remove lone surrogates.");
        }
    }

    private static QueryRefusedException Unexpected(string where, int at) => QueryRefusedException.Invalid(at == where.Length
        ? $"The filter ends too early. {Syntax}"
        : $"The filter is not valid at character {at + 1}: '{Shorten(where[at..])}'. {Syntax}");

    [GeneratedRegex("""
        \G\s*(?<member>[^\s=<>!'"]+)\s*(?<operator>(?>==|<=|>=|=|<|>))\s*
        ((?<json>"(?>[^"\\]+|\\.)*")|'(?<single>(?>[^']+|'')*)'|(?<word>((?!&&)[^\s=<>'"])+))\s*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Comparison();

    [GeneratedRegex(@"\G(and(\s|$)|&&)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Conjunction();

    [GeneratedRegex(@"^((?<descending>-)(?<member>[^\s,]+)|(?<member>[^\s,]+)(\s+(asc|(?<descending>desc)))?)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Order();
}

/// <summary>A comparison of a member with a value, which is null for the word null.</summary>
internal sealed record Condition(string Member, string Operator, string? Value);

internal sealed record SortOrder(string Member, bool IsDescending);

/// <summary>Ends the planning of a query. The grain replies with the refusal.</summary>
internal sealed class QueryRefusedException(Refusal refusal) : Exception(refusal.Detail)
{
    internal Refusal Refusal { get; } = refusal;

    internal static QueryRefusedException Invalid(string detail) => new(new Refusal(ActorsErrorCode.InvalidQuery, detail));
}
