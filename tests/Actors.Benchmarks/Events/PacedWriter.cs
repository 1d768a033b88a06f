using System.Diagnostics;
using Actors.Benchmarks.Load;

namespace Actors.Benchmarks.Events;

/// <summary>Calls on a fixed schedule. After a slow call it catches up, so that it offers the same rate to every side.</summary>
/// <param name="writer">Makes the calls.</param>
/// <param name="first">When the first call is due, from now.</param>
/// <param name="interval">The time between two calls.</param>
internal sealed class PacedWriter(ICaller writer, TimeSpan first, TimeSpan interval) : ICaller
{
    private readonly long _started = Stopwatch.GetTimestamp();
    private TimeSpan _due = first;

    public async Task CallAsync()
    {
        var early = _due - Stopwatch.GetElapsedTime(_started);
        _due += interval;
        if (early > TimeSpan.Zero) await Task.Delay(early);
        await writer.CallAsync();
    }
}
