using System.Diagnostics.CodeAnalysis;

namespace Actors.Attempts;

/// <summary>Lets one suspect run at a time: a step or a job that may be the cause of crashes.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle to release.")]
internal sealed class SuspectSeat(TimeProvider time)
{
    /// <summary>Short suspects pass within this time. The others stay in the store, where they take no room from other work.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _seat = new(1, 1);

    /// <summary>Returns the seat, which disposing frees; null if another suspect keeps it.</summary>
    /// <param name="limit">When the seat becomes free by itself. It can be infinite.</param>
    internal async Task<IDisposable?> TryTakeAsync(TimeSpan limit)
        => await _seat.WaitAsync(Patience).ConfigureAwait(false) ? new Taken(_seat, limit, time) : null;

    private sealed class Taken : IDisposable
    {
        private readonly ITimer _timer;
        private SemaphoreSlim? _seat;

        internal Taken(SemaphoreSlim seat, TimeSpan limit, TimeProvider time)
        {
            _seat = seat;
            _timer = time.CreateTimer(_ => Free(), state: null, limit, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _timer.Dispose();
            Free();
        }

        private void Free() => Interlocked.Exchange(ref _seat, null)?.Release();
    }
}
