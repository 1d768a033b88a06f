namespace Actors.Hosting;

/// <summary>The heap of a process, as <see cref="MemoryGuard"/> sees it.</summary>
internal interface IHeap
{
    /// <summary>The size at which allocations fail, in bytes.</summary>
    long Limit { get; }

    /// <summary>The bytes in use now, garbage included.</summary>
    long Used { get; }

    /// <summary>Removes recent garbage, which is cheap.</summary>
    void CollectYoung();

    /// <summary>Removes all garbage.</summary>
    Task CollectAllAsync();
}

/// <summary>The heap of .NET's garbage collector.</summary>
internal sealed class ManagedHeap : IHeap
{
    private const long SmallLimit = 512 * 1024 * 1024;

    private static readonly TimeSpan PollPeriod = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(30);

    // Measuring takes the collector's lock, which is too slow for every request.
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(1);

    private long _used;
    private long _measuredAt;

    /// <summary><c>GCHeapHardLimit</c>, or 75 % of a container's memory limit, or the memory of the machine.</summary>
    internal static long LimitOfProcess { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    public long Limit => LimitOfProcess;

    public long Used => TimeProvider.System.GetElapsedTime(Volatile.Read(ref _measuredAt)) < AgeMax ? Volatile.Read(ref _used) : Measure();

    public void CollectYoung()
    {
        GC.Collect(1);
        Measure();
    }

    public async Task CollectAllAsync()
    {
        // Gaps and free regions count against the limit too. A small heap cannot afford them, and is compacted in a fraction of a second.
        if (Limit <= SmallLimit) GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        else await CollectInBackgroundAsync().ConfigureAwait(false);
        Measure();
    }

    /// <summary>Stopping all threads for a large heap would delay renewals, and the answers to other silos' probes.</summary>
    private static async Task CollectInBackgroundAsync()
    {
        var before = LastFullCollection();
        GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false);
        var started = TimeProvider.System.GetTimestamp();
        while (LastFullCollection() == before && TimeProvider.System.GetElapsedTime(started) < WaitMax)
        {
            await Task.Delay(PollPeriod).ConfigureAwait(false);
        }
    }

    private long Measure()
    {
        var used = GC.GetTotalMemory(forceFullCollection: false);
        Volatile.Write(ref _used, used);
        Volatile.Write(ref _measuredAt, TimeProvider.System.GetTimestamp());
        return used;
    }

    private static long LastFullCollection()
        => Math.Max(GC.GetGCMemoryInfo(GCKind.Background).Index, GC.GetGCMemoryInfo(GCKind.FullBlocking).Index);
}
