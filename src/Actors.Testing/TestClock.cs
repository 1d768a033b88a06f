using Actors.Records;

namespace Actors.Testing;

/// <summary>The machine's clock, which a test can move forward. It keeps running, so that timeouts and retries work as usual.</summary>
internal sealed class TestClock : TimeProvider, ISharedClock
{
    private readonly Lock _gate = new();
    private readonly HashSet<MovableTimer> _timers = [];
    private readonly long _start = System.GetTimestamp();
    private long _movedTicks;

    public override long TimestampFrequency => System.TimestampFrequency;

    private TimeSpan Moved => new(Interlocked.Read(ref _movedTicks));

    private TimeSpan Elapsed => System.GetElapsedTime(_start) + Moved;

    public override DateTimeOffset GetUtcNow() => System.GetUtcNow() + Moved;

    public override long GetTimestamp() => System.GetTimestamp() + (long)(Moved.TotalSeconds * TimestampFrequency);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new MovableTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the clock. All timers that are due then fire now, periodic ones once.</summary>
    internal void Advance(TimeSpan time)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(time, TimeSpan.Zero);
        lock (_gate)
        {
            Interlocked.Add(ref _movedTicks, time.Ticks);
            foreach (var timer in _timers) timer.Schedule();
        }
    }

    private sealed class MovableTimer : ITimer
    {
        private readonly TestClock _clock;
        private readonly TimerCallback _callback;
        private readonly object? _state;
        private readonly ITimer _inner;
        private TimeSpan? _dueAt;
        private TimeSpan _period;

        internal MovableTimer(TestClock clock, TimerCallback callback, object? state)
        {
            (_clock, _callback, _state) = (clock, callback, state);
            _inner = System.CreateTimer(static timer => ((MovableTimer)timer!).Fire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (_clock._gate)
            {
                _period = period;
                return SetDue(dueTime);
            }
        }

        public void Dispose()
        {
            Forget();
            _inner.Dispose();
        }

        public ValueTask DisposeAsync()
        {
            Forget();
            return _inner.DisposeAsync();
        }

        /// <summary>Sets the machine's timer to what is left. Call it with the lock of the clock.</summary>
        internal bool Schedule()
        {
            var left = _dueAt!.Value - _clock.Elapsed;

            // The machine's timer counts whole milliseconds.
            return _inner.Change(left > TimeSpan.Zero ? TimeSpan.FromMilliseconds(Math.Ceiling(left.TotalMilliseconds)) : TimeSpan.Zero, Timeout.InfiniteTimeSpan);
        }

        private bool SetDue(TimeSpan dueTime)
        {
            if (dueTime == Timeout.InfiniteTimeSpan)
            {
                _dueAt = null;
                _clock._timers.Remove(this);
                return _inner.Change(dueTime, Timeout.InfiniteTimeSpan);
            }

            _dueAt = _clock.Elapsed + dueTime;
            _clock._timers.Add(this);
            return Schedule();
        }

        private void Forget()
        {
            lock (_clock._gate) SetDue(Timeout.InfiniteTimeSpan);
        }

        private void Fire()
        {
            lock (_clock._gate)
            {
                if (_dueAt is not { } due) return;
                if (due > _clock.Elapsed)
                {
                    Schedule();
                    return;
                }

                SetDue(_period > TimeSpan.Zero ? _period : Timeout.InfiniteTimeSpan);
            }

            _callback(_state);
        }
    }
}
