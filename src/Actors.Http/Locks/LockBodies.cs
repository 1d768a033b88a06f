using System.Collections.Immutable;
using Actors.Requests;

namespace Actors.Locks;

/// <summary>The JSON of locks over HTTP. It is separate from the records between silos, so that each can change by itself.</summary>
internal static class LockBodies
{
    internal static LeaseBody Of(LockGrant lease) => new(
        lease.LeaseId, lease.FencingToken, lease.Ttl.TotalSeconds, lease.ExpiresAt, Unusual(lease.Mode), Of(lease.Revocation));

    internal static LockBody Of(LockDescription description) => new(
        description.Name,
        description.State,
        description.Mode,
        [.. description.Holders.Select(holder => Of(holder, description.At))],
        description.Waiting,
        description.LastToken,
        description.Version,
        description.BlockedSince is null ? null : "transaction",
        description.BlockedSince,
        description.Permits,
        description.DelayedUntil,
        description.WaitingSince);

    internal static WaiterBody Of(LockWaiter waiter)
        => new(
            waiter.RequestId,
            waiter.Owner,
            waiter.Mode,
            waiter.Position,
            waiter.Since,
            waiter.Metadata,
            waiter.Session,
            waiter.Scope,
            waiter.Upgrades,
            waiter.Claimant);

    internal static EndedLeaseBody Of(LockHistoryEntry ended) => new(
        ended.LeaseId, ended.Owner, ended.FencingToken, ended.AcquiredAt, ended.EndedAt, ended.How, ended.Reason, Unusual(ended.Mode));

    private static HolderBody Of(LockHolder holder, DateTimeOffset? now)
        => new(
            holder.LeaseId,
            holder.Owner,
            holder.FencingToken,
            holder.AcquiredAt,
            holder.ExpiresAt,
            holder.Claimant is null ? Seconds.Until(holder.ExpiresAt, now) : null,
            holder.Metadata,
            Unusual(holder.Mode),
            holder.Session,
            holder.Scope,
            Of(holder.Revocation),
            holder.Claimant);

    private static RevocationBody? Of(LockRevocation? revocation)
        => revocation is null ? null : new RevocationBody(revocation.Reason, revocation.RequestedAt, revocation.Deadline);

    /// <summary>Exclusive is the default, and is left out of leases.</summary>
    private static LockMode? Unusual(LockMode mode) => mode == LockMode.Exclusive ? null : mode;

    /// <summary>A request for a lock.</summary>
    /// <param name="Owner">The owner's name, for information only.</param>
    /// <param name="TtlSeconds">The lease expires unless it is renewed within this time. Default: 15.</param>
    /// <param name="Mode">Default: exclusive.</param>
    /// <param name="Permits">How many can hold the semaphore at the same time. Only with the mode 'semaphore'.</param>
    /// <param name="Session">The session that keeps the lease. The lease ends with it.</param>
    /// <param name="Metadata">Any names and values, for information only.</param>
    /// <param name="Scope">The work that this request belongs to. Deadlocks are found between scopes.</param>
    /// <param name="DeadlockPriority">In a deadlock, the request with the lowest priority is refused. Default: 0.</param>
    /// <param name="LockDelaySeconds">How long the lock stays blocked if the lease expires or its session ends. Default: 0.</param>
    /// <param name="MaxHoldSeconds">The lease cannot be renewed for longer than this.</param>
    internal sealed record AcquireLockBody(
        string Owner,
        double? TtlSeconds = null,
        LockMode? Mode = null,
        int? Permits = null,
        string? Session = null,
        ImmutableDictionary<string, string?>? Metadata = null,
        string? Scope = null,
        int? DeadlockPriority = null,
        double? LockDelaySeconds = null,
        double? MaxHoldSeconds = null);

    /// <summary>A change of a lease's mode.</summary>
    /// <param name="Mode">The new mode.</param>
    /// <param name="FencingToken">The lease's present fencing token.</param>
    internal sealed record ConvertLockBody(LockMode Mode, long FencingToken);

    /// <summary>The size of a semaphore.</summary>
    /// <param name="Permits">How many can hold it at the same time.</param>
    internal sealed record PermitsBody(int Permits);

    /// <summary>A request to a holder to release its lease.</summary>
    /// <param name="FencingToken">The holder's fencing token.</param>
    /// <param name="Reason">The reason, for information only.</param>
    /// <param name="GraceSeconds">How long the holder can still renew its lease.</param>
    internal sealed record RevokeLockBody(long FencingToken, string Reason, double GraceSeconds);

    /// <summary>The holder was asked to release its lease.</summary>
    /// <param name="Reason">Why.</param>
    /// <param name="RequestedAt">Since when.</param>
    /// <param name="Deadline">After this the lease can no longer be renewed. It lasts until it is released or expires.</param>
    internal sealed record RevocationBody(string Reason, DateTimeOffset RequestedAt, DateTimeOffset Deadline);

    /// <summary>A renewal.</summary>
    /// <param name="TtlSeconds">The new time to live. Default: as it was acquired with.</param>
    internal sealed record RenewLockBody(double? TtlSeconds = null);

    /// <summary>An operator's reason.</summary>
    /// <param name="Reason">Kept in the history.</param>
    internal sealed record BreakLockBody(string Reason);

    /// <summary>A lease on a lock.</summary>
    /// <param name="LeaseId">Renews and releases it.</param>
    /// <param name="FencingToken">Rises with every grant. Pass it to whatever the lock protects.</param>
    /// <param name="TtlSeconds">Its time to live.</param>
    /// <param name="ExpiresAt">When it expires unless it is renewed.</param>
    /// <param name="Mode">Left out if it is exclusive.</param>
    /// <param name="Revocation">Set if the holder should release the lock.</param>
    internal sealed record LeaseBody(
        string LeaseId, long FencingToken, double TtlSeconds, DateTimeOffset ExpiresAt, LockMode? Mode, RevocationBody? Revocation);

    /// <summary>The fencing token is the current one.</summary>
    /// <param name="Name">The lock.</param>
    /// <param name="FencingToken">The token.</param>
    internal sealed record LockCheckBody(string Name, long FencingToken);

    /// <summary>What a lock can be returned with.</summary>
    internal enum LockPart
    {
        Unknown,
        Waiters,
        History,
    }

    /// <summary>A lock.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="State">Whether it is held.</param>
    /// <param name="Mode">How it is held.</param>
    /// <param name="Holders">Who holds it.</param>
    /// <param name="Waiting">The length of the wait queue. Left out of a list if a silo did not answer in time.</param>
    /// <param name="LastToken">The latest fencing token.</param>
    /// <param name="Version">Rises with every change.</param>
    /// <param name="BlockedBy">'transaction' if a database transaction that checked the fencing token delays the next grant.</param>
    /// <param name="BlockedSince">Since when.</param>
    /// <param name="Permits">The size of a semaphore.</param>
    /// <param name="DelayedUntil">The lock cannot be acquired before this.</param>
    /// <param name="WaitingSince">Since when the first request in the queue has waited.</param>
    /// <param name="Waiters">The requests that wait, the next one first. Only with 'include=waiters'.</param>
    /// <param name="History">The last leases that ended, newest first. Only with 'include=history'.</param>
    internal sealed record LockBody(
        string Name,
        LockStatus State,
        LockMode? Mode,
        IReadOnlyList<HolderBody> Holders,
        int? Waiting,
        long LastToken,
        long Version,
        string? BlockedBy,
        DateTimeOffset? BlockedSince,
        int? Permits,
        DateTimeOffset? DelayedUntil,
        DateTimeOffset? WaitingSince,
        IReadOnlyList<WaiterBody>? Waiters = null,
        IReadOnlyList<EndedLeaseBody>? History = null);

    /// <summary>A lease of the lock.</summary>
    /// <param name="LeaseId">Its id. With tokens, only for operators.</param>
    /// <param name="Owner">The owner's name.</param>
    /// <param name="FencingToken">Its fencing token.</param>
    /// <param name="AcquiredAt">When it was granted.</param>
    /// <param name="ExpiresAt">When it expires unless it is renewed. In the year 9999 if a saga holds it.</param>
    /// <param name="RemainingSeconds">The time until then. Left out in lists, and for a saga.</param>
    /// <param name="Metadata">What the owner gave for information.</param>
    /// <param name="Mode">Left out for 'exclusive'.</param>
    /// <param name="Session">The session that keeps it.</param>
    /// <param name="Scope">The work that it belongs to.</param>
    /// <param name="Revocation">Set if the owner should release it.</param>
    /// <param name="Claimant">The saga that holds it, such as 'saga/food-order/o-1'.</param>
    internal sealed record HolderBody(
        string? LeaseId,
        string Owner,
        long FencingToken,
        DateTimeOffset AcquiredAt,
        DateTimeOffset ExpiresAt,
        double? RemainingSeconds,
        ImmutableSortedDictionary<string, string> Metadata,
        LockMode? Mode,
        string? Session,
        string? Scope,
        RevocationBody? Revocation,
        string? Claimant);

    internal sealed record WaiterBody(
        string? RequestId,
        string Owner,
        LockMode Mode,
        int Position,
        DateTimeOffset Since,
        ImmutableSortedDictionary<string, string> Metadata,
        string? Session,
        string? Scope,
        string? Upgrades,
        string? Claimant);

    internal sealed record EndedLeaseBody(
        string LeaseId, string Owner, long FencingToken, DateTimeOffset AcquiredAt, DateTimeOffset EndedAt, LockEnd How, string? Reason, LockMode? Mode);
}
