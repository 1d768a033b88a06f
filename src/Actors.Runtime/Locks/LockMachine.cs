using System.Collections.Immutable;
using Actors.Records;
using Actors.Security;
using Actors.Storage;

namespace Actors.Locks;

/// <summary>
/// The decisions of a lock. Each depends only on its command and its draft: the state, the queue and the time. A new draft first ends the leases
/// that have expired, and <see cref="LockDraft.Decide"/> grants the lock to the next waiters. So the end of a lease and the grants that follow are
/// one write.
/// </summary>
internal static class LockMachine
{
    /// <summary>Whether a request was granted before, so that it is a repeat.</summary>
    internal static bool IsKnown(LockState? state, string requestId)
    {
        if (state is null) return false;
        foreach (var lease in state.Holders)
        {
            if (lease.Id == requestId) return true;
        }

        foreach (var past in state.History)
        {
            if (past.LeaseId == requestId) return true;
        }

        return false;
    }

    internal static bool IsSame(AcquireLock one, AcquireLock other)
        => one.Owner == other.Owner && one.Ttl == other.Ttl && one.Mode == other.Mode && one.Permits == other.Permits && one.Session == other.Session
            && one.Scope == other.Scope && IsSame(one.Metadata, other.Metadata);

    /// <summary>Grants the lock to the requests whose turn it is, and refuses the caller if it is not among them.</summary>
    internal static Decision<LockState, LockOutcome> Acquire(LockDraft draft, AcquireLock command)
    {
        if (draft.FindLease(command.RequestId) is { } lease) return Repeat(draft, lease, command);
        if (draft.FindEnded(command.RequestId) is { } past)
        {
            return draft.Decide(past.Owner == command.Owner ? LockRefusals.LeaseEnded(past.How, past.Reason) : LockRefusals.RequestIdReused(command.RequestId));
        }

        LockMode? used = draft.State.Holders is [var first, ..] ? first.Mode : null;
        if (LockModes.Validate(command, used, draft.State.Permits) is { } conflict) return draft.Decide(conflict);
        draft.GrantReady();
        return draft.Decide(draft.FindGrant(command.RequestId) as LockReply ?? draft.HeldRefusal());
    }

    /// <summary>
    /// Renews a lease. An expired lease is never renewed, even if the lock is still free: its holder's own clock has told it to stop. A revoked
    /// lease is not renewed after its grace period, so it expires.
    /// </summary>
    internal static Decision<LockState, LockOutcome> Renew(LockDraft draft, RenewLock command)
    {
        if (draft.FindLease(command.LeaseId) is not { } lease) return draft.Decide(draft.EndedRefusal(command.LeaseId));
        if (lease.IsClaim) return draft.Decide(LockRefusals.Claimed(lease));
        if (!draft.By.Owns(lease.By)) return draft.Decide(LockRefusals.NotYours);
        if (draft.IsVoid(lease)) return draft.Decide(LockRefusals.Restored);
        if (lease.Session is { } session) return draft.Decide(LockRefusals.NotRenewable(session));
        return draft.Decide(LockTimes.IsGraceOver(lease, draft.Now)
            ? LockRefusals.LeaseEnded(LockEnd.Revoked, lease.Revocation!.Reason)
            : draft.Renew(lease, command.Ttl ?? lease.AskedTtl));
    }

    /// <summary>Converts a lease. An upgrade needs the lock to have no other holder; a downgrade is always granted.</summary>
    internal static Decision<LockState, LockOutcome> Convert(LockDraft draft, ConvertLock command)
    {
        if (draft.FindLease(command.LeaseId) is not { } lease) return draft.Decide(draft.EndedRefusal(command.LeaseId));
        if (lease.IsClaim) return draft.Decide(LockRefusals.Claimed(lease));
        if (!draft.By.Owns(lease.By)) return draft.Decide(LockRefusals.NotYours);
        if (draft.IsVoid(lease)) return draft.Decide(LockRefusals.Restored);
        var repeated = command.Mode == LockMode.Exclusive && lease.Mode == LockMode.Exclusive && lease.UpgradedFrom == command.FencingToken;
        if (lease.Token != command.FencingToken && !repeated) return draft.Decide(LockRefusals.NotCurrent(draft.State));
        if (repeated || (lease.Mode == command.Mode && command.Mode != LockMode.Exclusive) || LockTimes.IsGraceOver(lease, draft.Now)) return draft.Decide(draft.RepeatGrant(lease));

        // This also gives an exclusive lease a new token, so that a delayed downgrade with the old token is refused.
        var renewsToken = command.Mode == LockMode.Exclusive && lease.Mode == LockMode.Exclusive;
        if (!renewsToken && !IsConvertible(lease.Mode, command.Mode)) return draft.Decide(LockRefusals.NotConvertible(lease.Mode, command.Mode));
        if (command.Mode == LockMode.Exclusive) return draft.Decide(draft.TryUpgrade(lease, draft.Now.Elapsed) as LockReply ?? draft.HeldRefusal());
        var next = lease with { Mode = command.Mode };
        draft.Replace(lease, next);
        return draft.Decide(draft.RepeatGrant(next));
    }

    internal static bool IsConvertible(LockMode from, LockMode to) => (from, to) is
        (LockMode.Exclusive, LockMode.Shared or LockMode.Upgradeable)
        or (LockMode.Upgradeable, LockMode.Exclusive or LockMode.Shared)
        or (LockMode.Shared, LockMode.Exclusive);

    internal static Decision<LockState, LockOutcome> Release(LockDraft draft, ReleaseLock command)
    {
        if (draft.FindLease(command.LeaseId) is { } lease)
        {
            if (lease.IsClaim) return draft.Decide(LockRefusals.Claimed(lease));
            if (!draft.By.Owns(lease.By)) return draft.Decide(LockRefusals.NotYours);
            draft.End(lease, LockEnd.Released, reason: null);
            return draft.Decide(LockReply.Done.Instance);
        }

        var past = draft.FindEnded(command.LeaseId);
        return draft.Decide(past?.How == LockEnd.Released ? LockReply.Done.Instance : draft.EndedRefusal(command.LeaseId));
    }

    internal static Decision<LockState, LockOutcome> Break(LockDraft draft, BreakLock command)
    {
        if (draft.FindLease(command.FencingToken) is { } lease)
        {
            draft.End(lease, LockEnd.Broken, command.Reason);
            return draft.Decide(LockReply.Done.Instance);
        }

        var repeated = draft.State.History.Any(past => past.FencingToken == command.FencingToken && past.How == LockEnd.Broken);
        return draft.Decide(repeated ? LockReply.Done.Instance : LockRefusals.NotCurrent(draft.State));
    }

    /// <summary>Revokes a lease. It is not taken away: after the grace period it is no longer renewed, and so expires.</summary>
    internal static Decision<LockState, LockOutcome> Revoke(LockDraft draft, RevokeLock command)
    {
        if (draft.FindLease(command.FencingToken) is not { } lease) return draft.Decide(LockRefusals.NotCurrent(draft.State));
        if (lease.IsClaim) return draft.Decide(LockRefusals.Claimed(lease));
        draft.Revoke(lease, command.Reason, command.Grace, LockEvents.RevokeRequested);
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>Changes the number of permits. All present leases stay.</summary>
    internal static Decision<LockState, LockOutcome> SetPermits(LockDraft draft, SetLockPermits command)
    {
        if (draft.State.Holders is [{ Mode: not LockMode.Semaphore } lease, ..])
        {
            return draft.Decide(LockModes.Validate(new AcquireLock { RequestId = "", Owner = "", Mode = LockMode.Semaphore }, lease.Mode, null)!);
        }

        if (draft.State.Permits != command.Permits) draft.SetPermits(command.Permits);
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>Ends the leases of a session that has ended, durably.</summary>
    internal static Decision<LockState, LockOutcome> EndSession(LockDraft draft, string session, long token)
    {
        foreach (var lease in draft.State.Holders)
        {
            if (lease.Session == session && lease.SessionToken == token) draft.End(lease, LockEnd.SessionEnded, reason: null);
        }

        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>The session was notified, durably, that a lease is lost. The lease ends after its TTL.</summary>
    internal static Decision<LockState, LockOutcome> MarkLossNotified(LockDraft draft, string leaseId)
    {
        if (draft.FindLease(leaseId) is { IsLossNotified: false } lease) draft.Replace(lease, lease with { IsLossNotified = true, LossNotifiedAt = draft.Now.Elapsed });
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>Applies what has changed by time or in the queue.</summary>
    internal static Decision<LockState, LockOutcome> Advance(LockDraft draft) => draft.Decide(LockReply.Done.Instance);

    /// <summary>The record is due: removes a lock that has been idle for long, or sets the next due time.</summary>
    internal static Decision<LockState, LockOutcome> Wake(LockDraft draft)
    {
        var retention = draft.Options.IdleRetention;
        draft.GrantReady();
        if (!draft.State.Holders.IsEmpty) return WakeAgainIn(LockTimes.FreeIn(draft.State, draft.Now) ?? retention);

        var idle = draft.State.History is [var last, ..] ? draft.Now.Utc - last.EndedAt : retention;
        if (idle < retention) return WakeAgainIn(retention - idle);
        if (!IsRemovable(draft)) return WakeAgainIn(retention);
        return Decide.Remove<LockState, LockOutcome>(new LockOutcome(LockReply.Done.Instance, [], []));

        Decision<LockState, LockOutcome> WakeAgainIn(TimeSpan time) => draft.Decide(LockReply.Done.Instance, DueChange.In(time));
    }

    /// <summary>Creates the empty record of a lock that has none.</summary>
    internal static Decision<LockState, bool> Create(RecordImage<LockState> image, LockOptions options)
        => Decide.Write(new LockState { LastToken = image.Version }, true, due: DueChange.In(options.IdleRetention));

    /// <summary>Checks whether a fencing token belongs to a current lease.</summary>
    internal static LockReply Check(RecordImage<LockState> image, CheckLock query, Moment now)
    {
        if (image.IsVoid(query.FencingToken)) return LockRefusals.Void(query.FencingToken, image.State?.LastToken ?? image.Version);

        // Of several exclusive leases, the lock does not know which one is at work.
        var isAmbiguous = image.State?.Holders is [{ Mode: LockMode.Exclusive }, _, ..];
        if (isAmbiguous) return LockRefusals.Stale(query.FencingToken, image.State!.LastToken);
        if (image.State is { } state && state.Holders.Any(lease => lease.Token == query.FencingToken && !LockTimes.HasEnded(lease, now))) return LockReply.Done.Instance;
        return LockRefusals.Stale(query.FencingToken, image.State?.LastToken ?? image.Version);
    }

    /// <summary>Whether a lock without holders has a record that no waiter, claim or lock delay needs.</summary>
    private static bool IsRemovable(LockDraft draft)
    {
        if (!draft.IsStored) return false;
        if (draft.Waiting > 0) return false;
        if (draft.State.Queue is not null) return false;
        return draft.State.Delay is not { } delay || LockTimes.HasEnded(delay, draft.Now);
    }

    // The holder may not have received the grant, and counts from when it sent this repeat. So the repeat must renew the lease. A lease of a
    // session is renewed by the session.
    private static Decision<LockState, LockOutcome> Repeat(LockDraft draft, LockLease lease, AcquireLock command)
    {
        if (!draft.By.Owns(lease.By)) return draft.Decide(LockRefusals.NotYours);
        var same = lease.Owner == command.Owner && lease.AskedTtl == command.Ttl && lease.Session == command.Session
            && (lease.Mode == LockMode.Semaphore) == (command.Mode == LockMode.Semaphore) && IsSame(lease.Metadata, command.Metadata);
        return draft.Decide(same ? draft.RepeatGrant(lease) : LockRefusals.RequestIdReused(command.RequestId));
    }

    private static bool IsSame(ImmutableSortedDictionary<string, string> one, ImmutableSortedDictionary<string, string> other)
        => one.Count == other.Count && one.All(pair => other.TryGetValue(pair.Key, out var value) && value == pair.Value);
}

/// <summary>What a decision needs besides the state.</summary>
/// <param name="Ready">
/// The next requests to grant, in order. No request is granted before an earlier one that is incompatible with it. Null if there are none.
/// </param>
/// <param name="Waiting">The number of all requests in the queue.</param>
/// <param name="Released">Leases whose release was already answered (<see cref="EarlyReleases"/>). Every decision ends them first.</param>
/// <param name="By">Who sent the command.</param>
internal readonly record struct LockContext(
    IReadOnlyList<ReadyRequest>? Ready, int Waiting, IReadOnlyList<string>? Released = null, CalledBy By = default)
{
    /// <summary>The first claims that wait; null if they are not known.</summary>
    public ClaimHead? Claims { get; init; }

    /// <inheritdoc cref="LockQueue.UnreadySince"/>
    public DateTimeOffset? UnreadySince { get; init; }
}

/// <summary>The result of a decision.</summary>
/// <param name="Reply">The reply to the command.</param>
/// <param name="Granted">The replies to the waiting requests that were granted.</param>
/// <param name="Ended">The leases that ended.</param>
internal sealed record LockOutcome(
    LockReply Reply, ImmutableArray<LockReply.Granted> Granted, ImmutableArray<EndedLease> Ended);
