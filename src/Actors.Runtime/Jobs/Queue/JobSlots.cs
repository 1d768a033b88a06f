using Microsoft.Extensions.Options;

namespace Actors.Jobs;

/// <summary>Limits the attempts that run on this silo, for each class and for all together. Classes that wait take turns.</summary>
internal sealed class JobSlots(IOptions<JobQueueOptions> options)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, Line> _lines = [];
    private int _running;
    private long _grants;

    /// <summary>The limit for all classes together.</summary>
    internal int SiloMax { get; } = options.Value.ConcurrencyMax;

    /// <summary>Whether a class that uses some slots may use another one, while all classes together use a number of them.</summary>
    internal bool Allows(JobLimits limits, int ofClass, int ofSilo)
    {
        if (ofClass >= limits.ConcurrencyMax) return false;
        if (ofClass == 0 || limits.DeclaresConcurrency) return true;
        return ofSilo < SiloMax;
    }

    internal int RunningOf(JobClass job)
    {
        lock (_lock) return LineOf(job).Running;
    }

    /// <summary>Returns a slot, which disposing frees. Returns null if the wait is too long, or is interrupted.</summary>
    internal async Task<IDisposable?> TakeAsync(JobClass job, TimeSpan patience, CancellationToken interrupted)
    {
        Line line;
        LinkedListNode<TaskCompletionSource<Slot>> waiter;
        lock (_lock)
        {
            line = LineOf(job);
            if (Allows(job.Limits, line.Running, _running)) return Grant(line);
            waiter = line.Waiters.AddLast(new TaskCompletionSource<Slot>(TaskCreationOptions.RunContinuationsAsynchronously));
        }

        Task granting = waiter.Value.Task;
        await granting.WaitAsync(patience, TimeProvider.System, interrupted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_lock)
        {
            if (!granting.IsCompleted)
            {
                line.Waiters.Remove(waiter);
                return null;
            }
        }

        return await waiter.Value.Task.ConfigureAwait(false);
    }

    private Line LineOf(JobClass job)
    {
        if (!_lines.TryGetValue(job.Name, out var line)) _lines[job.Name] = line = new Line(job.Limits);
        return line;
    }

    private Slot Grant(Line line)
    {
        _running++;
        line.Running++;
        line.LastGrant = ++_grants;
        return new Slot(this, line);
    }

    private void Release(Line freed)
    {
        lock (_lock)
        {
            _running--;
            freed.Running--;
            while (FindNext() is { Waiters.First: { } waiter } line)
            {
                line.Waiters.Remove(waiter);
                waiter.Value.SetResult(Grant(line));
            }
        }
    }

    private Line? FindNext() => _lines.Values
        .Where(line => line.Waiters.Count > 0 && Allows(line.Limits, line.Running, _running))
        .MinBy(line => (line.Running, line.LastGrant));

    private sealed class Line(JobLimits limits)
    {
        internal JobLimits Limits => limits;

        internal LinkedList<TaskCompletionSource<Slot>> Waiters { get; } = [];

        internal int Running { get; set; }

        internal long LastGrant { get; set; }
    }

    private sealed class Slot(JobSlots slots, Line line) : IDisposable
    {
        public void Dispose() => slots.Release(line);
    }
}
