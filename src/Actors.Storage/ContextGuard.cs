using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Refuses the writes whose events would lose their context, because subscribers would then run without their tenant.</summary>
internal sealed partial class ContextGuard(Type store, ILogger logger)
{
    private bool _hasLogged;

    /// <summary>Call it for a store that does not keep the metadata of events.</summary>
    /// <exception cref="StoreOverloadedException">An event has a context. The commands that share its write may be repeated.</exception>
    internal void RefuseContext(RecordWrite write)
    {
        if (!write.Events.Any(static one => one.HasContext)) return;

        var fault = $"An event has a context, but {store.Name} does not keep the metadata of events. In your own storage, keep that "
            + "member and return true from KeepsEventMetadata. For PostgreSQL, the silo's log says why the column is missing.";
        if (!Interlocked.Exchange(ref _hasLogged, true)) LogRefused(fault);
        throw new StoreOverloadedException(fault);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A write was refused. {Fault} This is logged once.")]
    private partial void LogRefused(string fault);
}
