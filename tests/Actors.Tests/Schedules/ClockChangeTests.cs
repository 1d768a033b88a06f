using Actors.Schedules;

namespace Actors.Tests.Schedules;

/// <summary>Compares occurrences with a clock on the wall, which is read every few minutes around each change of a zone's offset.</summary>
public sealed class ClockChangeTests
{
    private const int StepMinutes = 15;
    private static readonly DateTimeOffset T0 = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void In_every_zone_each_occurrence_happens_once_at_each_change_of_three_years()
    {
        var changes = TimeZoneInfo.GetSystemTimeZones()
            .Select(zone => Zones.Find(zone.Id))
            .OfType<Zone>()
            .SelectMany(zone => DaysOfChange(zone).Select(day => (Zone: zone, Day: day)))
            .ToList();
        var wrong = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (zone, day) in changes)
        {
            var clock = ReadClock(zone, day);
            var change = clock.Zip(clock.Skip(1)).First(pair => pair.First.Offset != pair.Second.Offset);
            foreach (var pattern in PatternsAround(change.First.Hour, change.Second.Hour))
            {
                if (!Agrees(zone, pattern, clock)) wrong.Add($"{zone.Id} {day:yyyy-MM-dd} '{pattern.Cron}'");
            }
        }

        Assert.True(changes.Count > 100, $"The machine's zones have only {changes.Count} changes.");
        Assert.True(wrong.Count == 0, $"{wrong.Count} differ: {string.Join(", ", wrong.Take(20))}");
    }

    private static TimeSpan OffsetOf(Zone zone, DateTimeOffset time) => zone.LocalAt(time) - time.UtcDateTime;

    private static IEnumerable<DateTimeOffset> DaysOfChange(Zone zone) => Enumerable.Range(0, 3 * 365)
        .Select(days => T0.AddDays(days))
        .Where(day => OffsetOf(zone, day) != OffsetOf(zone, day.AddDays(1)));

    /// <summary>The readings from before a day until after it.</summary>
    private static List<DateTimeOffset> ReadClock(Zone zone, DateTimeOffset day) => [.. Enumerable.Range(-12, 120)
        .Select(steps => day.AddMinutes(steps * StepMinutes))
        .Select(time => time.ToOffset(OffsetOf(zone, time)))];

    private static IEnumerable<Pattern> PatternsAround(int hourBefore, int hourAfter)
    {
        yield return new Pattern("0 * * * *", local => local.Minute == 0, Repeats: true);
        yield return new Pattern("45 * * * *", local => local.Minute == 45, Repeats: true);
        foreach (var hour in new[] { hourBefore, (hourBefore + 1) % 24, hourAfter }.Distinct())
        {
            yield return new Pattern($"0 {hour} * * *", local => local.Hour == hour && local.Minute == 0, Repeats: false);
            yield return new Pattern($"15,45 {hour} * * *", local => local.Hour == hour && local.Minute % 30 == 15, Repeats: false);
            yield return new Pattern($"*/30 {hour} * * *", local => local.Hour == hour && local.Minute % 30 == 0, Repeats: true);
        }
    }

    private static bool Agrees(Zone zone, Pattern pattern, List<DateTimeOffset> clock)
    {
        var schedule = new Schedule(new ScheduleTarget { Saga = "any" }) { Cron = pattern.Cron, TimeZone = zone.Id };
        var timetable = Timetable.Read(schedule, T0.AddYears(-1), out _)!;
        var expected = Expect(pattern, clock).ToList();

        // A schedule can also be created, or resumed, in the middle of a change.
        var changeAt = clock.FindIndex(time => time.Offset != clock[0].Offset);
        var starts = expected.Concat(clock.GetRange(changeAt - 5, 10)).Append(clock[0]);
        return starts.All(start => IsNext(start, timetable.After(start)));

        bool IsNext(DateTimeOffset start, DateTimeOffset? found)
            => expected.Exists(time => time > start) ? found == expected.Find(time => time > start) : found > clock[^1];
    }

    private static IEnumerable<DateTimeOffset> Expect(Pattern pattern, List<DateTimeOffset> clock)
    {
        var latest = clock[0].DateTime;
        foreach (var time in clock.Skip(1))
        {
            var isDue = pattern.Repeats && pattern.Matches(time.DateTime);

            // These are the times that the clock shows, or jumps over, for the first time.
            while (latest < time.DateTime)
            {
                latest = latest.AddMinutes(StepMinutes);
                isDue |= pattern.Matches(latest);
            }

            if (isDue) yield return time;
        }
    }

    private sealed record Pattern(string Cron, Func<DateTime, bool> Matches, bool Repeats);
}
