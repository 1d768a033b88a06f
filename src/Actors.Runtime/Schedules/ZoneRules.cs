using System.Text.RegularExpressions;
using NodaTime.TimeZones;

namespace Actors.Schedules;

/// <summary>The versions of the IANA rules that the machine and Noda Time have, such as "2025b".</summary>
/// <param name="Machine">Null if the machine does not say, as on Windows.</param>
/// <param name="Library">The version in Noda Time.</param>
internal sealed partial record ZoneRules(string? Machine, string Library)
{
    /// <summary>Linux has the first, and macOS the second.</summary>
    private static readonly string[] VersionFiles = ["tzdata.zi", "+VERSION"];

    internal static string Folder => Environment.GetEnvironmentVariable("TZDIR") ?? "/usr/share/zoneinfo";

    internal static ZoneRules OfProcess { get; } = new(ReadVersion(Folder), TzdbDateTimeZoneSource.Default.TzdbVersion);

    /// <summary>A machine of an unknown version is trusted, because its updates keep it current.</summary>
    internal bool PrefersLibrary => Machine is not null && string.CompareOrdinal(Library, Machine) > 0;

    internal string Description => PrefersLibrary
        ? $"Schedules use the time zone rules {Library} of Actors. This machine has {Machine}."
        : $"Schedules use this machine's time zone rules ({Machine ?? "of an unknown version"}). Actors has {Library}.";

    internal static string? ReadVersion(string folder)
    {
        var file = VersionFiles.Select(name => Path.Combine(folder, name)).FirstOrDefault(File.Exists);
        var line = file is null ? null : File.ReadLines(file).FirstOrDefault();
        return Version().Match(line ?? "") is { Success: true } version ? version.Value : null;
    }

    [GeneratedRegex("[0-9]{4}[a-z]+")]
    private static partial Regex Version();
}
