using System.Text.RegularExpressions;
using Actors.Tests.Support;

namespace Actors.Tests.Layout;

/// <summary>
/// The files of the saga runtime, and which use which. It reads the source, because a constant leaves no trace in the IL.
/// </summary>
internal static partial class SagaSources
{
    internal const string Root = "src/Actors.Runtime/Sagas";
    internal const string NoFolder = "";

    internal static IReadOnlyList<SagaSource> All { get; } =
        [.. Repository.Files("*.cs").Where(path => Repository.Under(path, Root)).Select(Read)];

    internal static IEnumerable<SagaSource> UsedBy(SagaSource file)
        => All.Where(other => other != file && file.Words.Overlaps(other.Declares));

    private static SagaSource Read(string path)
    {
        var parts = Path.GetRelativePath(Path.Combine(Repository.Root, Root), path).Split(Path.DirectorySeparatorChar);
        var code = Comment().Replace(File.ReadAllText(path), "");
        return new SagaSource(
            Folder: parts.Length == 1 ? NoFolder : parts[0],
            Name: parts[^1],
            Declares: [.. Declaration().Matches(code).Select(match => match.Groups["name"].Value)],
            Words: [.. Word().Matches(code).Select(match => match.Value)]);
    }

    [GeneratedRegex(@"^\s*//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    // A type, or an extension method: its callers do not name its class.
    [GeneratedRegex(
        @"^(internal|public)[a-z ]* (class|record|struct|enum|interface) (?<name>[A-Z]\w+)|(?<name>\w+)\(\s*this SagaState",
        RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"\b[A-Z]\w+")]
    private static partial Regex Word();
}

internal sealed record SagaSource(string Folder, string Name, HashSet<string> Declares, HashSet<string> Words);
