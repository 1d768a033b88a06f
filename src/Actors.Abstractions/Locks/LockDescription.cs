using System.Collections.Immutable;

namespace Actors.Locks;

/// <summary>A lock at one moment. A lock that was never acquired is free and has version 0.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockDescription")]
public sealed record LockDescription
{
    /// <summary>The lock's name.</summary>
    [Id(0)]
    public required string Name { get; init; }

    /// <summary>Whether the lock is held.</summary>
    [Id(1)]
    public required LockStatus State { get; init; }

    /// <summary>How the lock is held; null if it is free.</summary>
    [Id(2)]
    public LockMode? Mode { get; init; }

    /// <summary>The holders.</summary>
    [Id(3)]
    public required ImmutableArray<LockHolder> Holders { get; init; }

    /// <summary>The number of waiters; null in a list if a silo did not answer in time, because the queues are only in memory.</summary>
    [Id(4)]
    public int? Waiting { get; init; }

    /// <summary>The fencing token of the last lease. The next one is higher.</summary>
    [Id(5)]
    public required long LastToken { get; init; }

    /// <summary>The version of the lock's record.</summary>
    [Id(6)]
    public required long Version { get; init; }

    /// <summary>The waiters, next first, with at most 1,000 sagas; empty unless requested.</summary>
    [Id(7)]
    public ImmutableArray<LockWaiter> Waiters { get; init; } = [];

    /// <summary>The last leases that have ended, latest first; empty unless requested.</summary>
    /// <remarks>A lock shows up to 64 leases. Only the last four survive a failover.</remarks>
    [Id(8)]
    public ImmutableArray<LockHistoryEntry> History { get; init; } = [];

    /// <summary>The number of permits if the lock is used as a semaphore; otherwise null.</summary>
    [Id(9)]
    public int? Permits { get; init; }

    /// <summary>Until when the lock is closed to other owners after a lost lease, by the database's clock; null if it is not.</summary>
    [Id(10)]
    public DateTimeOffset? DelayedUntil { get; init; }

    /// <summary>
    /// Since when a transaction in the database has blocked the next change of the lock, for example one that called
    /// <c>actors.check_fence</c>. The description then shows the lock before that change. Null if nothing blocks it, and in lists.
    /// </summary>
    /// <remarks>
    /// Renewals are blocked too, so a transaction that outlasts the TTL loses the lease, unless the lease belongs to a session.
    /// </remarks>
    [Id(11)]
    public DateTimeOffset? BlockedSince { get; init; }

    /// <summary>Since when the first of the waiters has waited, by the database's clock; null if there are none.</summary>
    [Id(12)]
    public DateTimeOffset? WaitingSince { get; init; }

    /// <summary>
    /// When this was determined, by the database's clock; null in lists. The difference to another time does not depend on the caller's clock.
    /// </summary>
    [Id(13)]
    public DateTimeOffset? At { get; init; }
}

/// <summary>Whether a lock is held.</summary>
public enum LockStatus
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The lock is free.</summary>
    Free = 1,

    /// <summary>The lock has at least one holder.</summary>
    Held = 2,
}

/// <summary>A holder of a lock, with its lease.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockHolder")]
public sealed record LockHolder
{
    /// <summary>The id of the lease.</summary>
    [Id(0)]
    public required string LeaseId { get; init; }

    /// <summary>The holder's display name.</summary>
    [Id(1)]
    public required string Owner { get; init; }

    /// <summary>The fencing token of the lease.</summary>
    [Id(2)]
    public required long FencingToken { get; init; }

    /// <summary>When the lease was granted, by the database's clock.</summary>
    [Id(3)]
    public required DateTimeOffset AcquiredAt { get; init; }

    /// <summary>When the lease expires unless it is renewed, by the database's clock. In the year 9999 if a saga holds it.</summary>
    [Id(4)]
    public required DateTimeOffset ExpiresAt { get; init; }

    /// <summary>Other information that the holder gave.</summary>
    [Id(5)]
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>How the holder holds the lock.</summary>
    [Id(6)]
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>The session that the lease belongs to; null if it has a TTL of its own.</summary>
    [Id(7)]
    public string? Session { get; init; }

    /// <summary>The owner scope; null for none.</summary>
    [Id(8)]
    public string? Scope { get; init; }

    /// <summary>The revocation of the lease; null if it is not revoked.</summary>
    [Id(9)]
    public LockRevocation? Revocation { get; init; }

    /// <summary>The saga that holds the lock, such as <c>saga/food-order/o-1</c>; null for a process.</summary>
    [Id(10)]
    public string? Claimant { get; init; }
}

/// <summary>The revocation of a lease: its holder is asked to release it.</summary>
/// <param name="Reason">The reason.</param>
/// <param name="RequestedAt">When the lease was revoked, by the database's clock.</param>
/// <param name="Deadline">When the grace period ends, by the database's clock. Renewals are refused from then on.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockRevocation")]
public sealed record LockRevocation(
    [property: Id(0)] string Reason, [property: Id(1)] DateTimeOffset RequestedAt, [property: Id(2)] DateTimeOffset Deadline);

/// <summary>A request that waits for a lock.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockWaiter")]
public sealed record LockWaiter
{
    /// <summary>The id of the request. Releasing it cancels the request.</summary>
    [Id(0)]
    public required string RequestId { get; init; }

    /// <summary>The waiter's display name.</summary>
    [Id(1)]
    public required string Owner { get; init; }

    /// <summary>The position in the queue: 1 is next.</summary>
    [Id(2)]
    public required int Position { get; init; }

    /// <summary>When the request first entered the queue, by the database's clock. Later polls of the same request do not change it.</summary>
    [Id(3)]
    public required DateTimeOffset Since { get; init; }

    /// <summary>Other information that the waiter gave.</summary>
    [Id(4)]
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>How the waiter wants to hold the lock.</summary>
    [Id(5)]
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>The session that the lease is to belong to; null for none.</summary>
    [Id(6)]
    public string? Session { get; init; }

    /// <summary>The owner scope; null for none.</summary>
    [Id(7)]
    public string? Scope { get; init; }

    /// <summary>The lease that waits for an upgrade; null if the request waits for a new lease.</summary>
    [Id(8)]
    public string? Upgrades { get; init; }

    /// <summary>The saga that waits, such as <c>saga/food-order/o-1</c>; null for a process.</summary>
    [Id(9)]
    public string? Claimant { get; init; }
}

/// <summary>A lease that has ended.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockHistoryEntry")]
public sealed record LockHistoryEntry
{
    /// <summary>The id of the lease.</summary>
    [Id(0)]
    public required string LeaseId { get; init; }

    /// <summary>The holder's display name.</summary>
    [Id(1)]
    public required string Owner { get; init; }

    /// <summary>The fencing token of the lease.</summary>
    [Id(2)]
    public required long FencingToken { get; init; }

    /// <summary>When the lease was granted, by the database's clock.</summary>
    [Id(3)]
    public required DateTimeOffset AcquiredAt { get; init; }

    /// <summary>When the lease ended, or was found to have ended, by the database's clock.</summary>
    [Id(4)]
    public required DateTimeOffset EndedAt { get; init; }

    /// <summary>How the lease ended.</summary>
    [Id(5)]
    public required LockEnd How { get; init; }

    /// <summary>The reason if the lease was broken or revoked; otherwise null.</summary>
    [Id(6)]
    public string? Reason { get; init; }

    /// <summary>How the lock was held.</summary>
    [Id(7)]
    public LockMode Mode { get; init; } = LockMode.Exclusive;
}

/// <summary>How a lease ended.</summary>
public enum LockEnd
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>The holder released it.</summary>
    Released = 1,

    /// <summary>The holder did not renew it in time.</summary>
    Expired = 2,

    /// <summary>An operator broke it.</summary>
    Broken = 3,

    /// <summary>An operator revoked it, or it was held for its maximum time, and the holder did not release it within the grace period.</summary>
    Revoked = 4,

    /// <summary>The session that it belonged to has ended.</summary>
    SessionEnded = 5,
}
