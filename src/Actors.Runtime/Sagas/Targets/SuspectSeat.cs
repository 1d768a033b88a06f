using System.Diagnostics.CodeAnalysis;

namespace Actors.Sagas.Targets;

/// <summary>Lets one <see cref="SagaSuspects">suspect</see> run on this silo at a time.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle to release.")]
internal sealed class SuspectSeat
{
    /// <summary>Short suspects pass within this time. The others stay in the store, where they take no room from other work.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private readonly SemaphoreSlim _seat = new(1, 1);

    /// <summary>Returns the seat, which disposing frees; null if another suspect keeps it.</summary>
    internal async Task<IDisposable?> TryTakeAsync() => await _seat.WaitAsync(Patience).ConfigureAwait(false) ? new Taken(_seat) : null;

    private sealed class Taken(SemaphoreSlim seat) : IDisposable
    {
        public void Dispose() => seat.Release();
    }
}
