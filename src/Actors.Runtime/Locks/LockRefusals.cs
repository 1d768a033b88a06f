using System.Globalization;
using Actors.Leases;
using Actors.Records;

namespace Actors.Locks;

/// <summary>The refusals of a lock.</summary>
internal static class LockRefusals
{
    private static readonly LockReply.Refused Released = Ended("The lease was released. Acquire the lock again with a new request id.");
    private static readonly LockReply.Refused Expired = Ended(
        "The lease was not renewed in time and has expired. Stop the work that it protects, then acquire the lock again with a new request id.");
    private static readonly LockReply.Refused SessionEnded = Ended(
        "The session of the lease has ended. Stop the work that the lease protects, then open a new session.");
    private static readonly LockReply.Refused Unknown = Ended("There is no lease with this id, or it ended long ago. Acquire the lock with a new request id.");

    internal static LockReply.Refused NotYours { get; } = new(LeaseMachine.NotYours);

    internal static LockReply.Refused Cancelled { get; } = Ended("The request was cancelled before it arrived. Use a new request id.");

    internal static LockReply.Refused Restored { get; } = Ended(
        $"{Recovery.Reason} That has ended the lease. Stop the work that it protects, then acquire the lock again with a new request id.");

    internal static LockReply.Refused UnknownOrLost { get; } = Ended(
        "There is no lease with this id. It ended long ago, or when the store was restored from a backup. "
        + "Stop the work that it protects, then acquire the lock with a new request id.");

    internal static LockReply.Refused OnHold(Moment now)
    {
        // The text is the same during the whole hold, so that callers that print each new message print it once.
        var end = now.IsPaused ? "an operator runs 'actors store resume'" : "the leases from before have ended";
        var refusal = new Refusal(
            ActorsErrorCode.Recovering,
            $"The store was restored from a backup. No lock is granted until {end}. Wait in the queue, or try again later.");
        return new(refusal.With("retryAfterSeconds", Math.Max(1, (long)Math.Ceiling(now.HoldLeft.TotalSeconds))));
    }

    internal static LockReply.Refused Void(long token, long lastToken) => new(new Refusal(
        ActorsErrorCode.StaleFencingToken,
        $"The fencing token {token} is from before the store was restored from a backup. Stop the work that it protects.")
        .With("lastToken", lastToken));

    internal static LockReply.Refused Held(LockState state, int waiting, Moment now)
    {
        var refusal = state.Holders.IsEmpty
            ? new Refusal(
                ActorsErrorCode.LockHeld,
                "Other requests are waiting for the lock, or its lock delay has not ended. Wait in the queue, or try again later.")
            : HeldBy(state, now);

        // Nothing tells how long claims will take.
        if (state.HasClaims) return new LockReply.Refused(refusal.With("waiting", waiting));
        var seconds = LockTimes.FreeIn(state, now) is { } left ? Math.Max(1, Math.Ceiling(left.TotalSeconds)) : 1;
        return new LockReply.Refused(refusal.With("waiting", waiting).With("retryAfterSeconds", (long)seconds));
    }

    /// <summary>The reply for a lease that has ended. Replies without a reason are shared objects, because a lock remembers thousands of them.</summary>
    internal static LockReply.Refused LeaseEnded(LockEnd? how, string? reason = null) => how switch
    {
        LockEnd.Released => Released,
        LockEnd.Expired when reason == Recovery.Reason => Restored,
        LockEnd.Expired => Expired,
        LockEnd.Broken => Ended($"An operator broke the lease: {reason} Stop the work that it protects."),
        LockEnd.Revoked => Ended($"The lease was revoked and can no longer be renewed: {reason} Stop the work that it protects."),
        LockEnd.SessionEnded => SessionEnded,
        _ => Unknown,
    };

    internal static LockReply.Refused RequestIdReused(string requestId) => new(new Refusal(
        ActorsErrorCode.RequestIdReused,
        $"The request id '{requestId}' was already used with another owner, TTL, mode, session or metadata. Use a new id for a new request."));

    internal static LockReply.Refused NotCurrent(LockState state)
    {
        var detail = state.Holders switch
        {
            [] => "The lock is free.",
            [var lease] => $"The lock is held by '{lease.Owner}' with the fencing token {lease.Token}. Check the holder, then try again.",
            _ => $"The lock is held with the fencing tokens {string.Join(", ", state.Holders.Select(lease => lease.Token))}. Check the holders, then try again.",
        };
        return new LockReply.Refused(new Refusal(ActorsErrorCode.PreconditionFailed, detail).With("lastToken", state.LastToken));
    }

    internal static LockReply.Refused Stale(long token, long lastToken) => new(new Refusal(
        ActorsErrorCode.StaleFencingToken, $"The fencing token {token} does not belong to a current lease. Stop the work that it protects.")
        .With("lastToken", lastToken));

    internal static LockReply.Refused NotRenewable(string session) => new(new Refusal(
        ActorsErrorCode.InvalidRequest, $"The lease belongs to the session '{session}' and cannot be renewed on its own. Renew the session."));

    internal static LockReply.Refused Claimed(LockLease lease) => new(new Refusal(
        ActorsErrorCode.InvalidRequest,
        $"The lease belongs to '{lease.Owner}', which releases it by itself. It cannot be renewed, converted, released or revoked. "
        + "End its owner, or break the lock."));

    internal static LockReply.Refused NotConvertible(LockMode from, LockMode to) => new(new Refusal(
        ActorsErrorCode.InvalidRequest,
        $"A lease cannot be converted from '{WireNames.Of(from)}' to '{WireNames.Of(to)}'. Allowed are 'exclusive' to 'upgradeable' or 'shared', 'upgradeable' to 'exclusive' or 'shared', and 'shared' to 'exclusive'."));

    internal static LockReply.Refused UpgradeConflict() => new(new Refusal(
        ActorsErrorCode.UpgradeConflict, "Another reader already waits for an upgrade, so this one would be a deadlock. Release the lease, then acquire the lock as 'exclusive'."));

    internal static LockReply.Refused TooManyWaiters(int most) => new(new Refusal(
        ActorsErrorCode.TooManyWaiters, $"The queue of the lock is full ({most} requests). Try again later.").With("retryAfterSeconds", "1"));

    private static Refusal HeldBy(LockState state, Moment now)
    {
        var first = state.Holders[0];
        var by = state.Holders.Length == 1 ? $"'{first.Owner}'" : $"'{first.Owner}' and {state.Holders.Length - 1} more";
        var end = first.IsClaim ? "is released" : "is released or expires";
        var refusal = new Refusal(ActorsErrorCode.LockHeld, $"The lock is held by {by}. Wait in the queue, or try again when it {end}.")
            .With("holder", first.Owner)
            .With("fencingToken", first.Token);
        if (first.IsClaim) return refusal;
        return refusal.With("expiresAt", LockTimes.ExpiresAt(first, now).UtcDateTime.ToString("O", CultureInfo.InvariantCulture));
    }

    private static LockReply.Refused Ended(string detail) => new(new Refusal(ActorsErrorCode.LeaseExpired, detail));
}
