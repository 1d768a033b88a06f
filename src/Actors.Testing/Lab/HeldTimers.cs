namespace Actors.Testing.Lab;

/// <summary>The timeouts and delays of the saga under test. They end only when the lab fires them.</summary>
internal sealed class HeldTimers(LabClock clock) : TimeProvider
{
    private readonly Lock _gate = new();
    private readonly List<(HeldTimer Timer, DateTimeOffset At)> _set = [];

    public override long TimestampFrequency => clock.TimestampFrequency;

    /// <summary>When the first timer is due; null if none is set.</summary>
    internal DateTimeOffset? Next
    {
        get
        {
            lock (_gate) return _set.Min(entry => (DateTimeOffset?)entry.At);
        }
    }

    public override long GetTimestamp() => clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new HeldTimer(this, () => callback(state));
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Fires one timer that is due, so that the saga handles them in the same order in all runs.</summary>
    internal void FireOne()
    {
        HeldTimer? due;
        lock (_gate) due = _set.Find(entry => entry.At <= GetUtcNow()).Timer;
        due?.Fire();
    }

    private void Set(HeldTimer timer, TimeSpan dueTime)
    {
        lock (_gate)
        {
            _set.RemoveAll(entry => entry.Timer == timer);
            if (dueTime != Timeout.InfiniteTimeSpan) _set.Add((timer, GetUtcNow() + dueTime));
        }
    }

    private sealed class HeldTimer(HeldTimers timers, Action callback) : ITimer
    {
        private TimeSpan _period;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            _period = period > TimeSpan.Zero ? period : Timeout.InfiniteTimeSpan;
            timers.Set(this, dueTime);
            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }

        internal void Fire()
        {
            timers.Set(this, _period);
            callback();
        }
    }
}
