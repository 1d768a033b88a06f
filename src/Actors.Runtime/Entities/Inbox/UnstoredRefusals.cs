using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>
/// Reports the states and events of refusals that are not stored, because their sender retries the command. Without a receipt, each retry
/// would store them again.
/// </summary>
internal sealed partial class UnstoredRefusals
{
    private readonly ConcurrentDictionary<string, bool> _reported = [];

    /// <summary>Whether a refusal has a state or an event, which the caller's retry keeps from being written.</summary>
    internal static bool IsDropped(CommandCall call, EntityState? before, Decision<EntityState, CommandReply> decision)
    {
        if (!decision.Writes || !EntityReceipts.IsRetriedRefusal(call, decision.Reply)) return false;
        return !decision.Events.IsEmpty || !ReferenceEquals(decision.Next?.State, before?.State);
    }

    /// <summary>Logs a warning, once for each command of the entity type.</summary>
    internal void Report(ILogger logger, RecordKey key, string command)
    {
        if (_reported.TryAdd(command, true)) LogDropped(logger, command, key);
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The command '{Command}' of '{Key}' was refused with Recording or Emit. Neither takes effect, because the sender retries "
            + "after a refusal, as sends, the outbox and subscriptions do. To keep them, return Update(...) with a reply that says no.")]
    private static partial void LogDropped(ILogger logger, string command, RecordKey key);
}
