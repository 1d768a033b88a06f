using NodaTime;
using NodaTime.TimeZones;

namespace Actors.Schedules;

/// <summary>
/// A time zone, known by nothing but its offsets. Which of them is "summer time" differs between zones, so no decision rests on that.
/// </summary>
/// <param name="id">The name to store.</param>
/// <param name="offsetAt">The offset from UTC at an instant.</param>
internal sealed class Zone(string id, Func<DateTimeOffset, TimeSpan> offsetAt)
{
    private const int NameLengthMax = 100;
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>No zone changes its offset twice within this time, or by more.</summary>
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    internal string Id => id;

    /// <summary>Finds a zone by its IANA or Windows name. The machine's rules come first, because its updates keep them current.</summary>
    internal static Zone? Find(string name) => Find(name, FindOnMachine);

    internal static Zone? Find(string name, Func<string, Zone?> findOnMachine)
    {
        if (name.Length > NameLengthMax) return null;
        if (findOnMachine(name) is { } known) return known;
        if (FindIanaName(name) is not { } iana) return null;
        return findOnMachine(iana) ?? FindInLibrary(iana);
    }

    /// <summary>Returns the IANA name of a city, such as "Berlin", or null.</summary>
    internal static string? Suggest(string city) => TzdbDateTimeZoneSource.Default.GetIds()
        .FirstOrDefault(iana => iana.EndsWith($"/{city.Replace(' ', '_')}", StringComparison.OrdinalIgnoreCase));

    /// <summary>What the zone's clocks show at an instant.</summary>
    internal DateTime LocalAt(DateTimeOffset time) => time.ToOffset(offsetAt(time)).DateTime;

    /// <summary>The first instant after a time at which the clocks show a time of the pattern, or jump over one.</summary>
    /// <param name="pattern">The local times.</param>
    /// <param name="time">The result is later than this.</param>
    /// <param name="shown">What the clocks have shown at that time, if other rules of the zone were used for it.</param>
    internal DateTimeOffset? After(CronPattern pattern, DateTimeOffset time, DateTime? shown)
    {
        var from = Timetable.WholeSeconds(time);
        var passed = pattern.RunsInRepeatedHour ? LocalAt(from) : LatestShown(from, shown);
        while (pattern.After(passed) is { } local)
        {
            var unlessChanged = new DateTimeOffset(local - offsetAt(from), TimeSpan.Zero);
            var until = unlessChanged < from + Day ? unlessChanged : from + Day;
            if (FindChange(from, until) is { } change)
            {
                if (local < LocalAt(change)) return change;
                if (pattern.RunsInRepeatedHour) passed = LocalAt(change) - Second;
                from = change;
                continue;
            }

            if (until == unlessChanged) return until;

            // A change that is far from both ends neither skips nor repeats a time of the pattern.
            from = unlessChanged - until > Day * 2 ? unlessChanged - (Day * 2) : until;
        }

        return null;
    }

    private static Zone? FindOnMachine(string name)
    {
        // Only letters, digits and a few signs: the name becomes a path. "localtime" could differ from silo to silo.
        var isName = name.All(character => char.IsAsciiLetterOrDigit(character) || character is '/' or '_' or '-' or '+' or ' ');
        if (!isName || name.Equals("localtime", StringComparison.OrdinalIgnoreCase)) return null;
        return TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) ? new Zone(zone.Id, zone.GetUtcOffset) : null;
    }

    private static string? FindIanaName(string name)
    {
        var tables = TzdbDateTimeZoneSource.Default;
        return tables.GetIds().FirstOrDefault(IsName) ?? tables.WindowsToTzdbIds.FirstOrDefault(pair => IsName(pair.Key)).Value;

        bool IsName(string known) => known.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    private static Zone FindInLibrary(string iana)
    {
        var zone = DateTimeZoneProviders.Tzdb[iana];
        return new Zone(iana, time => zone.GetUtcOffset(Instant.FromDateTimeOffset(time)).ToTimeSpan());
    }

    /// <summary>After clocks were set back, the latest time that they have shown is later than the present one.</summary>
    private DateTime LatestShown(DateTimeOffset time, DateTime? shown)
    {
        var beforeChange = FindChange(time - Day, time) - Second ?? time;
        return new[] { LocalAt(time), LocalAt(beforeChange), shown ?? DateTime.MinValue }.Max();
    }

    /// <summary>The first whole second with a new offset, after one time and until another; null if the offset stays.</summary>
    private DateTimeOffset? FindChange(DateTimeOffset from, DateTimeOffset until)
    {
        var offset = offsetAt(from);
        if (offsetAt(until) == offset) return null;
        while (until - from > Second)
        {
            var middle = Timetable.WholeSeconds(from + ((until - from) / 2));
            if (offsetAt(middle) == offset) from = middle;
            else until = middle;
        }

        return until;
    }
}
