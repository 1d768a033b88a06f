using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Notices a wrapper that has passed its <see cref="WrapperProbe"/>, but rebuilds other writes.</summary>
internal sealed partial class WrapperWatch(IRecordStore store, RecordStore wrapped)
{
    private const string Fault = "Your IRecordDatabase or IRecordStore has rebuilt a write or an event. Loops of events are not "
        + $"stopped then, and it cannot be used after a restore. {WrapperProbe.CopyRemedy}";

    private bool _rebuilds;

    internal async Task<WriteResult> CommitAsync(RecordWrite write)
    {
        if (_rebuilds && write.Epoch > 0) throw new StoreOverloadedException(Fault);
        var isWhole = false;
        var result = await store.CommitAsync(write with { OnEpochChecked = seen => isWhole = seen.IsCopyOf(write) }).ConfigureAwait(false);
        if (isWhole || !wrapped.IsInUse || result != WriteResult.Committed) return result;
        if (!Interlocked.Exchange(ref _rebuilds, true)) LogRebuilt(wrapped.Logger);

        // After a recovery, the record may have got a version from before it, which no caller may see.
        return write.Epoch > 0 ? throw new CommitUnknownException(new InvalidOperationException(Fault)) : result;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = Fault)]
    private static partial void LogRebuilt(ILogger logger);
}
