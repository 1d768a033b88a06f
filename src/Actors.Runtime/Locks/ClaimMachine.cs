using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;

namespace Actors.Locks;

/// <summary>The decisions of a lock about claims. <see cref="LockReply.Done"/> answers a claim that does not hold the lock yet.</summary>
internal static class ClaimMachine
{
    /// <summary>When a sweeper comes back to work that it could not finish.</summary>
    internal static readonly TimeSpan Soon = TimeSpan.FromSeconds(5);

    /// <summary>When a lock is due that only a withdrawal can change.</summary>
    internal static readonly TimeSpan Seldom = TimeSpan.FromDays(1);

    /// <summary>Grants a claim if it is its turn, or tells what has become of it.</summary>
    internal static Decision<LockState, LockOutcome> Claim(LockDraft draft, LockClaim claim)
    {
        if (draft.FindLease(claim.Id) is { } lease)
        {
            var isSame = lease.IsClaim && lease.Owner == OwnerOf(claim);
            return isSame ? Answer(draft, claim) : draft.Decide(LockRefusals.RequestIdReused(claim.Id));
        }

        if (draft.FindEnded(claim.Id) is { How: LockEnd.Broken } past) return draft.Decide(LockRefusals.LeaseEnded(past.How, past.Reason));
        if (FindConflict(claim, draft.State) is { } conflict) return draft.Decide(conflict);
        draft.Offer(claim);
        return Answer(draft, claim);
    }

    /// <summary>The claim has a row now, so the lock must know that claims wait.</summary>
    internal static Decision<LockState, LockOutcome> Enqueue(LockDraft draft, LockClaim claim)
    {
        draft.Mark(ClaimQueueMark.Open);
        return Answer(draft, claim);
    }

    internal static Decision<LockState, LockOutcome> Withdraw(LockDraft draft, string claimId)
    {
        if (draft.State.FindClaim(claimId) is { } lease) draft.End(lease, LockEnd.Released, reason: null);
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>The claimant has learned of this token. A later one needs a notification of its own.</summary>
    internal static Decision<LockState, LockOutcome> MarkNotified(LockDraft draft, long token)
    {
        if (draft.FindLease(token) is { IsGrantNotified: false } lease) draft.Replace(lease, lease with { IsGrantNotified = true });
        return draft.Decide(LockReply.Done.Instance);
    }

    internal static Decision<LockState, LockOutcome> BeginClosing(LockDraft draft)
    {
        if (draft.State.Queue is not null) draft.Mark(ClaimQueueMark.Closing);
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <summary>Applies a listing that began after <see cref="BeginClosing"/> was committed, unless a claim has come since.</summary>
    internal static Decision<LockState, LockOutcome> EndClosing(LockDraft draft, bool isEmpty)
    {
        if (draft.State.Queue == ClaimQueueMark.Closing) draft.Mark(isEmpty ? null : ClaimQueueMark.Open);
        return draft.Decide(LockReply.Done.Instance);
    }

    /// <inheritdoc cref="IClaimedLockGrain.FindBlockersAsync"/>
    internal static ImmutableArray<ClaimHolder> FindBlockers(LockState? state, ClaimHead head)
    {
        if (state is null || !state.Holders.All(lease => lease.IsClaim) || !IsFull(state, head)) return [];
        return [.. state.Holders.Select(HolderOf)];
    }

    /// <summary>When a lock with claims needs an activation, which no poll or renewal of theirs would cause.</summary>
    internal static TimeSpan DueIn(LockState state, ClaimHead head, Moment now, bool isRetry)
    {
        if (now.IsOnHold) return Soon;
        if (HasWork(state, head)) return isRetry ? Soon : TimeSpan.Zero;
        return state.Holders.Min(lease => MayEndIn(lease, now));
    }

    internal static bool Fits(LockClaim claim, LockState state) => LockModes.Fits(ModeOf(claim), state.Holders, state.Permits);

    internal static LockMode ModeOf(LockClaim claim) => claim.Permits is null ? LockMode.Exclusive : LockMode.Semaphore;

    internal static string OwnerOf(LockClaim claim) => $"{claim.Kind}/{claim.Key}";

    /// <summary>A kind can contain '/', and a key cannot.</summary>
    internal static ClaimHolder HolderOf(LockLease lease)
    {
        var slash = lease.Owner.LastIndexOf('/');
        return new ClaimHolder(lease.Id, lease.Owner[..slash], lease.Owner[(slash + 1)..]);
    }

    internal static LockLease CreateLease(LockClaim claim, long token, Moment now) => new()
    {
        Id = claim.Id,
        Owner = OwnerOf(claim),
        Token = token,
        Ttl = TimeSpan.Zero,
        AcquiredAt = now.Utc,
        Mode = ModeOf(claim),
        ClaimedAt = claim.Since,
    };

    private static Decision<LockState, LockOutcome> Answer(LockDraft draft, LockClaim claim)
    {
        draft.GrantReady();
        if (draft.State.FindClaim(claim.Id) is not { } lease || draft.IsVoid(lease)) return draft.Decide(LockReply.Done.Instance);
        return draft.Decide(draft.ToGrant(lease, TimeSpan.Zero));
    }

    /// <summary>Only the mode can conflict. The size does not, so that a deployment can change it while the semaphore is in use.</summary>
    private static LockReply.Refused? FindConflict(LockClaim claim, LockState state)
    {
        if (state.Holders is not [var first, ..]) return null;
        var request = new AcquireLock { RequestId = claim.Id, Owner = OwnerOf(claim), Mode = ModeOf(claim) };
        return LockModes.Validate(request, first.Mode, state.Permits);
    }

    /// <summary>Whether a claim must be notified or may be granted, or the mark may be removed.</summary>
    private static bool HasWork(LockState state, ClaimHead head)
    {
        if (state.Holders.Any(lease => lease is { IsClaim: true, IsGrantNotified: false })) return true;
        if (state.Queue is null) return false;
        if (state.Queue == ClaimQueueMark.Closing) return true;
        return !IsFull(state, head);
    }

    private static TimeSpan MayEndIn(LockLease lease, Moment now)
    {
        if (lease.IsClaim) return Seldom;
        if (LockTimes.EndsIn(lease, now) is { } left) return left;

        // A session can end at any time, so it is asked once in each of its TTLs.
        return lease.Ttl;
    }

    /// <summary>Whether a lease must end before the next claim is granted.</summary>
    private static bool IsFull(LockState state, ClaimHead head)
    {
        if (!LockModes.Fits(LockMode.Semaphore, state.Holders, state.Permits)) return true;
        return head.FindNext(state) is { } next && !Fits(next, state);
    }
}

/// <summary>The first claims of a queue, in order. Those that were just granted are still among them.</summary>
/// <param name="Claims">The claims.</param>
/// <param name="IsComplete">Whether no other claim follows.</param>
internal sealed record ClaimHead(ImmutableArray<LockClaim> Claims, bool IsComplete)
{
    internal static ClaimHead Empty { get; } = new([], IsComplete: true);

    internal static ClaimHead Unread { get; } = new([], IsComplete: false);

    internal LockClaim? FindNext(LockState state) => Claims.FirstOrDefault(claim => state.FindClaim(claim.Id) is null);
}
