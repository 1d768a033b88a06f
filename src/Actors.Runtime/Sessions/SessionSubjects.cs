using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Sessions;

/// <summary>Wakes the locks of a session that has ended, so that they become free before another caller asks for them.</summary>
internal static partial class SessionSubjects
{
    private const int CallsMax = 16;

    /// <summary>Never throws. A lock that misses this asks the session when it is next wanted, checked or due.</summary>
    internal static async Task WakeAsync(IEnumerable<string> names, IGrainFactory grains, ILogger logger, CancellationToken siloEnding)
    {
        foreach (var some in names.Chunk(CallsMax))
        {
            if (siloEnding.IsCancellationRequested) return;
            await Task.WhenAll(some.Select(WakeOneAsync));
        }

        async Task WakeOneAsync(string name)
        {
            try
            {
                await grains.GetRecordGrain<IRecordGrain>(GrainTypes.Lock, name).WakeAsync(siloEnding);
            }
            catch (Exception exception)
            {
                LogNotWoken(logger, exception, name);
            }
        }
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not tell the lock '{Name}' that a session has ended.")]
    private static partial void LogNotWoken(ILogger logger, Exception exception, string name);
}
