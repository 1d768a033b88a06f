using Cronos;

namespace Actors.Schedules;

/// <summary>
/// The local times of a stored cron expression. Cronos reads its text as release 0.3.0 did, so that no stored schedule changes its times.
/// Cronos gets no time zone: it takes the lower offset for the standard time, which is not so in Ireland and Morocco.
/// </summary>
internal sealed class CronPattern
{
    private const int FieldsWithSeconds = 6;
    private const int FieldsWithYear = 7;
    private static readonly string[] RepeatingMacros = ["@hourly", "@every_minute", "@every_second"];

    /// <summary>One, or one for each day field if either may match.</summary>
    private readonly CronExpression[] _alternatives;

    /// <exception cref="FormatException">The text is not valid.</exception>
    internal CronPattern(string cron, CronDialect? dialect)
    {
        var fields = cron.Split(' ');
        Years = fields is [_, _, _, _, _, _, not "*"] ? CronField.Year.ValuesOf(fields[^1]) : null;
        HasYearField = fields.Length == FieldsWithYear;
        if (HasYearField) fields = fields[..^1];

        Expression = Parse(fields);
        RunsInRepeatedHour = RepeatingMacros.Contains(cron, StringComparer.OrdinalIgnoreCase)
            || fields.SkipLast(3).Any(field => field.AsSpan().ContainsAny("*?-/"));
        MatchesEitherDay = fields is [.., var day, _, var weekday] && IsEitherDay(day, weekday, dialect);
        _alternatives = MatchesEitherDay
            ? [Parse([.. fields[..^1], "*"]), Parse([.. fields[..^3], "*", .. fields[^2..]])]
            : [Expression];
    }

    /// <summary>All fields but the year.</summary>
    internal CronExpression Expression { get; }

    /// <summary>In order; null for all.</summary>
    internal IReadOnlyList<int>? Years { get; }

    internal bool HasYearField { get; }

    /// <summary>Whether a day needs to match only one of the day of the month and the weekday.</summary>
    internal bool MatchesEitherDay { get; }

    /// <summary>Whether it runs again in the hour that repeats when clocks go back. A fixed time does not.</summary>
    internal bool RunsInRepeatedHour { get; }

    /// <summary>The first local time after another one; null if there is none.</summary>
    internal DateTime? After(DateTime local)
    {
        var next = AfterInAnyYear(local);
        while (next is { Year: var year } && Years?.Contains(year) is false)
        {
            if (year > Years[^1]) return null;
            next = AfterInAnyYear(new DateTime(Years.First(later => later > year), 1, 1).AddSeconds(-1));
        }

        return next;
    }

    private static bool IsEitherDay(string day, string weekday, CronDialect? dialect) => dialect switch
    {
        // A crontab looks only at the first character, so '*/2' counts as a star there.
        CronDialect.Crontab => day is not ['*' or '?', ..] && weekday is not ['*' or '?', ..],
        CronDialect.Kubernetes => day is not ("*" or "?" or "*/1") && weekday is not ("*" or "?" or "*/1"),
        _ => false,
    };

    private static CronExpression Parse(string[] fields)
    {
        var format = fields.Length == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
        try
        {
            return CronExpression.Parse(string.Join(' ', fields), format);
        }
        catch (MissingSeedException exception)
        {
            throw new FormatException("'H' is not supported.", exception);
        }
    }

    private DateTime? AfterInAnyYear(DateTime local)
    {
        var next = _alternatives.Min(expression => expression.GetNextOccurrence(DateTime.SpecifyKind(local, DateTimeKind.Utc)));
        return next is { } found ? DateTime.SpecifyKind(found, DateTimeKind.Unspecified) : null;
    }
}
