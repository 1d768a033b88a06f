using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.RegularExpressions;

namespace Actors.Input;

/// <summary>Reads points in time: ISO 8601 as people type it, and other spellings that have one meaning only.</summary>
internal static partial class TimeInput
{
    private const int LengthMax = 100;
    private const string Advice = "Use ISO 8601, such as 2026-01-31, 2026-01-31 12:00 or 2026-01-31T12:00:00+02:00.";

    // The '+' of an offset becomes a space in a query, unless it is escaped.
    private const string Zone = @"(\s*(Z|UTC|GMT))?(\s*(?<sign>[-+ ])(?<zoneHour>[0-9]{1,2})(:?(?<zoneMinute>[0-9]{2}))?)?";
    private const string Fraction = "([.,](?<fraction>[0-9]+))?";
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture;

    /// <summary>Reads a time. Without an offset it is in UTC, and a date alone is the beginning of that day.</summary>
    /// <param name="text">What was typed.</param>
    /// <param name="time">The time, in UTC.</param>
    /// <param name="fault">Why the text is refused, and what to use.</param>
    internal static bool TryRead(string text, out DateTimeOffset time, [NotNullWhen(false)] out string? fault)
    {
        time = default;
        fault = null;
        if (text.Length > LengthMax)
        {
            fault = $"A text of {text.Length} characters is not a time. {Advice}";
            return false;
        }

        var trimmed = text.Trim();
        var iso = Extended().Match(trimmed) is { Success: true } extended ? extended : Basic().Match(trimmed);
        if (iso.Success && TryParse(Normalize(iso.Groups), out time)) return true;

        var isAmbiguous = IsAmbiguous(trimmed);
        if (!isAmbiguous && trimmed.Contains(':', StringComparison.Ordinal) && TryParse(trimmed, out time)) return true;

        fault = isAmbiguous
            ? $"'{text}' is ambiguous: the order of day, month and year differs between countries. {Advice}"
            : $"'{text}' is not a time. {Advice}";
        return false;
    }

    /// <summary>Whether a text that <see cref="TryRead"/> accepts says in which zone it is.</summary>
    internal static bool HasOffset(string text) => ClockWithOffset().IsMatch(text.Trim());

    private static bool TryParse(string text, out DateTimeOffset time) => DateTimeOffset.TryParse(
        text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal | DateTimeStyles.AdjustToUniversal, out time);

    private static string Normalize(GroupCollection parts)
    {
        var sign = parts["sign"].Value == "-" ? '-' : '+';
        return $"{Part("year")}-{Part("month")}-{Part("day")}T{Part("hour")}:{Part("minute")}:{Part("second")}.{parts["fraction"].Value}0"
            + $"{sign}{Part("zoneHour")}:{Part("zoneMinute")}";

        string Part(string name) => parts[name].Value.PadLeft(2, '0');
    }

    /// <summary>Whether the date has only numbers, does not begin with a whole year, and need not begin with the month.</summary>
    private static bool IsAmbiguous(string text)
    {
        if (MonthName().IsMatch(text)) return false;
        if (ShortNumbers().Match(Clock().Replace(text, " ")) is not { Success: true } date) return false;

        var first = int.Parse(date.Groups["first"].Value, CultureInfo.InvariantCulture);
        var second = int.Parse(date.Groups["second"].Value, CultureInfo.InvariantCulture);
        var beginsWithMonth = first <= 12 && (second > 12 || second == first);
        return !beginsWithMonth;
    }

    [GeneratedRegex(
        "^(?<year>[0-9]{4})-(?<month>[0-9]{1,2})-(?<day>[0-9]{1,2})"
        + @"((T|\s+)(?<hour>[0-9]{1,2})(:(?<minute>[0-9]{2})(:(?<second>[0-9]{2})" + Fraction + ")?)?" + Zone + ")?$",
        Options)]
    private static partial Regex Extended();

    [GeneratedRegex(
        "^(?<year>[0-9]{4})(?<month>[0-9]{2})(?<day>[0-9]{2})"
        + "(T(?<hour>[0-9]{2})((?<minute>[0-9]{2})((?<second>[0-9]{2})" + Fraction + ")?)?" + Zone + ")?$",
        Options)]
    private static partial Regex Basic();

    [GeneratedRegex(@"[0-9]+(\s*:\s*[0-9]+)+([.,][0-9]+)?(\s*[AP]M)?(\s*[-+][0-9:]+)?", Options)]
    private static partial Regex Clock();

    [GeneratedRegex("^[^0-9]*(?<first>[0-9]{1,2})[^0-9A-Z]+(?<second>[0-9]{1,2})(?![0-9])", Options)]
    private static partial Regex ShortNumbers();

    [GeneratedRegex(@"[T\s][0-9][0-9:.,]*(\s*[AP]M)?\s*(Z|UTC|GMT|(UTC|GMT)?\s*[-+][0-9:]+)$", Options)]
    private static partial Regex ClockWithOffset();

    [GeneratedRegex("jan|feb|mar|apr|may|jun|jul|aug|sep|oct|nov|dec", Options)]
    private static partial Regex MonthName();
}
