using Actors.Storage.Queries;

namespace Actors.Storage.Memory;

/// <summary>Finds the keys of records by a tag or by a viewer.</summary>
internal sealed class MemoryTags
{
    private readonly Dictionary<string, HashSet<RecordKey>> _tagged = [];
    private readonly Dictionary<string, HashSet<RecordKey>> _unownedByKind = [];

    /// <summary>Call it for each write. A record that does not exist is null.</summary>
    internal void Replace(StoredRecord? before, StoredRecord? after)
    {
        if (before is not null && after is not null && before.Tags.SequenceEqual(after.Tags)) return;
        foreach (var (sets, name) in SetsOf(before))
        {
            sets[name].Remove(before!.Key);
            if (sets[name].Count == 0) sets.Remove(name);
        }

        foreach (var (sets, name) in SetsOf(after))
        {
            if (!sets.TryGetValue(name, out var keys)) sets[name] = keys = [];
            keys.Add(after!.Key);
        }
    }

    /// <summary>Returns the keys that a query's viewer sees, or else those with its tag. Null if it has neither.</summary>
    internal IEnumerable<RecordKey>? Find(RecordQuery query)
    {
        if (query.Viewer is not { } viewer) return query.Tag is { } tag && !EntryTags.IsEntry(tag) ? With(tag) : null;
        return With(viewer).Concat(_unownedByKind.Where(kind => query.HasKind(kind.Key)).SelectMany(kind => kind.Value));
    }

    private HashSet<RecordKey> With(string tag) => _tagged.GetValueOrDefault(tag) ?? [];

    private IEnumerable<(Dictionary<string, HashSet<RecordKey>> Sets, string Name)> SetsOf(StoredRecord? record)
    {
        if (record is null) yield break;
        foreach (var tag in record.Tags.Where(tag => !EntryTags.IsEntry(tag)).Distinct()) yield return (_tagged, tag);
        if (OwnerTags.IsUnowned(record.Key.Kind, record.Tags)) yield return (_unownedByKind, record.Key.Kind);
    }
}
