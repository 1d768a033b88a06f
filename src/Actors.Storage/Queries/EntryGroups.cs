namespace Actors.Storage.Queries;

/// <summary>Makes a <see cref="GroupScan"/> of single scans, for the drivers whose database is in the process.</summary>
internal static class EntryGroups
{
    internal static List<ScannedEntry> Read(GroupScan scan, Func<EntryScan, List<ScannedEntry>> read)
    {
        List<ScannedEntry> found = [];
        var rest = scan.Range;
        for (var groups = 0; groups < scan.GroupsMax; groups++)
        {
            var next = read(rest);
            if (next.Count == 0) break;

            var group = next[0].Entry[..scan.NameLength];
            found.AddRange(next.TakeWhile(one => one.Entry.StartsWith(group, StringComparison.Ordinal)));
            rest = rest with { From = group + EntryTags.Top };
        }

        return found;
    }
}
