using System.Globalization;
using System.Text.RegularExpressions;

namespace Actors.Input;

/// <summary>Reads durations as people write them: <c>5s</c>, <c>1m30s</c>, <c>7 days</c>, <c>00:00:05</c> and <c>PT5S</c>.</summary>
internal static partial class DurationText
{
    internal const string Allowed = "Use a duration such as 500ms, 30s, 1m30s, 24h or 7d.";

    private const int LengthMax = 100;
    private const string Number = @"(?:[0-9]+\.?[0-9]*|\.[0-9]+)";
    private const string NoFixedLength = "Months and years have no fixed length.";
    private const RegexOptions AnyCase = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Reads a duration, which is never negative.</summary>
    /// <param name="text">The text.</param>
    /// <param name="defaultUnit">The unit of a number without one. Default: only 0 needs no unit.</param>
    /// <exception cref="FormatException">It is invalid or ambiguous. The message has the cause and what is allowed.</exception>
    internal static TimeSpan Parse(string text, TimeSpan? defaultUnit = null)
    {
        text = text.Trim().TrimStart('\uFEFF');
        if (text.Length > LengthMax) throw Fault($"It has more than {LengthMax} characters.");
        if (text.StartsWith('-')) throw Fault("A duration cannot be negative.");
        if (DigitsWithComma().IsMatch(text)) throw Fault("A comma can separate decimals or thousands. Write decimals with '.'.");
        if (text.Contains(':', StringComparison.Ordinal)) return ParseClock(text);
        if (BareNumber().IsMatch(text)) return ParseNumber(text, defaultUnit);
        return text is ['P' or 'p', ..] ? ParseIso(text) : ParseParts(text);
    }

    /// <summary>Writes a duration that is not negative in words that <see cref="Parse"/> reads, such as "1 hour 30 minutes".</summary>
    internal static string Format(TimeSpan duration)
    {
        var seconds = (decimal)(duration.Ticks % TimeSpan.TicksPerMinute) / TimeSpan.TicksPerSecond;
        (decimal Count, string Unit)[] parts =
            [(duration.Days, "day"), (duration.Hours, "hour"), (duration.Minutes, "minute"), (seconds, "second")];
        var words = parts.Where(part => part.Count != 0)
            .Select(part => FormattableString.Invariant($"{part.Count} {part.Unit}{(part.Count == 1 ? "" : "s")}"));
        return string.Join(' ', words.DefaultIfEmpty("0 seconds"));
    }

    private static TimeSpan ParseNumber(string text, TimeSpan? unit)
    {
        var isZero = text.All(character => character is '0' or '.');
        if (unit is null && !isZero) throw Fault("A number needs a unit.");
        return Sum([(text, unit?.Ticks ?? 1)]);
    }

    private static TimeSpan ParseClock(string text)
    {
        if (text.AsSpan().Count(':') == 1) throw Fault("With one ':', it can mean hours and minutes, or minutes and seconds.");
        if (Clock().Match(text) is not { Success: true } clock) throw Fault();

        // .NET reads 24:00:00 as 24 days.
        var hours = int.Parse(clock.Groups["hours"].Value, CultureInfo.InvariantCulture);
        if (hours > 23) throw Fault("In hh:mm:ss, a first number above 23 can mean hours or days.");
        if (TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var duration)) return duration;
        throw Fault("One of its numbers is too large.");
    }

    private static TimeSpan ParseIso(string text)
    {
        if (IsoMonths().IsMatch(text)) throw Fault($"{NoFixedLength} Minutes follow a 'T', as in PT5M.");
        if (Iso().Match(text) is not { Success: true } iso) throw Fault();
        return Sum(PartsOf(iso));
    }

    private static TimeSpan ParseParts(string text)
    {
        if (Parts().Match(text) is not { Success: true } match) throw Fault();
        if (match.Groups["unit"].Captures is [{ Value: "M" }]) throw Fault("'M' can mean minutes or months.");
        var parts = PartsOf(match);
        var isDescending = parts.Zip(parts.Skip(1)).All(pair => pair.First.Unit > pair.Second.Unit);
        if (!isDescending) throw Fault("Write each unit once, the largest first.");
        return Sum(parts);
    }

    private static List<(string Count, long Unit)> PartsOf(Match match)
        => [.. match.Groups["count"].Captures.Zip(match.Groups["unit"].Captures, (count, unit) => (count.Value, TicksOf(unit.Value)))];

    private static long TicksOf(string unit) => unit.ToLowerInvariant() switch
    {
        "ms" or "msec" or "millisecond" or "milliseconds" => TimeSpan.TicksPerMillisecond,
        "s" or "sec" or "secs" or "second" or "seconds" => TimeSpan.TicksPerSecond,
        "m" or "min" or "mins" or "minute" or "minutes" => TimeSpan.TicksPerMinute,
        "h" or "hr" or "hrs" or "hour" or "hours" => TimeSpan.TicksPerHour,
        "d" or "day" or "days" => TimeSpan.TicksPerDay,
        "w" or "week" or "weeks" => 7 * TimeSpan.TicksPerDay,
        "mo" or "month" or "months" or "y" or "yr" or "year" or "years" => throw Fault(NoFixedLength),
        _ => throw Fault("The unit is unknown."),
    };

    private static TimeSpan Sum(List<(string Count, long Unit)> parts)
    {
        try
        {
            var ticks = parts.Sum(part => decimal.Parse(part.Count, CultureInfo.InvariantCulture) * part.Unit);
            return new TimeSpan((long)decimal.Round(ticks));
        }
        catch (OverflowException)
        {
            throw Fault("It is too long.");
        }
    }

    private static FormatException Fault(string? cause = null) => new(cause is null ? Allowed : $"{cause} {Allowed}");

    [GeneratedRegex("[0-9],[0-9]")]
    private static partial Regex DigitsWithComma();

    [GeneratedRegex($@"^{Number}\z")]
    private static partial Regex BareNumber();

    [GeneratedRegex(@"^(?:[0-9]+\.)?(?<hours>[0-9]{1,8}):[0-9]{1,2}:[0-9]{1,2}(?:\.[0-9]{1,7})?\z")]
    private static partial Regex Clock();

    // Atomic, so that a long row of digits is not split in every possible way.
    [GeneratedRegex($@"^(?>(?<count>{Number})\s*(?<unit>[A-Za-z]+),?\s*)+\z")]
    private static partial Regex Parts();

    [GeneratedRegex(@"^P[0-9.]+[YM]", AnyCase)]
    private static partial Regex IsoMonths();

    [GeneratedRegex(
        $@"^P(?!\z)(?>(?<count>{Number})(?<unit>W))?(?>(?<count>{Number})(?<unit>D))?"
        + $@"(?:T(?!\z)(?>(?<count>{Number})(?<unit>H))?(?>(?<count>{Number})(?<unit>M))?(?>(?<count>{Number})(?<unit>S))?)?\z",
        AnyCase)]
    private static partial Regex Iso();
}
