using Actors.Hosting;

namespace Actors.RateLimits;

/// <summary>Bounds the buckets of all shards in a silo, so that no limit can take the room of the others.</summary>
internal sealed class BucketBudget(int max)
{
    // A bucket takes 36 bytes, and twice that right after its table has grown: a little over a third of this.
    private const int HeapBytesPerBucket = 200;
    private const int BucketsMax = 10_000_000;

    /// <summary>A limit gets no more buckets than this many times the room that is left.</summary>
    private const long ShareFactor = 8;

    private readonly Lock _gate = new();
    private readonly Dictionary<int, int> _countByLimit = [];
    private int _count;

    internal int Max => max;

    internal static BucketBudget OfProcess() => new((int)Math.Min(ManagedHeap.LimitOfProcess / HeapBytesPerBucket, BucketsMax));

    /// <summary>Callers choose the names, so only a hash of each is kept. It has the process's random seed.</summary>
    internal static int IdOf(string? limitName) => limitName?.GetHashCode(StringComparison.Ordinal) ?? 0;

    internal bool TryAdd(int limitId)
    {
        lock (_gate)
        {
            var held = _countByLimit.GetValueOrDefault(limitId);
            if (held >= ShareFactor * (max - _count)) return false;

            _countByLimit[limitId] = held + 1;
            _count++;
            return true;
        }
    }

    internal void Remove(int limitId)
    {
        lock (_gate)
        {
            _count--;
            if (--_countByLimit[limitId] == 0) _countByLimit.Remove(limitId);
        }
    }
}
