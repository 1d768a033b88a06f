namespace Actors.Schedules;

/// <summary>
/// A time zone, known by nothing but its offsets. Which of them is "summer time" differs between zones, so no decision rests on that.
/// </summary>
/// <param name="id">The name to store.</param>
/// <param name="offsetAt">The offset from UTC at an instant.</param>
internal sealed class Zone(string id, Func<DateTimeOffset, TimeSpan> offsetAt)
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>No zone changes its offset twice within this time, or by more.</summary>
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    internal string Id => id;

    /// <summary>What the zone's clocks show at an instant.</summary>
    internal DateTime LocalAt(DateTimeOffset time) => new(time.UtcTicks + offsetAt(time).Ticks);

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
