namespace Actors.Storage.Memory;

/// <summary>The places of the records of <see cref="MemoryTables"/>, with the two indexes that the durable databases have.</summary>
internal sealed class MemoryQueue
{
    private static readonly Comparer<QueuedRecord> Order = Comparer<QueuedRecord>.Create(Compare);

    private readonly Dictionary<RecordKey, QueuedRecord> _places = [];

    // The line without a lane has all records of its kind.
    private readonly Dictionary<(string Kind, string? Lane), SortedSet<QueuedRecord>> _lines = [];

    /// <summary>Gives a record its place. Null takes it out of the queue.</summary>
    internal void Set(RecordKey key, QueuePlace? place)
    {
        if (_places.Remove(key, out var old))
        {
            Leave((key.Kind, null), old);
            if (old.Lane is not null) Leave((key.Kind, old.Lane), old);
        }

        if (place is not { } next) return;
        var record = new QueuedRecord(key.Key, QueuePlace.Truncate(next.ReadyAt), next.Lane);
        _places.Add(key, record);
        Join((key.Kind, null), record);
        if (record.Lane is not null) Join((key.Kind, record.Lane), record);
    }

    internal IReadOnlyList<QueuedRecord> Scan(QueueScan scan, DateTimeOffset now)
    {
        if (!_lines.TryGetValue((scan.Kind, scan.Lane), out var line)) return [];
        var start = new QueuedRecord(scan.Start.Key, scan.Start.ReadyAt, Lane: null);
        var last = line.Max!;
        if (Compare(start, last) >= 0) return [];

        HashSet<string> skipped = scan.Lane is null ? [.. scan.SkippedLanes] : [];
        return [.. line.GetViewBetween(start, last)
            .SkipWhile(record => Compare(record, start) == 0)
            .TakeWhile(record => record.ReadyAt <= now)
            .Where(record => record.Lane is null || !skipped.Contains(record.Lane))
            .Take(scan.Limit)];
    }

    internal (long Ready, long Later) Count(string kind, DateTimeOffset now)
    {
        if (!_lines.TryGetValue((kind, null), out var line)) return (0, 0);
        var ready = line.TakeWhile(record => record.ReadyAt <= now).Count();
        return (ready, line.Count - ready);
    }

    private static int Compare(QueuedRecord x, QueuedRecord y)
        => x.ReadyAt == y.ReadyAt ? Utf8KeyOrder.Compare(x.Key, y.Key) : x.ReadyAt.CompareTo(y.ReadyAt);

    private void Join((string Kind, string? Lane) name, QueuedRecord record)
    {
        if (!_lines.TryGetValue(name, out var line)) _lines[name] = line = new SortedSet<QueuedRecord>(Order);
        line.Add(record);
    }

    private void Leave((string Kind, string? Lane) name, QueuedRecord record)
    {
        var line = _lines[name];
        line.Remove(record);
        if (line.Count == 0) _lines.Remove(name);
    }
}
