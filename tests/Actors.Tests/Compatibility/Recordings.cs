using System.Reflection;
using Actors.Tests.Support;

namespace Actors.Tests.Compatibility;

/// <summary>Reads what the releases offered from <c>tests/releases</c>, and writes it for a new release.</summary>
internal static class Recordings
{
    private const string FolderVariable = "ACTORS_RECORD_RELEASE";

    private static readonly string Root = Path.Combine(Repository.Root, "tests", "releases");

    /// <summary>The assemblies of all packages that programs reference.</summary>
    internal static IEnumerable<Assembly> Libraries => Directory.GetDirectories(Path.Combine(Repository.Root, "src"))
        .Where(folder => File.Exists(Path.Combine(folder, "PublicAPI.Shipped.txt")))
        .Select(folder => Assembly.Load(Path.GetFileName(folder)));

    /// <summary>The newest recorded release. Programs that follow its manual must keep working.</summary>
    internal static string Last => Since("0.1.0").Select(row => row.Data).MaxBy(name => Version.Parse(name.Split('-')[0]))!;

    /// <summary>Returns this release and all later ones.</summary>
    internal static TheoryData<string> Since(string first)
    {
        var releases = Directory.GetDirectories(Root).Select(folder => Path.GetFileName(folder));
        return [.. releases.Where(name => Version.TryParse(name.Split('-')[0], out var version) && version >= Version.Parse(first))];
    }

    internal static string PathOf(string release, string file) => Path.Combine(Root, release, file);

    internal static string Read(string release, string file) => File.ReadAllText(PathOf(release, file));

    /// <summary>Writes a file of the release that is being recorded, if there is one.</summary>
    internal static void Write(string file, string text)
    {
        var folder = Environment.GetEnvironmentVariable(FolderVariable);
        if (string.IsNullOrEmpty(folder)) return;

        Assert.True(Path.IsPathFullyQualified(folder), $"{FolderVariable} is '{folder}'. Use the absolute path of the release's folder.");
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, file), text.TrimEnd() + "\n");
    }

    internal static void Write(string file, IEnumerable<string> lines)
        => Write(file, string.Join('\n', lines.Distinct().Order(StringComparer.Ordinal)));

    /// <summary>Fails unless this build has every line that the last release recorded.</summary>
    internal static void AssertKept(string file, IEnumerable<string> current)
    {
        var released = File.ReadAllLines(PathOf(Last, file));
        Assert.NotEmpty(released);
        AssertNoBreaks(file, released.Except(current).Select(line => $"gone or changed: {line}"));
    }

    internal static void AssertNoBreaks(string file, IEnumerable<string> breaks)
    {
        var found = string.Join('\n', breaks);
        Assert.True(
            found.Length == 0,
            $"This build breaks programs written against {Last}:\n{found}\n"
            + "Keep the released form. If users gain from the break, list it in this test, and add a step to docs/upgrading.md. "
            + $"Do not edit tests/releases/{Last}/{file}.");
    }
}
