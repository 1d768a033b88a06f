using System.Globalization;

namespace Actors.Hosting;

/// <summary>The operating system's limit of the files and sockets of this process.</summary>
internal static class OpenFiles
{
    private const string Limits = "/proc/self/limits";
    private const string Name = "Max open files";

    /// <summary>Returns <see cref="long.MaxValue"/> if there is none, or the system does not say.</summary>
    internal static long ReadMax() => File.Exists(Limits) ? MaxOf(File.ReadLines(Limits)) : long.MaxValue;

    internal static long MaxOf(IEnumerable<string> limits)
    {
        var line = limits.FirstOrDefault(line => line.StartsWith(Name, StringComparison.Ordinal));
        var softLimit = line?[Name.Length..].TrimStart().Split(' ')[0];
        return long.TryParse(softLimit, CultureInfo.InvariantCulture, out var max) ? max : long.MaxValue;
    }
}
