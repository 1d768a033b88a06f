using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.Contracts;

/// <summary>Logs the signs that the type of a state has changed without a declaration. Each once, because many entities show it.</summary>
internal static partial class StateWarnings
{
    private static readonly ConcurrentDictionary<(string Type, string Warning), bool> Logged = new();

    internal static void Log(ILogger logger, string entityType, IReadOnlyCollection<string>? warnings)
    {
        if (warnings is null) return;
        foreach (var warning in warnings)
        {
            if (Logged.TryAdd((entityType, warning), true)) LogChange(logger, entityType, warning);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The state of '{EntityType}' may have changed without a declaration. {Warning}")]
    private static partial void LogChange(ILogger logger, string entityType, string warning);
}
