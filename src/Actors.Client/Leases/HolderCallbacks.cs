using Microsoft.Extensions.Logging;

namespace Actors.Leases;

/// <summary>Runs the callbacks that the holder of a lock, a role or a partition has registered on its tokens.</summary>
internal static partial class HolderCallbacks
{
    /// <summary>Cancels a token before it returns. The callbacks run on another thread, and their exceptions are logged.</summary>
    internal static void CancelInBackground(this CancellationTokenSource source, ILogger? logger)
        => _ = ObserveAsync(source.CancelAsync(), logger);

    private static async Task ObserveAsync(Task callbacks, ILogger? logger)
    {
        try
        {
            await callbacks.ConfigureAwait(false);
        }
        catch (AggregateException failures) when (logger is not null)
        {
            foreach (var failure in failures.Flatten().InnerExceptions) LogFailed(logger, failure);
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A callback on the token of a lock, a role or a partition has thrown.")]
    private static partial void LogFailed(ILogger logger, Exception exception);
}
