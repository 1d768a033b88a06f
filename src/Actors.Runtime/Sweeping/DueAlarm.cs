using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sweeping;

/// <summary>
/// Wakes a grain at a due time that is near, instead of with the sweep after it. It only makes things happen sooner: it does not keep its
/// activation, and the row stays due if it fails. Use it only on the grain's scheduler.
/// </summary>
internal sealed partial class DueAlarm(
    IGrainBase grain, RecordKey key, Func<Moment> now, Func<CancellationToken, Task> wake, AlarmLimits limits, ILogger logger)
{
    private IGrainTimer? _timer;
    private DateTimeOffset? _at;

    /// <summary>Whether a time has not come yet, and is near enough for the alarm.</summary>
    internal bool IsNear(DateTimeOffset at) => at - now().Utc is var left && left > TimeSpan.Zero && left <= limits.Horizon;

    /// <summary>Rings once at this time, instead of the last one, unless it is too far away. Null stops it.</summary>
    internal void Set(DateTimeOffset? at)
    {
        if (at - now().Utc > limits.Horizon) at = null;
        if (at == _at) return;
        _at = at;
        Arm();
    }

    private void Arm()
    {
        // Timers count whole milliseconds.
        var wait = _at - now().Utc is { } left
            ? TimeSpan.FromMilliseconds(Math.Ceiling(Math.Max(0, left.TotalMilliseconds)))
            : Timeout.InfiniteTimeSpan;
        var never = Timeout.InfiniteTimeSpan;
        if (_timer is not null) _timer.Change(wait, never);
        else _timer = grain.RegisterGrainTimer(RingAsync, new GrainTimerCreationOptions(wait, never) { Interleave = true });
    }

    private async Task RingAsync(CancellationToken cancellationToken)
    {
        await limits.Places.WaitAsync(CancellationToken.None);
        try
        {
            if (_at is null || cancellationToken.IsCancellationRequested || now().IsPaused) return;
            if (_at > now().Utc) Arm();
            else await wake(cancellationToken);
        }
        catch (RecordFaultException exception)
        {
            LogFailed(exception, key);
        }
        finally
        {
            limits.Places.Release();
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not write the due changes of '{Key}' on time. The next sweep will retry.")]
    private partial void LogFailed(Exception exception, RecordKey key);
}
