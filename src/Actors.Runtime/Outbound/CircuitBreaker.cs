namespace Actors.Outbound;

/// <summary>
/// Spares a destination that is unavailable. While it is open, there are no calls. Then one call tries whether the destination is back.
/// </summary>
internal sealed class CircuitBreaker(TimeProvider time)
{
    private const int FailuresMax = 5;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromHours(1);

    /// <summary>Calls that were turned away ask again within this time after the pause.</summary>
    private static readonly TimeSpan HeadStart = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private int _failures;
    private long _opened;
    private TimeSpan _pause;
    private bool _othersWait;

    /// <summary>Asks for a call. Returns how long to wait instead, or null.</summary>
    /// <param name="entered">Identifies the call.</param>
    /// <param name="yields">Lets waiting calls try first. A retry does, because it may be the cause of each pause.</param>
    internal TimeSpan? Enter(out long entered, bool yields = false)
    {
        lock (_lock)
        {
            entered = time.GetTimestamp();
            if (_pause == TimeSpan.Zero) return null;
            var left = _pause - time.GetElapsedTime(_opened, entered);
            if (yields && _othersWait) left += HeadStart;
            _othersWait |= !yields;
            if (left > TimeSpan.Zero) return left;

            // All others wait for the outcome of this call. If it has none, the next one tries after the same time.
            (_opened, _pause, _othersWait) = (entered, Pause, false);
            return null;
        }
    }

    internal void Succeed(long entered)
    {
        lock (_lock)
        {
            // A call from before the pause says nothing about what the destination has answered since.
            if (entered >= _opened) (_failures, _pause) = (0, TimeSpan.Zero);
        }
    }

    /// <summary>Counts a failure. The destination can choose the pause; otherwise there is one after several failures in a row.</summary>
    internal void Fail(long entered, TimeSpan? retryAfter, bool isRetry = false)
    {
        lock (_lock)
        {
            // The destination has taken other calls since this one first failed, so the pause that it asks for is about this one.
            if (isRetry && retryAfter is not null && _pause == TimeSpan.Zero) return;

            _failures++;
            if (retryAfter is null && _failures < FailuresMax) return;
            var (now, pause) = (time.GetTimestamp(), retryAfter ?? Pause);
            if (pause > PauseMax) pause = PauseMax;

            // An earlier call does not shorten the pause that the destination has asked for since. Only the one that tries it does.
            if (entered == _opened || pause > _pause - time.GetElapsedTime(_opened, now)) (_opened, _pause) = (now, pause);
        }
    }
}
