using Microsoft.Extensions.Logging;

namespace Actors.Leases;

/// <summary>
/// The deadline of a lease on the holder's own monotonic clock, counted from when the last acknowledged renewal was <em>sent</em>. It
/// has its own timer, so a hanging call cannot delay it. The timer checks the clock every second, because timers stop while the machine
/// sleeps and the clock (<see cref="BootTimeProvider"/>) does not. A deadline that has passed never moves again.
/// </summary>
internal sealed class HolderDeadline : IDisposable
{
    private static readonly TimeSpan TickMin = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan TickMax = TimeSpan.FromSeconds(1);

    private readonly TimeProvider _time;
    private readonly ILogger? _logger;
    private readonly CancellationTokenSource _passed = new();
    private readonly Lock _lock = new();
    private readonly ITimer _timer;
    private long _deadline;
    private bool _ended;

    /// <param name="time">The holder's clock. Only its monotonic side is used.</param>
    /// <param name="deadline">A timestamp of <paramref name="time"/>; see <see cref="After"/>.</param>
    /// <param name="logger">Gets the exceptions of the callbacks of <see cref="Passed"/>.</param>
    internal HolderDeadline(TimeProvider time, long deadline, ILogger? logger = null)
    {
        _logger = logger;
        _time = time;
        _deadline = deadline;
        Passed = _passed.Token;
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        OnTimer();
    }

    /// <summary>Cancelled when the deadline has passed.</summary>
    internal CancellationToken Passed { get; }

    /// <summary>The time until the deadline; zero if it has passed.</summary>
    internal TimeSpan Remaining
    {
        get
        {
            lock (_lock) return _ended ? TimeSpan.Zero : Left();
        }
    }

    /// <summary>Returns the timestamp that is <paramref name="span"/> after another one, or before it if the span is negative.</summary>
    internal static long After(TimeProvider time, long timestamp, TimeSpan span)
        => timestamp + (long)(span.TotalSeconds * time.TimestampFrequency);

    /// <summary>Moves the deadline after a renewal. A response that arrives after the deadline changes nothing.</summary>
    internal void Move(long deadline)
    {
        lock (_lock)
        {
            if (!_ended && Left() > TimeSpan.Zero && deadline > _deadline) _deadline = deadline;
        }
    }

    /// <summary>Ends the lease before its deadline, because it is known to have ended.</summary>
    internal void End()
    {
        lock (_lock)
        {
            if (_ended) return;
            _ended = true;
        }

        // Callbacks are user code: they run on another thread. The token is cancelled before this returns.
        _passed.CancelInBackground(_logger);
    }

    /// <summary>Stops the timer, because the lease was released.</summary>
    public void Dispose()
    {
        lock (_lock) _ended = true;
        _timer.Dispose();
    }

    private TimeSpan Left()
    {
        var left = _time.GetElapsedTime(_time.GetTimestamp(), _deadline);
        return left < TimeSpan.Zero ? TimeSpan.Zero : left;
    }

    private void OnTimer()
    {
        lock (_lock)
        {
            if (_ended) return;

            // A renewal may have moved the deadline since the timer was set.
            var left = Left();
            if (left > TimeSpan.Zero)
            {
                _timer.Change(left < TickMin ? TickMin : left < TickMax ? left : TickMax, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        End();
    }
}
