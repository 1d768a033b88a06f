using System.Globalization;
using System.Text.RegularExpressions;

namespace Actors.Schedules;

/// <summary>A field of cron expressions: a list of values, ranges and steps. Its methods throw <see cref="FormatException"/>.</summary>
/// <param name="Name">What its values are.</param>
/// <param name="First">The lowest number, which is also that of the first name.</param>
/// <param name="Last">The highest number.</param>
/// <param name="Names">The names of its values.</param>
internal sealed partial record CronField(string Name, int First, int Last, params IReadOnlyList<string> Names)
{
    internal static CronField Second { get; } = new("second", 0, 59);

    internal static CronField Minute { get; } = new("minute", 0, 59);

    internal static CronField Hour { get; } = new("hour", 0, 23);

    internal static CronField Day { get; } = new("day of the month", 1, 31) { AlsoAllowed = " 'L', 'L-2' and '15W' must stand alone." };

    internal static CronField Month { get; } = new("month", 1, 12, DateTimeFormatInfo.InvariantInfo.MonthNames[..12]);

    internal static CronField Weekday { get; } = new("weekday", 0, 7, Enum.GetNames<DayOfWeek>())
    {
        AlsoAllowed = " 'FRIL' and 'MON#1' must stand alone.",
    };

    internal static CronField Year { get; } = new("year", 1970, 2199);

    /// <summary>Where a step after '*' begins.</summary>
    internal int StarFirst { get; init; } = First;

    /// <summary>Where a step without a range ends.</summary>
    internal int StepLast { get; init; } = Last;

    private string AlsoAllowed { get; init; } = "";

    /// <summary>The number of different values. Sunday can have two numbers.</summary>
    private int Count => Names.Count > 0 ? Names.Count : Last - First + 1;

    /// <summary>Returns the field as Cronos reads it. What Cronos accepts is not changed.</summary>
    internal string Spell(string text)
    {
        var items = text.Split(',');
        return string.Join(',', items.Select(item => Spell(Read(item), isAlone: items.Length == 1)));
    }

    /// <summary>Returns the values, in order. A range that ends before it begins wraps around.</summary>
    internal List<int> ValuesOf(string text) => [.. text.Split(',').Select(Read).SelectMany(ValuesOf).Distinct().Order()];

    internal string NameOf(int value) => Names[(value - First) % Count];

    internal string ShortNameOf(int value) => NameOf(value)[..3].ToUpperInvariant();

    private static string Shorten(string word) => char.IsAsciiDigit(word[0]) && word.Length > 2
        ? word.TrimStart('0').PadLeft(1, '0')
        : word[..Math.Min(word.Length, 3)];

    [GeneratedRegex(@"^(?:[*?]|(?=/)|(?<from>[0-9]{1,4}|[A-Za-z]+)(?:-(?<to>[0-9]{1,4}|[A-Za-z]+))?)(?:/(?<step>[0-9]{1,4}))?\z")]
    private static partial Regex ItemPattern();

    private Item Read(string text)
    {
        if (text is ['H'] or ['H', '/' or '(', ..])
        {
            throw new FormatException($"'H', with which Jenkins picks a {Name}, is not supported. Choose a number from {First} to {Last}.");
        }

        var match = ItemPattern().Match(text);
        if (!match.Success) throw Invalid(text);

        var item = new Item(text, Part("from"), Part("to"), Part("step") is { } step ? ValueOfStep(text, step) : null);
        if (item.From is not null) ValueOf(item.From);
        if (item.To is not null) ValueOf(item.To);
        return item;

        string? Part(string name) => match.Groups[name].Success ? match.Groups[name].Value : null;
    }

    private string Spell(Item item, bool isAlone)
    {
        // Cronos refuses '*/60' in the minutes, which has only its first value.
        if (item.Step > Last) return item.From is null ? SpellBound(First) : Shorten(item.From);

        var step = item.Step is null ? "" : $"/{Shorten(item.Text.Split('/')[1])}";
        if (item.To is not null) return $"{Shorten(item.From!)}-{Shorten(item.To)}{step}";
        if (item.From is not null) return Shorten(item.From) + step;
        if (!isAlone) return $"{SpellBound(First)}-{SpellBound(First + Count - 1)}{step}";
        return (item.Text[0] == '?' ? "?" : "*") + step;
    }

    private string SpellBound(int value) => Names.Count > 0 ? ShortNameOf(value) : value.ToString(CultureInfo.InvariantCulture);

    private IEnumerable<int> ValuesOf(Item item)
    {
        var from = item.From is null ? StarFirst : ValueOf(item.From);
        var to = item switch
        {
            { To: { } end } => ValueOf(end),
            { From: not null, Step: null } => from,
            _ => Math.Max(from, StepLast),
        };
        if (to < from && this == Year) throw new FormatException($"The years '{item.Text}' end before they begin.");
        if (to < from) to += Count;
        for (var value = from; value <= to; value += item.Step ?? 1) yield return First + ((value - First) % Count);
    }

    private int ValueOf(string word)
    {
        if (int.TryParse(word, CultureInfo.InvariantCulture, out var number))
        {
            return number >= First && number <= Last ? number : throw Invalid(word);
        }

        var index = Names.ToList().FindIndex(name => word.Length >= 3 && name.StartsWith(word, StringComparison.OrdinalIgnoreCase));
        return index >= 0 ? First + index : throw Invalid(word);
    }

    private int ValueOfStep(string text, string digits)
    {
        var step = int.Parse(digits, CultureInfo.InvariantCulture);
        if (step >= 1 && step <= Count) return step;
        throw new FormatException(
            $"The step of '{text}' is {step}. Use 1 to {Count} for the {Name}: a step begins again after {Last}. "
            + "For longer times between runs, use an interval ('intervalSeconds').");
    }

    private FormatException Invalid(string text)
    {
        var names = Names.Count > 0 ? $" or names such as {ShortNameOf(First + 1)}" : "";
        return new FormatException($"'{text}' is no {Name}. Use {First} to {Last}{names}, with '*', '-', '/' and ','.{AlsoAllowed}");
    }

    /// <summary>An item of the list. Without <paramref name="From"/> it is a star.</summary>
    private sealed record Item(string Text, string? From, string? To, int? Step);
}
