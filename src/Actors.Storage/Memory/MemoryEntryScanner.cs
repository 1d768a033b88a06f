using Actors.Storage.Queries;

namespace Actors.Storage.Memory;

/// <summary>Scans the sorted entries of <see cref="MemoryTables"/>.</summary>
internal sealed class MemoryEntryScanner(MemoryTables tables, Lock gate, TimeProvider clock) : IEntryScanner
{
    public Task<List<ScannedEntry>[]> ScanAsync(IReadOnlyList<EntryScan> scans, UnitSet? share, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult<List<ScannedEntry>[]>([.. scans.Select(Read)]);
    }

    public Task<List<ScannedEntry>> ScanGroupsAsync(GroupScan scan, UnitSet? share, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(EntryGroups.Read(scan, Read));
    }

    public Task<long> CountAsync(EntryScan scan, UnitSet? share, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(tables.EntriesIn(scan.From, scan.To).Take(scan.Limit).LongCount());
    }

    private List<ScannedEntry> Read(EntryScan scan)
    {
        var now = clock.GetUtcNow();
        var first = tables.EntriesIn(scan.From, scan.To).Take(scan.Limit);
        return [.. first.Select(found => new ScannedEntry(found.Entry, found.Key.Key, now))];
    }
}
