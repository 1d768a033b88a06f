using System.Globalization;
using System.Text.RegularExpressions;
using Actors.Input;

namespace Actors.Schedules;

/// <summary>
/// Translates the cron expressions of other schedulers into what is stored, which <see cref="CronPattern"/> reads. A translation of a
/// translation changes nothing, so a schedule that was read can be sent again.
/// </summary>
internal static partial class CronSpelling
{
    private const int Day = 3;
    private const int Weekday = 5;
    private const string Fields = "'minute hour day month weekday', such as '0 2 * * MON-FRI'";

    private static readonly string[] Macros =
        ["@hourly", "@daily", "@midnight", "@weekly", "@monthly", "@yearly", "@annually", "@every_minute", "@every_second"];

    /// <summary>Translates an expression whose fields are separated by single spaces.</summary>
    /// <param name="cron">The expression.</param>
    /// <param name="dialect">The dialect that the user has named.</param>
    /// <exception cref="FormatException">It is not valid. The message says why, and what to use.</exception>
    internal static Translation Translate(string cron, CronDialect? dialect)
    {
        if (ZonePrefix().Match(cron) is { Success: true } prefix)
        {
            var rest = prefix.Groups["rest"].Value;
            var implied = rest.Split(' ').Length == 5 ? CronDialect.Kubernetes : (CronDialect?)null;
            return TranslateWithoutZone(rest, dialect ?? implied) with { Zone = prefix.Groups["zone"].Value.Trim('"', '\'') };
        }

        return TranslateWithoutZone(cron, dialect);
    }

    /// <summary>Returns the other dialects in which an expression that has none could have been written, the likeliest first.</summary>
    internal static CronDialect[] RivalsOf(string cron) => cron.Split(' ') switch
    {
        { Length: 5 } => [CronDialect.Crontab, CronDialect.Kubernetes],
        { Length: 6 } fields when IsShapedLikeAws(fields) => [CronDialect.Aws],
        { Length: 6 } fields when HasQuestionMark(fields) => [CronDialect.Quartz, CronDialect.Spring],
        { Length: 6 } => [CronDialect.Spring, CronDialect.Crontab],
        _ => [],
    };

    /// <summary>Explains a stored expression with a step of weeks, if it can be from Quartz; else null.</summary>
    internal static string? FindWeeks(string cron, CronDialect? dialect)
    {
        var fields = cron.Split(' ');
        if (fields.Length <= Weekday) return null;
        var mayBeQuartz = dialect == CronDialect.Quartz || (dialect is null && HasQuestionMark(fields));
        return mayBeQuartz ? ExplainWeeks(fields[Weekday]) : null;
    }

    /// <summary>Returns null if the expression is not valid in the dialect.</summary>
    internal static Translation? TranslateIfValid(string cron, CronDialect dialect)
    {
        try
        {
            return Translate(cron, dialect);
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static Translation TranslateWithoutZone(string cron, CronDialect? dialect)
    {
        if (AwsBrackets().Match(cron) is { Success: true } aws)
        {
            if (dialect is not (null or CronDialect.Aws)) throw new FormatException("'cron(...)' is from AWS. Remove the dialect.");
            return TranslateFields(aws.Groups["fields"].Value.Trim().Split(' '), CronDialect.Aws);
        }

        if (Macros.Contains(cron, StringComparer.OrdinalIgnoreCase)) return new Translation(cron, dialect);
        if (ExplainOtherForm(cron) is { } advice) throw new FormatException(advice);

        var fields = cron.Split(' ');
        return TranslateFields(fields, dialect ?? Recognize(cron, fields));
    }

    /// <summary>Returns the dialect of a form that only it has.</summary>
    private static CronDialect? Recognize(string cron, string[] fields)
    {
        if (fields.Length == 6 && IsShapedLikeAws(fields))
        {
            var isOnlyOurs = TranslateIfValid(cron, CronDialect.Aws) is null && TranslateIfValid(cron, CronDialect.Actors) is not null;
            return isOnlyOurs ? null : CronDialect.Aws;
        }

        if (fields.Length != 7) return null;
        if (HasQuestionMark(fields) || !fields[Weekday].Split('#')[0].Any(char.IsAsciiDigit)) return CronDialect.Quartz;
        throw new FormatException(
            "With seven fields and no '?', schedulers disagree about the numbers of weekdays. Write the weekday by name, such as MON.");
    }

    /// <summary>AWS has no second, so its '?' stands where six other fields have the hour or the month.</summary>
    private static bool IsShapedLikeAws(string[] fields) => !HasQuestionMark(fields) && (fields[2] == "?") != (fields[4] == "?");

    private static bool HasQuestionMark(string[] fields) => fields[Day] == "?" || fields[Weekday] == "?";

    private static Translation TranslateFields(string[] written, CronDialect? dialect)
    {
        string[] fields = written.Length switch
        {
            5 => ["0", .. written, "*"],
            6 when dialect == CronDialect.Aws => ["0", .. written],
            6 => [.. written, "*"],
            7 => written,
            _ => throw new FormatException($"Use five fields, {Fields}. A second can come before them."),
        };
        if (dialect == CronDialect.Quartz && ExplainWeeks(fields[Weekday]) is { } weeks) throw new FormatException(weeks);
        var spelled = Spell(fields, dialect, written.Length);
        var hasBothDays = fields[Day] is not ("*" or "?") && fields[Weekday] is not ("*" or "?");
        if (hasBothDays && dialect is CronDialect.Quartz or CronDialect.Aws)
        {
            throw new FormatException($"{CronWords.NameOf(dialect.Value)} allows only one of the two day fields. Make the other '?'.");
        }

        var hasSeconds = written.Length == 7 || (written.Length == 6 && dialect != CronDialect.Aws);
        var needsYear = fields[^1] is not ("*" or "?") || (hasSeconds && dialect == CronDialect.Aws);
        var cron = string.Join(' ', needsYear ? spelled : spelled[(hasSeconds ? 0 : 1)..^1]);

        // Cronos checks what is left: the numbers beside L, W and #.
        var pattern = new CronPattern(cron, dialect);

        // A list loses its leading star in our spelling, and in a crontab that star makes both day fields count.
        var hadStar = fields[Day][0] == '*' || fields[Weekday][0] == '*';
        var hasLostStar = hadStar && dialect == CronDialect.Crontab && pattern.MatchesEitherDay;
        return new Translation(cron, hasLostStar ? CronDialect.Actors : dialect);
    }

    private static string[] Spell(string[] fields, CronDialect? dialect, int written)
    {
        try
        {
            return
            [
                CronField.Second.Spell(fields[0]),
                CronField.Minute.Spell(fields[1]),
                CronField.Hour.Spell(fields[2]),
                SpecialDay().IsMatch(fields[Day]) ? fields[Day] : CronField.Day.Spell(fields[Day]),
                CronField.Month.Spell(fields[4]),
                SpellWeekday(fields[Weekday], dialect),
                fields[6] == "?" ? "*" : CronField.Year.Spell(fields[6]),
            ];
        }
        catch (FormatException exception)
        {
            throw new FormatException($"{exception.Message} {DescribeFields(dialect, written)}", exception);
        }
    }

    private static string DescribeFields(CronDialect? dialect, int count) => count switch
    {
        5 => $"The fields are {Fields}.",
        6 when dialect == CronDialect.Aws => "The fields of AWS are 'minute hour day month weekday year'.",
        6 => "Six fields are 'second minute hour day month weekday'.",
        _ => "Seven fields are 'second minute hour day month weekday year', as in Quartz.",
    };

    /// <summary>Writes names wherever the dialect counts otherwise than Cronos.</summary>
    private static string SpellWeekday(string text, CronDialect? dialect)
    {
        var theirs = dialect switch
        {
            CronDialect.Quartz or CronDialect.Aws => CronField.Weekday with { First = 1, StarFirst = 1 },
            CronDialect.Spring => CronField.Weekday with { StarFirst = 1 },
            CronDialect.Kubernetes => CronField.Weekday with { StepLast = 6 },
            _ => CronField.Weekday,
        };

        // Quartz and AWS call the last day of the week so.
        if (text is "L" or "l") return "SAT";
        var special = SpecialWeekday().Match(text);
        return special.Success ? SpellDays(special.Groups["day"].Value) + special.Groups["which"].Value : SpellDays(text);

        string SpellDays(string days)
        {
            var meant = theirs.ValuesOf(days).ConvertAll(day => day - theirs.First);
            return meant.SequenceEqual(CronField.Weekday.ValuesOf(days)) ? CronField.Weekday.Spell(days) : NameWeekdays(meant);
        }
    }

    private static string? ExplainWeeks(string weekdays)
    {
        if (WeekStep().Match(weekdays) is not { Success: true } step) return null;
        var days = 7 * int.Parse(step.Groups["weeks"].Value, CultureInfo.InvariantCulture);
        var advice = days == 7 ? $"For every week, write '{step.Groups["day"].Value}'" : $"Use an interval of {days} days with a start";
        return $"In Quartz.NET, '{step.Value}' counts weeks, and here it counts days. {advice}, or list the weekdays.";
    }

    private static string NameWeekdays(List<int> days)
    {
        var isRange = days.Count > 2 && days[^1] - days[0] == days.Count - 1;
        var names = days.ConvertAll(CronField.Weekday.ShortNameOf);
        return isRange ? $"{names[0]}-{names[^1]}" : string.Join(',', names);
    }

    /// <summary>Returns our form of times that other schedulers write in the place of an expression; null for an expression.</summary>
    private static string? ExplainOtherForm(string cron)
    {
        if (Rate().Match(cron) is { Success: true } rate)
        {
            var seconds = DurationText.Parse(rate.Groups["duration"].Value).TotalSeconds;
            return string.Create(CultureInfo.InvariantCulture, $"It is an interval. Use 'intervalSeconds': {seconds} instead of 'cron'.");
        }

        if (SingleTime().Match(cron) is { Success: true } single && TimeInput.TryRead(single.Groups["time"].Value, out var time, out _))
        {
            return string.Create(CultureInfo.InvariantCulture, $"For a single run, use '{time:s m H d M} ? {time.Year}'.");
        }

        if (Command().IsMatch(cron)) return "Leave out the user and the command of a crontab's line.";
        return cron.StartsWith('@') ? $"Use one of {string.Join(", ", Macros)}, or {Fields}." : null;
    }

    [GeneratedRegex("^(CRON_)?TZ=(?<zone>[^ ]+) (?<rest>.+)", RegexOptions.IgnoreCase)]
    private static partial Regex ZonePrefix();

    [GeneratedRegex(@"^cron ?\((?<fields>.*)\)\z", RegexOptions.IgnoreCase)]
    private static partial Regex AwsBrackets();

    [GeneratedRegex(@"^(rate ?\((?<duration>.*)\)|@every (?<duration>.*))\z", RegexOptions.IgnoreCase)]
    private static partial Regex Rate();

    [GeneratedRegex(@"^at ?\((?<time>[0-9T:-]*)\)\z", RegexOptions.IgnoreCase)]
    private static partial Regex SingleTime();

    [GeneratedRegex("^([^ ]+ ){5}.*/[A-Za-z]")]
    private static partial Regex Command();

    [GeneratedRegex(@"^([Ll](-[0-9]{1,2})?[Ww]?|[0-9]{1,2}[Ww])\z")]
    private static partial Regex SpecialDay();

    [GeneratedRegex(@"^(?<day>[0-9]{1,2}|[A-Za-z]{3,})(?<which>[Ll]|#[0-9]{1,2})\z")]
    private static partial Regex SpecialWeekday();

    [GeneratedRegex("(?<=^|,)(?<day>[A-Za-z]+)/0*(?<weeks>[1-9][0-9]{0,3})")]
    private static partial Regex WeekStep();

    /// <summary>An expression as it is stored.</summary>
    /// <param name="Cron">The expression.</param>
    /// <param name="Dialect">The dialect that was named or recognized.</param>
    /// <param name="Zone">The time zone that stood before the expression.</param>
    internal sealed record Translation(string Cron, CronDialect? Dialect, string? Zone = null);
}
