using Microsoft.Extensions.Logging;

namespace Actors.Schedules;

/// <summary>
/// Tells one schedule when the saga ends that its next run waits for. It runs on the grain's scheduler. It is only a hint: the grain asks
/// the saga again, and a sweep replaces a watch that was lost.
/// </summary>
internal sealed partial class SagaWatch(EarlierRuns runs, Func<Task> onEnded, ILogger logger)
{
    private ScheduledSaga? _saga;
    private CancellationTokenSource? _stop;

    /// <summary>Watches this saga instead of the former one. Null ends the watch.</summary>
    internal void Follow(ScheduledSaga? saga)
    {
        if (saga == _saga) return;
        var former = _stop;
        (_saga, _stop) = (saga, null);
        former?.Cancel();
        if (saga is not null) _ = WatchAsync(saga);
    }

    private async Task WatchAsync(ScheduledSaga saga)
    {
        using var stop = new CancellationTokenSource();
        _stop = stop;
        try
        {
            await runs.WaitForEndAsync(saga, stop.Token);
        }
        catch (Exception exception)
        {
            if (!stop.IsCancellationRequested) LogLost(logger, exception, saga.Definition, saga.Id);
            return;
        }
        finally
        {
            if (_stop == stop) (_saga, _stop) = (null, null);
        }

        await onEnded();
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "A schedule could not watch '{Definition}/{Id}'. The next sweep asks again.")]
    private static partial void LogLost(ILogger logger, Exception exception, string definition, string id);
}
