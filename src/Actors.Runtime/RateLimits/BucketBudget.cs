using Actors.Hosting;

namespace Actors.RateLimits;

/// <summary>Bounds the buckets of all shards in a silo.</summary>
internal sealed class BucketBudget(int max)
{
    // A bucket takes 28 bytes, and twice that right after its table has grown: a little over a quarter of this.
    private const int HeapBytesPerBucket = 200;
    private const int BucketsMax = 10_000_000;

    private int _count;

    internal int Max => max;

    internal static BucketBudget OfProcess() => new((int)Math.Min(ManagedHeap.LimitOfProcess / HeapBytesPerBucket, BucketsMax));

    internal bool TryAdd()
    {
        if (Interlocked.Increment(ref _count) <= max) return true;

        Interlocked.Decrement(ref _count);
        return false;
    }

    internal void Remove(int buckets) => Interlocked.Add(ref _count, -buckets);
}
