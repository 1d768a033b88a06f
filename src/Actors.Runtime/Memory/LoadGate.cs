using System.Diagnostics;
using Actors.Hosting;

namespace Actors.Memory;

/// <summary>
/// Lets records be read into memory only while there is room. A record's size is unknown before it is read, so only as many are read at
/// a time as would fit if all had the largest size.
/// </summary>
internal sealed class LoadGate(MemoryGuard memory, IHeap heap) : IDisposable
{
    // The largest state takes 4 MB while it is read, so the loads in progress take at most a quarter of the heap.
    private const long HeapPerLoad = 16 * 1024 * 1024;
    private const int LoadsMin = 8;
    private const int LoadsMax = 4096;

    // A database that does not answer must not take all places from the others.
    private static readonly TimeSpan PlaceMax = TimeSpan.FromSeconds(1);

    private readonly SemaphoreSlim _places = new((int)Math.Clamp(heap.Limit / HeapPerLoad, LoadsMin, LoadsMax));

    /// <summary>Runs a load on the caller's scheduler. Returns false, without running it, if there is no room.</summary>
    internal async Task<bool> TryLoadAsync(Func<CancellationToken, Task> load, CancellationToken cancellationToken)
    {
        Task loading;
        var started = Stopwatch.GetTimestamp();
        await _places.WaitAsync(cancellationToken);
        try
        {
            if (!await memory.WaitForRoomAsync(Stopwatch.GetElapsedTime(started))) return false;
            loading = load(cancellationToken);
            await loading.WaitAsync(PlaceMax, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
        finally
        {
            _places.Release();
        }

        await loading;
        return true;
    }

    public void Dispose() => _places.Dispose();
}
