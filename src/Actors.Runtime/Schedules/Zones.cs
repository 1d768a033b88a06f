using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using NodaTime;
using NodaTime.TimeZones;

namespace Actors.Schedules;

/// <summary>Finds time zones by IANA and Windows names. The newer rules win: see <see cref="ZoneRules"/>.</summary>
internal static partial class Zones
{
    private const int NameLengthMax = 100;

    /// <summary>More than the error that <see cref="Read"/> describes.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromDays(2);

    private static readonly ConcurrentDictionary<string, Zone> OfMachine = new();

    internal static Zone? Find(string name) => Find(name, FindOnMachine);

    internal static Zone? Find(string name, Func<string, Zone?> findOnMachine)
    {
        if (name.Length > NameLengthMax) return null;
        if (findOnMachine(name) is { } known) return known;
        if (FindIanaName(name) is not { } iana) return null;
        return findOnMachine(iana) ?? new Zone(iana, OffsetsInLibrary(iana));
    }

    /// <summary>Returns the IANA name of a city, such as "Berlin", or null. Not that of "GMT+2", which has the opposite offset.</summary>
    internal static string? Suggest(string city) => TzdbDateTimeZoneSource.Default.GetIds()
        .Where(iana => !iana.StartsWith("Etc/", StringComparison.Ordinal))
        .FirstOrDefault(iana => iana.EndsWith($"/{city.Replace(' ', '_')}", StringComparison.OrdinalIgnoreCase));

    private static Zone? FindOnMachine(string name)
    {
        // Only letters, digits and a few signs: the name becomes a path. "localtime" could differ from silo to silo.
        var isName = name.All(character => char.IsAsciiLetterOrDigit(character) || character is '/' or '_' or '-' or '+' or ' ');
        if (!isName || name.Equals("localtime", StringComparison.OrdinalIgnoreCase)) return null;
        return TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) ? OfMachine.GetOrAdd(zone.Id, _ => ReadNewest(zone)) : null;
    }

    /// <summary>The id is the machine's in both cases, because schedules have stored it.</summary>
    private static Zone ReadNewest(TimeZoneInfo zone)
        => ZoneRules.OfProcess.PrefersLibrary && FindIanaName(zone.Id) is { } iana ? new Zone(zone.Id, OffsetsInLibrary(iana)) : Read(zone);

    /// <summary>
    /// A zone's file lists its changes until some year, and ends with a rule for later ones. If that rule has an hour such as 24 or -1,
    /// as in Chile or Greenland, .NET changes the clocks on the wrong day. A "slim" file lists no change that its rule gives.
    /// </summary>
    internal static Zone Read(TimeZoneInfo zone)
    {
        var path = Path.Combine(ZoneRules.Folder, zone.Id);
        var isMisread = File.Exists(path) && RuleWithOddHour().IsMatch(File.ReadLines(path).Last());
        if (!isMisread || FindIanaName(zone.Id) is not { } iana) return new Zone(zone.Id, zone.GetUtcOffset);

        var ruleStart = zone.GetAdjustmentRules()[^1].DateStart;
        var inLibrary = OffsetsInLibrary(iana);
        Func<DateTimeOffset, TimeSpan> onMachine = zone.GetUtcOffset;
        return new Zone(zone.Id, time => time.UtcDateTime < ruleStart ? onMachine(time) : Correct(onMachine, inLibrary, time));
    }

    /// <summary>The library decides only the moment of a change that both know, because the machine's rule may be newer.</summary>
    internal static TimeSpan Correct(Func<DateTimeOffset, TimeSpan> machine, Func<DateTimeOffset, TimeSpan> library, DateTimeOffset time)
    {
        var (before, after) = (time - Margin, time + Margin);
        var isSameChange = machine(before) == library(before) && machine(after) == library(after);
        return isSameChange ? library(time) : machine(time);
    }

    private static string? FindIanaName(string name)
    {
        var tables = TzdbDateTimeZoneSource.Default;
        return tables.GetIds().FirstOrDefault(IsName) ?? tables.WindowsToTzdbIds.FirstOrDefault(pair => IsName(pair.Key)).Value;

        bool IsName(string known) => known.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    private static Func<DateTimeOffset, TimeSpan> OffsetsInLibrary(string iana)
    {
        var zone = DateTimeZoneProviders.Tzdb[iana];
        return time => zone.GetUtcOffset(Instant.FromDateTimeOffset(time)).ToTimeSpan();
    }

    [GeneratedRegex("/(-|2[4-9]|[3-9][0-9]|[0-9]{3})")]
    private static partial Regex RuleWithOddHour();
}
