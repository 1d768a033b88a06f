using Actors.Records;
using Cronos;

namespace Actors.Schedules;

/// <summary>The occurrences of a schedule.</summary>
internal sealed class Timetable
{
    /// <summary>Bounds the work after a long downtime.</summary>
    internal const int MissedMax = 10_000;

    private const int CronLengthMax = 500;
    private const int FieldsWithSeconds = 6;
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(3650);

    private readonly Func<DateTimeOffset, DateTimeOffset?> _after;

    private Timetable(Func<DateTimeOffset, DateTimeOffset?> after) => _after = after;

    /// <summary>Returns the schedule with its times spelled in one way, so that another spelling is no change.</summary>
    internal static Schedule Normalize(Schedule schedule)
    {
        var zone = string.IsNullOrWhiteSpace(schedule.TimeZone) ? null : schedule.TimeZone.Trim();
        return schedule with
        {
            Cron = schedule.Cron is { } cron ? string.Join(' ', FieldsOf(cron)) : null,
            TimeZone = zone is null ? null : FindZone(zone)?.Id ?? zone,
        };
    }

    /// <summary>Returns what is wrong with the times of a new schedule, or null.</summary>
    internal static Refusal? Validate(Schedule schedule, DateTimeOffset now)
    {
        if (Read(schedule, now, out var refusal) is not { } timetable) return refusal;
        return timetable.After(now) is null
            ? ScheduleRules.Invalid($"The cron expression '{schedule.Cron}' never occurs. Check that its month has its day.")
            : null;
    }

    /// <summary>
    /// Reads the times of a schedule. Returns null and a refusal if they are invalid, or this machine lacks the time zone.
    /// </summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="start">When the times were set. Nothing occurs before, and an interval counts from here.</param>
    /// <param name="refusal">What is wrong.</param>
    internal static Timetable? Read(Schedule schedule, DateTimeOffset start, out Refusal? refusal)
    {
        Timetable? timetable = null;
        var fault = schedule switch
        {
            { Cron: { } cron, Interval: null } => ReadCron(cron, schedule.TimeZone, start, out timetable),
            { Cron: null, Interval: { } interval, TimeZone: null } => ReadInterval(interval, start, out timetable),
            { Cron: null, Interval: not null } => "An interval has no time zone. Remove the time zone, or use a cron expression.",
            _ => "A schedule needs either a cron expression or an interval.",
        };
        refusal = fault is null ? null : ScheduleRules.Invalid(fault);
        return timetable;
    }

    /// <summary>The first occurrence after a time, in UTC; null if there is none.</summary>
    internal DateTimeOffset? After(DateTimeOffset time) => _after(time)?.ToUniversalTime();

    /// <summary>Returns the last occurrence that is due, and how many before it were missed.</summary>
    /// <param name="first">The first occurrence that has not run. It is due.</param>
    /// <param name="now">The current time.</param>
    internal (DateTimeOffset Last, int Missed) CatchUp(DateTimeOffset first, DateTimeOffset now)
    {
        var (last, missed) = (first, 0);
        while (After(last) is { } next && next <= now)
        {
            last = next;
            if (++missed == MissedMax) return (FindLast(last, now), missed);
        }

        return (last, missed);
    }

    /// <summary>Searches back from now, in windows that double.</summary>
    private DateTimeOffset FindLast(DateTimeOffset known, DateTimeOffset now)
    {
        var window = TimeSpan.FromSeconds(1);
        while (now - window > known && !(After(now - window) <= now)) window *= 2;
        var last = now - window > known ? now - window : known;
        while (After(last) is { } next && next <= now) last = next;
        return last;
    }

    private static string? ReadInterval(TimeSpan interval, DateTimeOffset start, out Timetable? timetable)
    {
        timetable = null;
        if (interval <= TimeSpan.Zero || interval > IntervalMax || interval.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            return FormattableString.Invariant(
                $"The interval is {interval.TotalSeconds} s. Use whole seconds from 1 to {IntervalMax.TotalSeconds}.");
        }

        // Occurrences are whole seconds, because their ids are.
        var origin = start.AddTicks(-(start.UtcTicks % TimeSpan.TicksPerSecond));
        timetable = new Timetable(time => origin.AddTicks((Math.Max(0, (time - origin).Ticks / interval.Ticks) + 1) * interval.Ticks));
        return null;
    }

    private static string? ReadCron(string cron, string? zoneId, DateTimeOffset start, out Timetable? timetable)
    {
        timetable = null;
        if (cron.Length > CronLengthMax) return $"The cron expression has {cron.Length} characters. Use at most {CronLengthMax}.";
        if (FindZone(zoneId ?? "UTC") is not { } zone)
        {
            return $"Unknown time zone '{FailureText.Shorten(zoneId!, 100)}'. Use an IANA name, such as 'Europe/Berlin'. "
                + "If it is one, install the time zone database (tzdata) on every silo.";
        }

        try
        {
            var format = FieldsOf(cron).Length == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard;
            var expression = CronExpression.Parse(cron, format);
            timetable = new Timetable(time => expression.GetNextOccurrence(time > start ? time : start, zone));
            return null;
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or MissingSeedException)
        {
            return $"The cron expression '{cron}' is not valid. {exception.Message} "
                + "Use 'minute hour day month weekday', such as '0 2 * * MON-FRI', optionally after the second.";
        }
    }

    private static string[] FieldsOf(string cron) => cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static TimeZoneInfo? FindZone(string id)
    {
        // Only letters, digits and a few signs: the id becomes a path. "localtime" could differ from silo to silo.
        var isName = id.All(character => char.IsAsciiLetterOrDigit(character) || character is '/' or '_' or '-' or '+' or ' ');
        if (!isName || id.Length > 100 || id.Equals("localtime", StringComparison.OrdinalIgnoreCase)) return null;
        if (TimeZoneInfo.TryFindSystemTimeZoneById(id, out var zone)) return zone;

        // Linux compares the case of the file's name.
        return TimeZoneInfo.GetSystemTimeZones().FirstOrDefault(known => known.Id.Equals(id, StringComparison.OrdinalIgnoreCase));
    }
}
