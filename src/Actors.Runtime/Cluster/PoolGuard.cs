namespace Actors.Cluster;

/// <summary>Applies <see cref="StarvationRule"/> to the thread pool of the process. Not thread-safe.</summary>
internal sealed class PoolGuard
{
    private readonly StarvationRule _rule = new();
    private readonly QueueKeeper _keeper = new();
    private int? _usualMaximum;

    /// <summary>Takes a sample and acts on it. Returns how many threads are taken, or null if the pool has enough.</summary>
    internal int? Step()
    {
        var sample = Sample() with { Left = _keeper.Take() };
        var next = _rule.Next(sample);
        if (_rule.Keeps) FixSize(next ?? sample.Minimum);
        else Release(next);
        _keeper.Run(_rule.Keeps);
        return _rule.Keeps ? sample.Threads : null;
    }

    /// <summary>Leaves the pool as it was found.</summary>
    internal void End()
    {
        _keeper.Run(keeps: false);
        Release(_rule.End(Sample()));
    }

    private static PoolSample Sample()
    {
        ThreadPool.GetMinThreads(out var minimum, out _);
        ThreadPool.GetMaxThreads(out var maximum, out _);
        ThreadPool.GetAvailableThreads(out var available, out _);
        return new PoolSample(ThreadPool.CompletedWorkItemCount, ThreadPool.PendingWorkItemCount, maximum - available, minimum);
    }

    // Both have no effect if the application has fixed the value in its runtime settings.
    private static void SetMinimum(int minimum)
    {
        ThreadPool.GetMinThreads(out _, out var completionPorts);
        ThreadPool.SetMinThreads(minimum, completionPorts);
    }

    private static void SetMaximum(int maximum)
    {
        ThreadPool.GetMaxThreads(out _, out var completionPorts);
        ThreadPool.SetMaxThreads(maximum, completionPorts);
    }

    /// <summary>.NET keeps trying other sizes. A loop would take each added thread, and the kept one would be removed.</summary>
    private void FixSize(int threads)
    {
        ThreadPool.GetMaxThreads(out var maximum, out _);
        _usualMaximum ??= maximum;
        SetMaximum(Math.Min(threads, _usualMaximum.Value));
        SetMinimum(threads);
    }

    private void Release(int? minimum)
    {
        if (_usualMaximum is { } maximum) SetMaximum(maximum);
        _usualMaximum = null;
        if (minimum is { } threads) SetMinimum(threads);
    }
}
