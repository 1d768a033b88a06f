namespace Actors.Hosting;

/// <summary>
/// Limits the work of a process that no caller waits for: deliveries and woken sagas. Only a few pieces compete with callers at a time, so a
/// burst becomes lag instead of latency.
/// </summary>
internal sealed class BackgroundBudget : IDisposable
{
    private const int TurnsPerProcessor = 4;

    /// <summary>Work that takes longer waits for a service. It needs no processor, and must not hold back other services' work.</summary>
    private static readonly TimeSpan TurnDuration = TimeSpan.FromMilliseconds(5);

    private static readonly int Turns = TurnsPerProcessor * Environment.ProcessorCount;

    private readonly SemaphoreSlim _turns = new(Turns);
    private readonly Lock _lock = new();
    private bool _isDisposed;

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _turns.Dispose();
        }
    }

    /// <summary>Waits for a turn, in the order of arrival. The turn ends when it is disposed, or after a few milliseconds.</summary>
    internal async Task<IDisposable> EnterAsync(CancellationToken cancellationToken)
    {
        await _turns.WaitAsync(cancellationToken).ConfigureAwait(false);
        return new Turn(this);
    }

    /// <summary>
    /// Waits for a turn only while work queues for the threads of this process, and otherwise returns null. Turns limit the rate of slow
    /// work, which a process that does nothing but handle events must not suffer.
    /// </summary>
    internal async Task<IDisposable?> EnterIfBusyAsync(CancellationToken cancellationToken)
        => ThreadPool.PendingWorkItemCount < Turns ? null : await EnterAsync(cancellationToken).ConfigureAwait(false);

    private void Release()
    {
        lock (_lock)
        {
            if (!_isDisposed) _turns.Release();
        }
    }

    private sealed class Turn : IDisposable
    {
        private readonly ITimer _timer;
        private BackgroundBudget? _budget;

        internal Turn(BackgroundBudget budget)
        {
            _budget = budget;

            // Processor time passes even while a test holds the silo's clock.
            _timer = TimeProvider.System.CreateTimer(static turn => ((Turn)turn!).End(), this, TurnDuration, Timeout.InfiniteTimeSpan);
        }

        public void Dispose()
        {
            _timer.Dispose();
            End();
        }

        private void End() => Interlocked.Exchange(ref _budget, null)?.Release();
    }
}
