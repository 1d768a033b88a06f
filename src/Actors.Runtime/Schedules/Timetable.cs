using Actors.Input;
using Actors.Records;

namespace Actors.Schedules;

/// <summary>The occurrences of a schedule. Each is a whole second, because its id is.</summary>
internal sealed class Timetable
{
    /// <summary>Bounds the work after a long downtime.</summary>
    internal const int MissedMax = 10_000;

    private const int CronLengthMax = 500;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan IntervalMax = TimeSpan.FromDays(3650);

    private readonly Schedule _schedule;
    private readonly DateTimeOffset _setAt;

    /// <summary>Null for an interval.</summary>
    private readonly (CronPattern Pattern, Zone Zone)? _cron;

    private Timetable(Schedule schedule, DateTimeOffset setAt, (CronPattern, Zone)? cron)
        => (_schedule, _setAt, _cron) = (schedule, setAt, cron);

    /// <summary>The times in plain words.</summary>
    internal string Meaning
    {
        get
        {
            if (_cron is not { } cron) return $"Every {DurationText.Format(_schedule.Interval!.Value)}";
            var words = CronWords.Describe(cron.Pattern);
            return $"{char.ToUpperInvariant(words[0])}{words[1..]} ({cron.Zone.Id})";
        }
    }

    /// <summary>Both readings of an expression that another scheduler reads differently, unless its dialect is known.</summary>
    internal string? Ambiguity => _schedule switch
    {
        { Cron: { } cron } when CronSpelling.FindWeeks(cron, _schedule.Dialect) is { } weeks => weeks,
        { Cron: { } cron, Dialect: null } => CronWords.FindAmbiguity(cron),
        _ => null,
    };

    /// <summary>Whether release 0.3.0 would run a valid schedule at other times, or not at all.</summary>
    internal static bool IsNewerThanThirdRelease(Schedule schedule)
    {
        if (schedule is not { StartsAt: null, EndsAt: null }) return true;
        return schedule.Dialect is not null
            && new CronPattern(schedule.Cron!, schedule.Dialect) is { MatchesEitherDay: true } or { HasYearField: true };
    }

    internal static DateTimeOffset WholeSeconds(DateTimeOffset time)
        => new(time.UtcTicks - (time.UtcTicks % TimeSpan.TicksPerSecond), TimeSpan.Zero);

    /// <summary>
    /// Returns the schedule with its times as they are stored, so that another spelling is no change. What is not valid is left to
    /// <see cref="Validate"/>.
    /// </summary>
    /// <param name="schedule">The schedule as the user has written it.</param>
    /// <param name="stored">The one that it replaces. Its expression keeps its times, unless another dialect is named.</param>
    internal static Schedule Normalize(Schedule schedule, Schedule? stored = null)
    {
        var clean = schedule with
        {
            Cron = schedule.Cron is { } cron ? string.Join(' ', cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)) : null,
            TimeZone = NormalizeZone(schedule.TimeZone),
            StartsAt = schedule.StartsAt is { } start ? WholeSeconds(start) : null,
            EndsAt = schedule.EndsAt is { } end ? WholeSeconds(end) : null,
        };
        var isStored = stored is not null && clean.Cron == stored.Cron && (clean.Dialect ?? stored.Dialect) == stored.Dialect;
        return isStored ? clean with { Dialect = stored!.Dialect } : Translate(clean, out _);
    }

    /// <summary>Returns what is wrong with the times of a normalized schedule, or null. It is no fault that they are past.</summary>
    internal static Refusal? Validate(Schedule schedule)
    {
        Translate(schedule, out var fault);
        if ((fault ?? ValidateBounds(schedule)) is { } detail) return ScheduleRules.Invalid(detail);
        if (Read(schedule, DateTimeOffset.UnixEpoch, out var refusal) is not { } timetable) return refusal;
        if (schedule.Cron is null || timetable.After(DateTimeOffset.UnixEpoch) is not null) return null;
        return ScheduleRules.Invalid(schedule is { StartsAt: null, EndsAt: null }
            ? $"The cron expression '{schedule.Cron}' never occurs. Check that its month has its day."
            : $"The cron expression '{schedule.Cron}' never occurs from the schedule's start to its end. Check all three.");
    }

    /// <summary>Refuses a valid expression that another scheduler reads differently, unless the stored schedule already has it.</summary>
    internal static Refusal? RefuseAmbiguity(Schedule schedule, Schedule? stored = null)
    {
        if ((schedule.Cron, schedule.Dialect) == (stored?.Cron, stored?.Dialect)) return null;
        return Read(schedule, DateTimeOffset.UnixEpoch, out _)?.Ambiguity is { } readings ? ScheduleRules.Invalid(readings) : null;
    }

    /// <summary>Reads the times of a stored schedule. Returns null and a refusal if they are invalid, or the zone is unknown.</summary>
    /// <param name="schedule">The schedule.</param>
    /// <param name="setAt">When the times were set. Nothing occurs before, and an interval without a start counts from here.</param>
    /// <param name="refusal">What is wrong.</param>
    internal static Timetable? Read(Schedule schedule, DateTimeOffset setAt, out Refusal? refusal)
    {
        (CronPattern, Zone)? times = null;
        var fault = schedule switch
        {
            { Cron: { } cron, Interval: null } => ReadCron(cron, schedule, out times),
            { Cron: null, Interval: { } interval, TimeZone: null, Dialect: null } => ValidateInterval(interval),
            { Cron: null, Interval: not null } => "An interval has no time zone or dialect. Remove that, or use a cron expression.",
            _ => "A schedule needs either a cron expression or an interval.",
        };
        refusal = fault is null ? null : ScheduleRules.Invalid(fault);
        return fault is null ? new Timetable(schedule, setAt, times) : null;
    }

    /// <summary>The first occurrence after a time, in UTC; null if there is none.</summary>
    /// <param name="time">The result is later than this.</param>
    /// <param name="local">The <see cref="LocalOf"/> that time, if it is an occurrence that another silo may have found.</param>
    internal DateTimeOffset? After(DateTimeOffset time, DateTime? local = null)
    {
        var from = time > _setAt ? time : _setAt;
        if (_schedule.StartsAt is { } start && start > from) from = start - Second;

        var next = _cron is { } cron ? cron.Zone.After(cron.Pattern, from, local) : AfterByInterval(from);
        return next > _schedule.EndsAt ? null : next;
    }

    /// <summary>The local time of an occurrence in a time zone; null without one.</summary>
    internal DateTime? LocalOf(DateTimeOffset? time) => time is { } at && _schedule.TimeZone is not null ? _cron?.Zone.LocalAt(at) : null;

    /// <summary>Returns the first of the last occurrences that are due, and how many before it were missed.</summary>
    /// <param name="first">The first occurrence that has not run. It is due.</param>
    /// <param name="now">The current time.</param>
    /// <param name="local">The <see cref="LocalOf"/> the first occurrence.</param>
    /// <param name="kept">How many occurrences still run. Only the last one does if the missed ones are too many to count.</param>
    internal (DateTimeOffset Next, int Missed) CatchUp(DateTimeOffset first, DateTimeOffset now, DateTime? local = null, int kept = 1)
    {
        var (last, missed) = (first, 0);
        var due = new Queue<DateTimeOffset>([first]);
        while (After(last, local) is { } next && next <= now)
        {
            last = next;
            due.Enqueue(next);
            if (due.Count <= kept) continue;

            due.Dequeue();
            if (++missed == MissedMax) return (FindLast(last, now), missed);
        }

        return (due.Peek(), missed);
    }

    private static string? NormalizeZone(string? name)
        => string.IsNullOrWhiteSpace(name) ? null : Zones.Find(name.Trim())?.Id ?? name.Trim();

    /// <summary>Returns the schedule unchanged if there is a fault.</summary>
    private static Schedule Translate(Schedule schedule, out string? fault)
    {
        fault = ValidateText(schedule);
        if (fault is not null || schedule.Cron is not { } cron) return schedule;
        try
        {
            var translation = CronSpelling.Translate(cron, schedule.Dialect);
            var zone = NormalizeZone(translation.Zone) ?? schedule.TimeZone;
            if (schedule.TimeZone is null || schedule.TimeZone == zone)
            {
                return schedule with { Cron = translation.Cron, Dialect = translation.Dialect, TimeZone = zone };
            }

            fault = $"The cron expression '{cron}' names another time zone than the schedule. Remove one of them.";
        }
        catch (FormatException exception)
        {
            fault = Explain(cron, exception);
        }

        return schedule;
    }

    private static string? ValidateText(Schedule schedule)
    {
        if (schedule.Cron?.Length > CronLengthMax)
        {
            return $"The cron expression has {schedule.Cron.Length} characters. Use at most {CronLengthMax}.";
        }

        var isKnown = schedule.Dialect is not { } dialect || (dialect != CronDialect.Unknown && Enum.IsDefined(dialect));
        return isKnown ? null : "Unknown cron dialect. Use 'actors', 'crontab', 'kubernetes', 'quartz', 'spring' or 'aws'.";
    }

    private static string? ValidateBounds(Schedule schedule)
    {
        if (schedule.EndsAt < schedule.StartsAt) return "The schedule ends before it starts. Correct its start or its end.";
        var yearMax = CronField.Year.Last;
        return schedule.StartsAt?.Year > yearMax ? $"The schedule starts in {schedule.StartsAt?.Year}. Use a year until {yearMax}." : null;
    }

    private static string? ValidateInterval(TimeSpan interval)
    {
        if (interval > TimeSpan.Zero && interval <= IntervalMax && interval.Ticks % TimeSpan.TicksPerSecond == 0) return null;
        return FormattableString.Invariant(
            $"The interval is {interval.TotalSeconds} s. Use whole seconds from 1 to {IntervalMax.TotalSeconds}.");
    }

    private static string? ReadCron(string cron, Schedule schedule, out (CronPattern, Zone)? times)
    {
        times = null;
        var name = schedule.TimeZone ?? "UTC";
        if (Zones.Find(name) is not { } zone)
        {
            return $"Unknown time zone '{FailureText.Shorten(name, 100)}'. Use an IANA name, such as "
                + $"'{Zones.Suggest(name) ?? "Europe/Berlin"}', or a Windows name, such as 'Eastern Standard Time'.";
        }

        try
        {
            times = (new CronPattern(cron, schedule.Dialect), zone);
            return null;
        }
        catch (FormatException exception)
        {
            return Explain(cron, exception);
        }
    }

    private static string Explain(string cron, FormatException exception)
        => $"The cron expression '{cron}' is not valid. {exception.Message}";

    private DateTimeOffset AfterByInterval(DateTimeOffset time)
    {
        var origin = _schedule.StartsAt ?? WholeSeconds(_setAt);
        var interval = _schedule.Interval!.Value.Ticks;
        return time < origin ? origin : origin.AddTicks((((time - origin).Ticks / interval) + 1) * interval);
    }

    /// <summary>Bisects the time since an occurrence, so the work does not grow with the number of occurrences.</summary>
    private DateTimeOffset FindLast(DateTimeOffset known, DateTimeOffset now)
    {
        var (last, noneAfter) = (known, now);
        while (After(last) <= now)
        {
            var middle = last + ((noneAfter - last) / 2);
            if (After(middle) is { } next && next <= now) last = next;
            else noneAfter = middle;
        }

        return last;
    }
}
