using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.Jobs;

/// <summary>
/// Lets the users of one tenant share a key, and keeps tenants from sharing one. A tenant is a value of the context whose name has
/// "tenant" in it.
/// </summary>
internal sealed partial class KeyContexts(ILogger<KeyContexts> logger)
{
    private readonly ConcurrentDictionary<string, bool> _warned = [];

    internal static Refusal OtherTenant { get; } = new(
        ActorsErrorCode.SagaInputDiffers,
        "The job with this key has another tenant in its context, so nothing was enqueued. Put the tenant into the key. "
        + "If the tenants mean the same job, enqueue it inside ActorsContext.Leave().");

    internal static bool AreOfTwoTenants(ActorsContext one, ActorsContext other)
        => HaveTenants(one, other) && !one.Tenant.SequenceEqual(other.Tenant);

    /// <summary>Whether two contexts differ, and do not both name their tenant. Another of their values could be one.</summary>
    internal static bool MayHideTenants(ActorsContext one, ActorsContext other) => !one.Equals(other) && !HaveTenants(one, other);

    /// <summary>Warns once for each class, because users who share a key are ordinary.</summary>
    internal void WarnOfMerge(string name, string key)
    {
        if (_warned.TryAdd(name, true)) LogMerged(name, key, string.Join(", ", ActorsContext.Current.Keys));
    }

    private static bool HaveTenants(ActorsContext one, ActorsContext other) => one.Tenant.Any() && other.Tenant.Any();

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Job '{Job}/{JobId}' was enqueued in two contexts ({Names}), and runs once, in one of them. If they are two tenants, "
            + "one has lost its job: put the tenant into the key, or name that value 'tenant'. This is logged once for each class.")]
    private partial void LogMerged(string job, string jobId, string names);
}
