using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Refuses the writes whose events would lose their context, because subscribers would then run without their tenant.</summary>
internal sealed partial class ContextGuard(ILogger logger)
{
    private const string Fault = "An event has a context, but the table of events lacks the column 'metadata'. The silo's log says why.";

    private bool _hasLogged;

    /// <summary>Call it for a store that does not keep the metadata of events.</summary>
    /// <exception cref="StoreOverloadedException">An event has a context. The commands that share its write may be repeated.</exception>
    internal void RefuseContext(RecordWrite write)
    {
        if (!write.Events.Any(static one => one.HasContext)) return;

        if (!Interlocked.Exchange(ref _hasLogged, true)) LogRefused(Fault);
        throw new StoreOverloadedException(Fault);
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "A write was refused. {Fault} This is logged once.")]
    private partial void LogRefused(string fault);
}
