namespace Actors.Storage.Memory;

/// <summary>Scans a <see cref="MemoryQueue"/> under the lock of its database.</summary>
internal sealed class MemoryQueueScanner(MemoryQueue queue, Lock gate, TimeProvider clock) : IQueueScanner
{
    public Task<QueueAnswer> ScanAsync(IReadOnlyList<QueueScan> scans, UnitSet? share, CancellationToken cancellationToken)
    {
        lock (gate)
        {
            var now = clock.GetUtcNow();
            return Task.FromResult(new QueueAnswer([.. scans.Select(scan => queue.Scan(scan, now))], now));
        }
    }

    public Task<(long Ready, long Later)> CountAsync(string kind, UnitSet? share, CancellationToken cancellationToken)
    {
        lock (gate) return Task.FromResult(queue.Count(kind, clock.GetUtcNow()));
    }
}
