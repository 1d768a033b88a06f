using System.Collections.Immutable;
using Actors.Calls;
using Actors.Leases;

namespace Actors.Locks;

/// <summary>How to hold a lock.</summary>
public sealed record LockRequest
{
    /// <summary>An exclusive lock, with all other defaults.</summary>
    public static LockRequest Default { get; } = new();

    /// <summary>A display name of the caller: 1 to 512 characters. Default: the name of the machine and the id of the process.</summary>
    public string Owner { get; init; } = $"{Environment.MachineName}:{Environment.ProcessId}";

    /// <summary>How to hold the lock. Default: exclusive.</summary>
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>The number of permits of a semaphore. Null uses the present number; the first caller must give one.</summary>
    public int? Permits { get; init; }

    /// <summary>What keeps the lock held. Default: the session of this process.</summary>
    public LockLeaseKind Lease { get; init; }

    /// <summary>
    /// How long a lock with a lease of its own stays held if this process dies. The lease is renewed after each third of this time. Ignored with
    /// a session. 1 s to 24 h. Default: 15 s.
    /// </summary>
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>How long the lock stays closed to other owners if it is lost instead of released. 0 to 60 s. Default: 0.</summary>
    public TimeSpan LockDelay { get; init; }

    /// <summary>How long the lock may be held before it is revoked. 1 s to 365 days; null for no limit.</summary>
    /// <remarks>The time is approximate, so leave a margin. The grace period is <c>Actors:Locks:RevokeGrace</c>, 10 s by default.</remarks>
    public TimeSpan? MaxHold { get; init; }

    /// <summary>In a deadlock the request with the lowest priority is refused. -1,000 to 1,000. Default: 0.</summary>
    public int DeadlockPriority { get; init; }

    /// <summary>Other information to show with the lock: at most 16 entries with 2,048 characters in total. Default: none.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    internal AcquireLock Command(LockScope? scope) => new()
    {
        RequestId = RequestIds.New(),
        Owner = Owner,
        Mode = Mode,
        Permits = Permits,
        Ttl = Ttl,
        LockDelay = LockDelay,
        MaxHold = MaxHold,
        DeadlockPriority = DeadlockPriority,
        Metadata = Metadata,
        Scope = scope?.Id,
    };
}

/// <summary>What keeps a lock held.</summary>
public enum LockLeaseKind
{
    /// <summary>The session of this process, which is renewed for all its locks together; see <see cref="ActorsClientOptions.SessionTtl"/>.</summary>
    Session = 0,

    /// <summary>A lease of its own, with its own TTL and renewals.</summary>
    Private = 1,
}
