using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Notices a wrapper that has passed its <see cref="WrapperProbe"/>, but drops the epoch of other writes.</summary>
internal sealed partial class WrapperWatch(IRecordStore store, RecordStore wrapped)
{
    private const string Fault = "Your IRecordDatabase or IRecordStore has rebuilt a write, so it cannot be used after a restore. "
        + "Copy a RecordWrite with 'with'.";

    private bool _dropsEpochs;

    internal async Task<WriteResult> CommitAsync(RecordWrite write)
    {
        if (_dropsEpochs && write.Epoch > 0) throw new StoreOverloadedException(Fault);
        var isChecked = false;
        var result = await store.CommitAsync(write with { OnEpochChecked = () => isChecked = true }).ConfigureAwait(false);
        if (isChecked || !wrapped.WasRead || result != WriteResult.Committed) return result;
        if (!Interlocked.Exchange(ref _dropsEpochs, true)) LogDropped(wrapped.Logger);

        // After a recovery, the record has got a version from before it, which no caller may see.
        return write.Epoch > 0 ? throw new CommitUnknownException(new InvalidOperationException(Fault)) : result;
    }

    [LoggerMessage(Level = LogLevel.Error, Message = Fault)]
    private static partial void LogDropped(ILogger logger);
}
