using System.Collections.Immutable;

namespace Actors.Storage.Queries;

/// <summary>
/// Index entries are tags that begin with a control character, which users' tags cannot have. An indexed row has exactly one for each
/// index. See src/Actors.Runtime/Entities/Queries/README.md.
/// </summary>
internal static class EntryTags
{
    /// <summary>The status of the rows that need entries.</summary>
    internal const string Status = "present";

    /// <summary>With a kind and a key, it fits into an entry of a B-tree of PostgreSQL.</summary>
    internal const int LengthMax = 1900;

    /// <summary>Sorts after every character of an entry.</summary>
    internal const string Top = "\u007F";

    private const char Lead = '\u0001';

    /// <summary>The beginning of all entries of an index.</summary>
    internal static string Of(string index) => Lead + index;

    /// <summary>The beginning of the entries that have values.</summary>
    internal static string Values(string index) => $"{Lead}{index}=";

    /// <summary>The entry of a row whose state could not be read.</summary>
    internal static string Unreadable(string index) => $"{Lead}{index}?";

    internal static bool IsEntry(string tag) => tag.StartsWith(Lead);

    /// <summary>Returns a row's entry for an index, or null if it has none.</summary>
    internal static string? Find(ImmutableArray<string> tags, string index)
    {
        var start = Of(index);
        return tags.FirstOrDefault(tag => tag.StartsWith(start, StringComparison.Ordinal));
    }
}
