namespace Actors.Tests.Support;

/// <summary>The source tree that the tests were built from.</summary>
public static class Repository
{
    private static readonly string[] NotOurs = ["artifacts", "obj", "bin", ".git", "node_modules"];

    public static string Root { get; } = Find();

    public static IEnumerable<string> Files(string pattern) => FilesIn(Root, pattern);

    public static bool Under(string path, string folder) => Relative(path).StartsWith(folder + "/", StringComparison.Ordinal);

    public static bool InFolder(string path, string folder) => Relative(path).Split('/').SkipLast(1).Contains(folder);

    public static string Relative(string path) => Path.GetRelativePath(Root, path).Replace('\\', '/');

    // What is left out has many times the files of the rest, so it is not entered.
    private static IEnumerable<string> FilesIn(string folder, string pattern)
    {
        var ours = Directory.EnumerateDirectories(folder).Where(child => !NotOurs.Contains(Path.GetFileName(child)));
        return Directory.EnumerateFiles(folder, pattern).Concat(ours.SelectMany(child => FilesIn(child, pattern)));
    }

    private static string Find()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Actors.sln")))
        {
            folder = Path.GetDirectoryName(folder) ?? throw new InvalidOperationException("The tests do not run inside the source tree: no Actors.sln above them.");
        }

        return folder;
    }
}
