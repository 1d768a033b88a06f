using System.Collections.Concurrent;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Runs all work of a history on the calling thread, and is its clock. So a seed always leads to the same order.</summary>
internal sealed class HistoryLoop : TimeProvider
{
    internal const ConfigureAwaitOptions WithoutThrowing =
        ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext;

    // Cancelling a token can queue work and dispose timers from another thread.
    private readonly ConcurrentQueue<Action> _work = [];
    private readonly List<LoopTimer> _timers = [];
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private DateTimeOffset _now = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    internal DateTimeOffset? NextTimerAt => FindNextTimer()?.DueAt;

    public override long GetTimestamp() => _now.UtcTicks;

    public override DateTimeOffset GetUtcNow() => _now;

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new LoopTimer(this, () => callback(state), _now + dueTime);
        if (dueTime == Timeout.InfiniteTimeSpan) return timer;

        // The thread pool sets the timer that drops a method's late result, at no certain step. So a history keeps that result.
        if (Environment.CurrentManagedThreadId != _thread) return timer;

        lock (_timers) _timers.Add(timer);
        return timer;
    }

    /// <summary>Queues work of the history itself. Its continuations would otherwise run on the thread pool.</summary>
    internal void Start(Func<Task> work)
        => _ = Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, new Scheduler(this));

    internal void MoveTo(DateTimeOffset time) => _now = time > _now ? time : _now;

    internal void FireNextTimer()
    {
        var timer = FindNextTimer()!;
        timer.Dispose();
        MoveTo(timer.DueAt);
        timer.Fire();
    }

    internal void DropTimers()
    {
        lock (_timers) _timers.Clear();
    }

    /// <summary>Runs the oldest queued work. Returns false if there is none.</summary>
    internal bool RunOne()
    {
        if (!_work.TryDequeue(out var work)) return false;
        work();
        return true;
    }

    private LoopTimer? FindNextTimer()
    {
        lock (_timers) return _timers.MinBy(timer => timer.DueAt);
    }

    /// <summary>The scheduler of one activation.</summary>
    internal sealed class Scheduler(HistoryLoop loop) : TaskScheduler
    {
        /// <summary>Whether the activation has ended. Its work is then dropped.</summary>
        internal bool IsDead { get; set; }

        protected override IEnumerable<Task> GetScheduledTasks() => [];

        protected override void QueueTask(Task task) => loop._work.Enqueue(() => _ = IsDead || TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued)
            => !taskWasPreviouslyQueued && Current == this && TryExecuteTask(task);
    }

    private sealed record LoopTimer(HistoryLoop Loop, Action Fire, DateTimeOffset DueAt) : ITimer
    {
        public bool Change(TimeSpan dueTime, TimeSpan period) => throw new NotSupportedException();

        public void Dispose()
        {
            lock (Loop._timers) Loop._timers.RemoveAll(timer => ReferenceEquals(timer, this));
        }

        public ValueTask DisposeAsync()
        {
            Dispose();
            return default;
        }
    }
}
