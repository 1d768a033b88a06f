using System.Text.Json;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sessions;

/// <summary>Wakes the locks of a session that has ended, so that they become free before another caller asks for them.</summary>
internal static partial class SessionSubjects
{
    private const int CallsMax = 16;
    private const int PageRows = 1000;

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

    /// <summary>Never throws. Reads all locks, to wake those that an earlier activation of the session has known.</summary>
    internal static async Task FindAndWakeAsync(
        string session, StoreListings store, IGrainFactory grains, ILogger logger, CancellationToken siloEnding)
    {
        var member = $"\"session\":{JsonSerializer.Serialize(session, ActorsJson.Options)}";
        var query = new RecordQuery { Kind = GrainTypes.Lock, Limit = PageRows };
        try
        {
            while (await store.PageAsync(query, siloEnding) is { Records: [.., var last] } page)
            {
                var held = page.Records.Where(record => record.State.Contains(member, StringComparison.Ordinal));
                await WakeAsync(held.Select(record => record.Key.Key), grains, logger, siloEnding);
                if (!page.HasMore) return;
                query = query with { After = last.Key };
            }
        }
        catch (Exception exception)
        {
            if (!siloEnding.IsCancellationRequested) LogNotFound(logger, exception, session);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Could not find the locks of the ended session '{Session}'. check_fence can accept their tokens until they are used.")]
    private static partial void LogNotFound(ILogger logger, Exception exception, string session);

    [LoggerMessage(Level = LogLevel.Debug, Message = "Could not tell the lock '{Name}' that a session has ended.")]
    private static partial void LogNotWoken(ILogger logger, Exception exception, string name);
}
