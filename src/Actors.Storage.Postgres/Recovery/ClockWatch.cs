using Microsoft.Extensions.Logging;

namespace Actors.Storage.Postgres;

/// <summary>Notices that the server's clock has jumped, or was read late. Receipts and events then look older than they are.</summary>
internal sealed partial class ClockWatch(string place, TimeProvider time, ILogger logger)
{
    // More than NTP corrects, and than an answer can take.
    private static readonly TimeSpan JumpMin = TimeSpan.FromMinutes(5);

    // The new time may be the right one, and the disk must not fill.
    private static readonly TimeSpan DoubtMax = TimeSpan.FromDays(1);

    // Half of the minute that subscriptions add to the age of the events that they need.
    private static readonly TimeSpan DelayMax = TimeSpan.FromSeconds(30);

    private (DateTimeOffset Clock, long Timestamp)? _trusted;
    private bool _isAhead;

    /// <summary>Takes a reading of the server's clock, and returns whether to delete by it. One call at a time.</summary>
    internal bool Trusts(DateTimeOffset clock)
    {
        var (before, timestamp) = _trusted ?? (clock, time.GetTimestamp());
        var passed = time.GetElapsedTime(timestamp);
        var jump = clock - before - passed;
        var isAhead = jump > JumpMin && passed < jump && passed < DoubtMax;
        if (isAhead && !_isAhead) LogJumped(place, Math.Round(jump.TotalMinutes));
        if (!isAhead) _trusted = (clock, time.GetTimestamp());
        _isAhead = isAhead;
        return !isAhead;
    }

    /// <summary>Whether a reading that arrives now is too late for a purge that was called at this timestamp.</summary>
    internal bool IsLate(long called)
    {
        var delay = time.GetElapsedTime(called);
        if (delay <= DelayMax) return false;

        LogLate(place, Math.Round(delay.TotalSeconds));
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} took {Seconds} s to answer. Old events are kept until it answers sooner.")]
    private partial void LogLate(string place, double seconds);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "{Place} has a clock that has jumped {Minutes} min forward. Timers are early, and a request can run again if it is "
            + "repeated near the end of its receipt. If the clock is wrong, set it back: no old receipt or event is deleted for as long "
            + "as the jump, up to a day.")]
    private partial void LogJumped(string place, double minutes);
}
