namespace Actors.Cluster;

/// <summary>
/// A work item that shows whether the thread pool serves its global queue, and can keep one thread at that queue. README.md in this folder
/// has the argument.
/// </summary>
internal sealed class QueueKeeper : IThreadPoolWorkItem
{
    private const long NotRun = long.MaxValue;

    private volatile bool _isQueued;
    private volatile bool _keeps;
    private long _leastPending;

    /// <summary>Returns the fewest waiting items that it has seen since the last call, or null if it has not run.</summary>
    internal long? Take() => Interlocked.Exchange(ref _leastPending, NotRun) is var least and not NotRun ? least : null;

    /// <summary>Runs it once, or again and again until the next call.</summary>
    internal void Run(bool keeps)
    {
        _keeps = keeps;
        if (!_isQueued) Queue();
    }

    void IThreadPoolWorkItem.Execute()
    {
        var pending = ThreadPool.PendingWorkItemCount;
        if (pending < Volatile.Read(ref _leastPending)) Volatile.Write(ref _leastPending, pending);
        if (!_keeps)
        {
            _isQueued = false;
            return;
        }

        Thread.Sleep(1);
        Queue();
    }

    private void Queue()
    {
        _isQueued = true;
        ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
    }
}
