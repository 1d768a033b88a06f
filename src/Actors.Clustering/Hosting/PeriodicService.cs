using System.Diagnostics;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Hosting;

/// <summary>Repeats work until the host stops. A round that fails is logged as "Could not <paramref name="work"/>".</summary>
internal abstract partial class PeriodicService(string work, TimeProvider time, ILogger logger) : BackgroundService
{
    protected TimeProvider Time => time;

    protected ILogger Logger => logger;

    protected virtual LogLevel FailureLevel => LogLevel.Warning;

    protected virtual void OnFailed(Exception exception) => LogFailed(logger, FailureLevel, exception, work);

    /// <summary>Starts a round in every period, but never beside the one before.</summary>
    protected async Task RepeatAsync(
        Func<CancellationToken, Task> round, TimeSpan period, CancellationToken stopping, bool waitsFirst = false)
    {
        using var timer = new PeriodicTimer(period, TimerGrid.InPlaceOf(time));
        using var end = stopping.Register(timer.Dispose);
        if (waitsFirst) await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false);
        while (!stopping.IsCancellationRequested)
        {
            var started = TimeProvider.System.GetTimestamp();
            await TryAsync(round, stopping).ConfigureAwait(false);

            // Otherwise a database that is slow would be asked without a pause.
            var isOverdue = TimeProvider.System.GetElapsedTime(started) > period;
            if (isOverdue) await Task.Delay(period, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await timer.WaitForNextTickAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    protected async Task TryAsync(Func<CancellationToken, Task> round, CancellationToken stopping)
    {
        // The host may have been started within a trace.
        Activity.Current = null;
        try
        {
            await round(stopping).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // A stop makes calls fail in many ways. Another process, or the next start, continues.
            if (!stopping.IsCancellationRequested) OnFailed(exception);
        }
    }

    /// <summary>Waits until everything has started. A process that cannot start should log nothing but the cause.</summary>
    protected static Task WhenStartedAsync(IHostApplicationLifetime lifetime, CancellationToken stopping)
        => Task.WhenAny(Task.Delay(Timeout.Infinite, lifetime.ApplicationStarted), Task.Delay(Timeout.Infinite, stopping));

    [LoggerMessage(Message = "Could not {Work}. Retrying.")]
    private static partial void LogFailed(ILogger logger, LogLevel level, Exception exception, string work);
}
