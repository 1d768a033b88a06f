using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>Reports a key that is used in two contexts, because one of their values may be a tenant that was not declared.</summary>
internal sealed partial class KeyContexts(ILogger<KeyContexts> logger)
{
    private readonly ConcurrentDictionary<string, bool> _warned = [];

    /// <summary>Warns once for each class, because users who share a key are ordinary.</summary>
    internal void WarnOfMerge(string name, string key)
    {
        if (_warned.TryAdd(name, true)) LogMerged(name, key, string.Join(", ", ActorsContext.Current.Keys));
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' was enqueued in two contexts ({Names}), and runs once, in one of them. If they are two tenants, "
            + "one has lost its job: declare the tenant with ActorsContext.SetTenant. This is logged once for each class.")]
    private partial void LogMerged(string job, string jobId, string names);
}
