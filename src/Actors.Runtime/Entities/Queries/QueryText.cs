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

    private const string Syntax = "Write conditions such as: city in (Berlin, Oslo) and free > 0. Test for null with city = null or "
        + "city != null. The operators are =, !=, <, <=, >, >=, in and not in. "
        + "Put text with spaces or quotes into a JSON string.";

    private const string Quoted = """(?<json>"(?>[^"\\]+|\\.)*")|'(?<single>(?>[^']+|'')*)'""";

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
            conditions.Add(ReadComparison(where, ref at) ?? ReadList(where, ref at));
            if (conditions.Count > ConditionsMax) throw QueryRefusedException.Invalid($"Use at most {ConditionsMax} conditions.");
            if (at == where.Length) return conditions;
            Expect(Conjunction(), where, ref at);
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

    private static Condition? ReadComparison(string where, ref int at)
    {
        if (Accept(Comparison(), where, ref at) is not { } match) return null;
        var comparison = match.Groups["operator"].Value switch
        {
            "==" => "=",
            "<>" => "!=",
            var other => other,
        };
        if (comparison == "!=" && match.Groups["word"].Value.StartsWith('('))
        {
            throw QueryRefusedException.Invalid("'!=' takes one value. For a list, use 'not in'. Put text that begins with '(' in quotes.");
        }

        return new Condition(match.Groups["member"].Value, comparison, [ValueOf(match)]);
    }

    private static Condition ReadList(string where, ref int at)
    {
        var start = Expect(ListStart(), where, ref at);
        var member = start.Groups["member"].Value;
        var values = new List<string?>();
        while (Accept(ListEnd(), where, ref at) is null)
        {
            if (values.Count > 0) Expect(Comma(), where, ref at);
            values.Add(ValueOf(Expect(ListValue(), where, ref at)));
            if (values.Count > QueryLimits.ValuesMax) throw QueryRefusedException.Invalid(QueryLimits.TooManyValues(Shorten(member)));
        }

        return new Condition(member, start.Groups["not"].Success ? "!=" : "=", values);
    }

    private static Match? Accept(Regex part, string where, ref int at)
    {
        var match = part.Match(where, at);
        at += match.Length;
        return match.Success ? match : null;
    }

    private static Match Expect(Regex part, string where, ref int at) => Accept(part, where, ref at) ?? throw Unexpected(where, at);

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

    [GeneratedRegex($"""
        \G\s*(?<member>[^\s=<>!'"]+)\s*(?<operator>(?>==|!=|<>|<=|>=|=|<|>))\s*
        ({Quoted}|(?<word>((?!&&)[^\s=<>'"])+))\s*
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Comparison();

    [GeneratedRegex("""\G\s*(?<member>[^\s=<>!'"]+)\s+(?<not>not\s+)?in\s*\(\s*""",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex ListStart();

    // Only here do commas and parentheses end a word. In a comparison, they are part of it.
    [GeneratedRegex($"""\G({Quoted}|(?<word>[^\s=<>'",()]+))\s*""", RegexOptions.ExplicitCapture)]
    private static partial Regex ListValue();

    [GeneratedRegex(@"\G,\s*")]
    private static partial Regex Comma();

    [GeneratedRegex(@"\G\)\s*")]
    private static partial Regex ListEnd();

    [GeneratedRegex(@"\G(and(\s|$)|&&)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Conjunction();

    [GeneratedRegex(@"^((?<descending>-)(?<member>[^\s,]+)|(?<member>[^\s,]+)(\s+(asc|(?<descending>desc)))?)$",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Order();
}

/// <summary>A comparison of a member with a value, which is null for the word null. With = and !=, it is a list of any length.</summary>
internal sealed record Condition(string Member, string Operator, IReadOnlyList<string?> Values);

internal sealed record SortOrder(string Member, bool IsDescending);

/// <summary>Ends the planning of a query. The grain replies with the refusal.</summary>
internal sealed class QueryRefusedException(Refusal refusal) : Exception(refusal.Detail)
{
    internal Refusal Refusal { get; } = refusal;

    internal static QueryRefusedException Invalid(string detail) => new(new Refusal(ActorsErrorCode.InvalidQuery, detail));
}
