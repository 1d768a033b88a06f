using Actors.Hosting;

namespace Actors.Requests;

/// <summary>
/// The memory of all batches in a process. The size of a result is unknown before it arrives, and it is kept until its batch has been
/// answered. So the items in progress are limited by number, and the results by size.
/// </summary>
internal sealed class BatchMemory(IHeap heap) : IDisposable
{
    private const int PlacesMin = 2;
    private const int PlacesMax = 4096;

    // The largest result takes 3 MB while it arrives, so the items in progress take less than a fifth of the heap.
    private const long HeapPerPlace = 16 * 1024 * 1024;
    private const long ResultsPerHeap = 10;

    private readonly long _resultBytesMax = heap.Limit / ResultsPerHeap;
    private long _resultBytes;

    /// <summary>An item has one of these while it is in progress.</summary>
    internal SemaphoreSlim Places { get; } = new((int)Math.Clamp(heap.Limit / HeapPerPlace, PlacesMin, PlacesMax));

    internal bool IsFull => Volatile.Read(ref _resultBytes) >= _resultBytesMax;

    internal void Keep(long bytes) => Interlocked.Add(ref _resultBytes, bytes);

    internal void Release(long bytes) => Interlocked.Add(ref _resultBytes, -bytes);

    public void Dispose() => Places.Dispose();
}
