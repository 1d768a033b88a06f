using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Storage;

namespace Actors.Locks;

/// <summary>Describes locks to callers.</summary>
internal static class LockDescriptions
{
    /// <summary>Describes a lock from its own grain, with its queue.</summary>
    internal static LockDescription Describe(
        string name, RecordImage<LockState> image, LockQueue queue, LockMemory memory, DescribeLock query, Moment now)
    {
        ImmutableArray<LockLease> holders = image.State is { } state ? [.. state.Holders.Where(lease => !LockTimes.HasEnded(lease, now))] : [];
        return Describe(name, image.State, image.Version, holders, lease => LockTimes.ExpiresAt(lease, now)) with
        {
            At = now.Utc,
            Waiting = queue.Count,
            WaitingSince = queue.WaitingSince,
            Waiters = query.Waiters ? [.. queue.Entries.Select(Describe)] : [],
            History = query.History ? History(image.State, memory) : [],
            DelayedUntil = image.State?.Delay is { } delay && !LockTimes.HasEnded(delay, now) ? now.Utc + LeaseMachine.Grace(delay.Length) - (now.Elapsed - delay.Since) : null,
        };
    }

    /// <summary>
    /// Describes a lock as stored. The last write of a held lock's row was its last grant, renewal or release. Requests can only wait for a lock that
    /// is held, or closed after a lost lease.
    /// </summary>
    internal static LockDescription Describe(StoredRecord record)
    {
        var state = LockState.Type.Read(record);
        return Describe(record.Key.Key, state, record.Version, state.Holders, ExpiresAt) with
        {
            Waiting = state is { Holders.IsEmpty: true, Delay: null, Queue: null } ? 0 : null,
        };

        DateTimeOffset ExpiresAt(LockLease lease) => lease.IsClaim ? LockTimes.Never : record.UpdatedAt + lease.Ttl;
    }

    /// <summary>Adds the claims that wait to the processes that do.</summary>
    internal static LockDescription AddClaims(LockDescription description, ClaimList list, DescribeLock query)
    {
        if (list.Count == 0) return description;

        // The row of a claim is deleted after its grant.
        var holders = description.Holders.Select(holder => holder.LeaseId).ToHashSet();
        var claims = list.First.Where(claim => !holders.Contains(claim.Id)).ToList();
        var waiters = claims.Select(Describe).Concat(description.Waiters)
            .OrderBy(waiter => waiter.Upgrades is null)
            .ThenBy(waiter => waiter.Since)
            .Select((waiter, index) => waiter with { Position = index + 1 });
        return description with
        {
            Waiting = description.Waiting + list.Count - (list.First.Count - claims.Count),
            WaitingSince = Earlier(description.WaitingSince, claims.FirstOrDefault()?.Since),
            Waiters = query.Waiters ? [.. waiters] : [],
        };
    }

    internal static DateTimeOffset? Earlier(DateTimeOffset? one, DateTimeOffset? other) => one is null || other < one ? other : one;

    /// <summary>Describes a lock for deadlock detection.</summary>
    internal static LockTrace Trace(RecordImage<LockState> image, LockQueue queue, Moment now) => new()
    {
        Holders = image.State is { } state ? [.. state.Holders.Where(lease => !LockTimes.HasEnded(lease, now)).Select(Trace)] : [],
        Waiters = [.. queue.Entries.Where(entry => entry.ClosedAt is null).Select(Trace)],
        Permits = image.State is { Holders: [{ Mode: LockMode.Semaphore }, ..] } semaphore ? semaphore.Permits : null,
    };

    private static LockDescription Describe(
        string name, LockState? state, long version, ImmutableArray<LockLease> holders, Func<LockLease, DateTimeOffset> expiresAt) => new()
        {
            Name = name,
            State = holders.IsEmpty ? LockStatus.Free : LockStatus.Held,
            Mode = holders switch
            {
                [] => null,
                [var only] => only.Mode,

                // An upgradeable holder and the holders next to it are all readers.
                [var first, ..] => first.Mode == LockMode.Upgradeable ? LockMode.Shared : first.Mode,
            },
            Holders = [.. holders.Select(lease => Describe(lease, expiresAt(lease)))],
            LastToken = state?.LastToken ?? version,
            Version = version,
            Permits = state?.Permits,
        };

    private static ImmutableArray<LockHistoryEntry> History(LockState? state, LockMemory memory)
    {
        var shown = memory.Shown.Select(ended => ended.LeaseId + "/" + ended.FencingToken).ToHashSet();
        IEnumerable<EndedLease> stored = state is null ? [] : state.History;
        return [.. memory.Shown.Concat(stored.Where(ended => !shown.Contains(ended.LeaseId + "/" + ended.FencingToken))).Select(Describe)];
    }

    private static LockHolder Describe(LockLease lease, DateTimeOffset expiresAt) => new()
    {
        LeaseId = lease.Id,
        Owner = lease.Owner,
        FencingToken = lease.Token,
        AcquiredAt = lease.AcquiredAt,
        ExpiresAt = expiresAt,
        Metadata = lease.Metadata,
        Mode = lease.Mode,
        Session = lease.Session,
        Scope = lease.Scope,
        Revocation = lease.Revocation,
        Claimant = lease.IsClaim ? lease.Owner : null,
    };

    private static LockWaiter Describe(LockClaim claim) => new()
    {
        RequestId = claim.Id,
        Owner = ClaimMachine.OwnerOf(claim),
        Position = 0,
        Since = claim.Since,
        Mode = ClaimMachine.ModeOf(claim),
        Claimant = ClaimMachine.OwnerOf(claim),
    };

    private static LockWaiter Describe(LockQueueEntry entry, int index) => new()
    {
        RequestId = entry.Request.RequestId,
        Owner = entry.Request.Owner,
        Position = index + 1,
        Since = entry.Ticket.Since,
        Metadata = entry.Request.Metadata,
        Mode = entry.Request.Mode,
        Session = entry.Request.Session,
        Scope = entry.Request.Scope,
        Upgrades = entry.Upgrades is null ? null : entry.Request.RequestId,
    };

    private static LockHistoryEntry Describe(EndedLease ended) => new()
    {
        LeaseId = ended.LeaseId,
        Owner = ended.Owner,
        FencingToken = ended.FencingToken,
        AcquiredAt = ended.AcquiredAt,
        EndedAt = ended.EndedAt,
        How = ended.How,
        Reason = ended.Reason,
        Mode = ended.Mode,
    };

    private static LockTraceEntry Trace(LockLease lease) => new()
    {
        LeaseId = lease.Id,
        Scope = lease.Scope,
        Owner = lease.Owner,
        Mode = lease.Mode,
        FencingToken = lease.Token,
        Priority = lease.DeadlockPriority,
        Since = lease.AcquiredAt,
    };

    private static LockTraceEntry Trace(LockQueueEntry entry) => new()
    {
        LeaseId = entry.Request.RequestId,
        Scope = entry.Request.Scope,
        Owner = entry.Request.Owner,
        Mode = entry.Request.Mode,
        Priority = entry.Request.DeadlockPriority,
        Since = entry.Ticket.Since,
    };
}
