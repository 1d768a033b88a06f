using System.Globalization;

namespace Actors.Schedules;

/// <summary>Says in plain words what a cron expression means. It describes what Cronos has read, which is what runs.</summary>
internal static class CronWords
{
    private const int ListedMax = 6;
    private static readonly string[] Ordinals = ["first", "second", "third", "fourth", "fifth"];

    /// <summary>Returns a phrase such as "at 02:00 on Monday to Friday".</summary>
    internal static string Describe(CronPattern pattern)
    {
        // Cronos writes each field as '*' or as a list of numbers, and leaves out a second of 0.
        var written = pattern.Expression.ToString().Split(' ');
        string[] fields = written.Length == 5 ? ["0", .. written] : written;
        var seconds = CronField.Second.ValuesOf(fields[0]);
        var minutes = CronField.Minute.ValuesOf(fields[1]);
        var hours = CronField.Hour.ValuesOf(fields[2]);

        var isFewTimes = seconds.Count * minutes.Count * hours.Count <= ListedMax;
        var words = isFewTimes ? ListTimes(seconds, minutes, hours) : DescribeTimes(seconds, minutes, hours);
        if (DescribeDays(fields[3], fields[5], pattern.MatchesEitherDay) is { } days) words += $" {days}";
        else if (isFewTimes) words += " every day";

        if (fields[4] != "*") words += $", in {List(CronField.Month.ValuesOf(fields[4]), CronField.Month.NameOf)}";
        return pattern.Years is { } years ? $"{words}, in {ListNumbers(years)}" : words;
    }

    /// <summary>If another scheduler reads an expression without a dialect differently, returns both readings and what to do.</summary>
    internal static string? FindAmbiguity(string cron)
    {
        var ours = Describe(new CronPattern(cron, dialect: null));
        foreach (var rival in CronSpelling.RivalsOf(cron))
        {
            var translation = CronSpelling.TranslateIfValid(cron, rival);
            if (translation is null && rival == CronDialect.Aws)
            {
                return $"'{cron}' runs {ours}. Its '?' stands where AWS has it, but AWS would refuse it. "
                    + "Set the dialect to 'aws' to see why, or to 'actors' to keep it as it is.";
            }

            if (translation is null) continue;
            var theirs = Describe(new CronPattern(translation.Cron, rival));
            if (theirs == ours) continue;
            return $"'{cron}' runs {ours}. {NameOf(rival)} would run it {theirs}. "
                + $"Set the dialect to '{WireNames.Of(rival)}' for that, or to 'actors' to keep it as it is.";
        }

        return null;
    }

    internal static string NameOf(CronDialect dialect) => dialect switch
    {
        CronDialect.Aws => "AWS",
        CronDialect.Crontab => "A crontab",
        _ => dialect.ToString(),
    };

    private static string ListTimes(List<int> seconds, List<int> minutes, List<int> hours)
    {
        var format = seconds is [0] ? "HH:mm" : "HH:mm:ss";
        var times = from hour in hours
                    from minute in minutes
                    from second in seconds
                    select new TimeOnly(hour, minute, second).ToString(format, CultureInfo.InvariantCulture);
        return $"at {Join([.. times], "and")}";
    }

    /// <summary>Goes from the smallest unit that matters to the hour, as in "at minute 30 of every hour".</summary>
    private static string DescribeTimes(List<int> seconds, List<int> minutes, List<int> hours)
    {
        var units = new List<Unit> { new("second", seconds, 60), new("minute", minutes, 60), new("hour", hours, 24) };
        if (seconds is [0]) units.RemoveAt(0);

        var words = units[0] switch
        {
            { IsAll: true } first => $"every {first.Name}",
            { Period: { } period } first => string.Create(CultureInfo.InvariantCulture, $"every {period} {first.Name}s"),
            var first => $"at {first.Listed}",
        };
        foreach (var (smaller, unit) in units.Zip(units.Skip(1)))
        {
            var isPeriodic = smaller.IsAll || (smaller == units[0] && smaller.Period is not null);
            if (!unit.IsAll) words += isPeriodic ? $" during {unit.Listed}" : $" of {unit.Listed}";
            else if (!isPeriodic) words += $" of every {unit.Name}";
        }

        return words;
    }

    private static string? DescribeDays(string day, string weekday, bool isEither)
    {
        if (isEither && (day == "*" || weekday == "*")) return null;
        if (day == "*") return weekday == "*" ? null : $"on {DescribeWeekdays(weekday, "and")}";
        if (weekday == "*") return $"on {DescribeDay(day)} of the month";
        return isEither
            ? $"on {DescribeDay(day)} of the month and also on {DescribeWeekdays(weekday, "and")}"
            : $"on {DescribeDay(day)} of the month, if that is {DescribeWeekdays(weekday, "or")}";
    }

    private static string DescribeDay(string day) => day switch
    {
        [.. var near, 'W'] => $"the weekday nearest to {DescribeDay(near)}",
        "L" => "the last day",
        "L-1" => "the day before the last day",
        ['L', '-', .. var before] => $"the day {before} days before the last day",
        _ => new Unit("day", CronField.Day.ValuesOf(day), 31).Listed,
    };

    private static string DescribeWeekdays(string weekday, string conjunction) => weekday switch
    {
        [.. var last, 'L'] => $"the last {DescribeWeekdays(last, conjunction)} of the month",
        [.. var nth, '#', var number] => $"the {Ordinals[number - '1']} {DescribeWeekdays(nth, conjunction)} of the month",
        _ => List([.. CronField.Weekday.ValuesOf(weekday).Select(FromMonday).Order()], CronField.Weekday.NameOf, conjunction),
    };

    /// <summary>Puts Sunday last, so that a weekend stays together.</summary>
    private static int FromMonday(int weekday) => weekday == 0 ? 7 : weekday;

    private static string ListNumbers(IReadOnlyList<int> values)
    {
        var steps = values.Zip(values.Skip(1), (one, next) => next - one).Distinct().ToList();
        var isLongSeries = values.Count > ListedMax && steps is [> 1];
        return isLongSeries ? $"{Write(values[0])}, {Write(values[1])}, {Write(values[2])} ... {Write(values[^1])}" : List(values, Write);

        static string Write(int value) => value.ToString(CultureInfo.InvariantCulture);
    }

    /// <summary>Three or more values in a row become a range.</summary>
    private static string List(IReadOnlyList<int> values, Func<int, string> name, string conjunction = "and")
    {
        var rows = values.Index().GroupBy(value => value.Item - value.Index, value => value.Item).Select(row => row.ToList());
        return Join([.. rows.SelectMany(row => row.Count > 2 ? [$"{name(row[0])} to {name(row[^1])}"] : row.Select(name))], conjunction);
    }

    private static string Join(string[] items, string conjunction)
        => items.Length == 1 ? items[0] : $"{string.Join(", ", items[..^1])} {conjunction} {items[^1]}";

    /// <summary>The values of a unit of time, of which there are <paramref name="Count"/>.</summary>
    private sealed record Unit(string Name, List<int> Values, int Count)
    {
        internal bool IsAll => Values.Count == Count;

        /// <summary>The distance of the values, if they begin at 0 and it stays the same when the next larger unit begins.</summary>
        internal int? Period => Values is [0, var step, ..] && IsEvery(step) ? step : null;

        internal string Listed => $"{Name}{(Values.Count == 1 ? "" : "s")} {ListNumbers(Values)}";

        private bool IsEvery(int step) => Values.Count * step == Count && Values.TrueForAll(value => value % step == 0);
    }
}
