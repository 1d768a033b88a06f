using System.Diagnostics;

namespace Actors.Hosting;

/// <summary>
/// Lets data be read into memory only while there is room. Its size is unknown before it is read, so only as many loads run at a time as
/// would fit if all had the largest size.
/// </summary>
internal abstract class LoadGate(MemoryGuard memory, IHeap heap, long heapPerLoad) : IDisposable
{
    private const int LoadsMin = 2;
    private const int LoadsMax = 4096;

    // A database that does not answer must not take all places from the others.
    private static readonly TimeSpan PlaceMax = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _places = new((int)Math.Clamp(heap.Limit / heapPerLoad, LoadsMin, LoadsMax));

    /// <summary>Runs a load on the caller's scheduler. Returns false, without running it, if there is no room.</summary>
    internal async Task<bool> TryLoadAsync(Func<CancellationToken, Task> load, CancellationToken cancellationToken)
    {
        Task loading;
        var started = Stopwatch.GetTimestamp();
        await _places.WaitAsync(cancellationToken).ConfigureAwait(true);
        try
        {
            if (!await memory.WaitForRoomAsync(Stopwatch.GetElapsedTime(started)).ConfigureAwait(true)) return false;
            loading = load(cancellationToken);
            await loading.WaitAsync(PlaceMax, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        finally
        {
            _places.Release();
        }

        await loading.ConfigureAwait(true);
        return true;
    }

    public void Dispose() => _places.Dispose();
}

/// <summary>The largest state takes 4 MB while it is read, so the records being loaded take at most a quarter of the heap.</summary>
internal sealed class RecordLoadGate(MemoryGuard memory, IHeap heap) : LoadGate(memory, heap, heapPerLoad: 16 * 1024 * 1024);

/// <summary>A page of 4 MB takes over 20 MB on its way from rows to a reply.</summary>
internal sealed class PageLoadGate(MemoryGuard memory, IHeap heap) : LoadGate(memory, heap, heapPerLoad: 128 * 1024 * 1024);
