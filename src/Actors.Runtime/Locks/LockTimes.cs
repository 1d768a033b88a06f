using Actors.Leases;
using Actors.Records;

namespace Actors.Locks;

/// <summary>The time-driven transitions of a lock. Safety depends on monotonic time only; wall clocks decide the rest.</summary>
internal static class LockTimes
{
    /// <summary>The expiry of a claim's lease. Clients need a time, and must be able to convert it to their zone.</summary>
    internal static readonly DateTimeOffset Never = new(9999, 12, 31, 0, 0, 0, TimeSpan.Zero);

    private static readonly TimeSpan TimerTick = TimeSpan.FromMilliseconds(1);

    // Grain timers do not support very long times.
    private static readonly TimeSpan TimerMax = TimeSpan.FromDays(1);

    /// <summary>
    /// Whether a lease has ended: its TTL plus 5 % for clock rates has passed since it was last known to be renewed, or since its session was
    /// notified that it is lost.
    /// </summary>
    internal static bool HasEnded(LockLease lease, Moment now) => lease.HasOwnTtl
        ? LeaseMachine.HasExpired(lease, now)
        : lease.IsLossNotified && now.Elapsed - lease.LossNotifiedAt >= LeaseMachine.Grace(lease.Ttl);

    /// <summary>Whether the grace period after a revocation is over, so that the lease can no longer be renewed.</summary>
    internal static bool IsGraceOver(LockLease lease, Moment now) => lease.Revocation?.Deadline <= now.Utc;

    internal static bool ExceedsMaxHold(LockLease lease, Moment now)
        => lease is { MaxHold: { } most, Revocation: null } && now.Utc - lease.AcquiredAt >= most;

    internal static bool HasEnded(LockDelayState delay, Moment now) => now.Elapsed - delay.Since >= LeaseMachine.Grace(delay.Length);

    /// <summary>When a lease expires unless it is renewed. For display only.</summary>
    internal static DateTimeOffset ExpiresAt(LockLease lease, Moment now)
    {
        if (lease.IsClaim) return Never;
        return lease.Session is null ? LeaseMachine.ExpiresAt(lease, now) : now.Utc + lease.Ttl;
    }

    /// <summary>How long until time alone frees the lock; null if that depends on sessions.</summary>
    internal static TimeSpan? FreeIn(LockState state, Moment now)
    {
        TimeSpan? longest = null;
        foreach (var lease in state.Holders)
        {
            if (EndsIn(lease, now) is { } left && !(longest >= left)) longest = left;
        }

        return longest;
    }

    /// <summary>
    /// The time for a timer until time alone changes something, or until <paramref name="retryAt"/> by the activation's monotonic time. Null if
    /// there is nothing to wait for.
    /// </summary>
    internal static TimeSpan? NextCheck(LockState? state, TimeSpan? retryAt, Moment now)
    {
        var next = retryAt - now.Elapsed;

        // The timer keeps the activation, and with it the head of the queue.
        if (state?.Queue is not null) Sooner(TimerMax);
        if (state?.Delay is { } delay && !HasEnded(delay, now)) Sooner(LeaseMachine.Grace(delay.Length) - (now.Elapsed - delay.Since));
        foreach (var lease in state?.Holders ?? [])
        {
            Sooner(EndsIn(lease, now));
            if (lease.Revocation is { } revocation && lease is { Session: not null, IsLossNotified: false }) Sooner(revocation.Deadline - now.Utc);
            else if (lease is { MaxHold: { } most, Revocation: null }) Sooner(lease.AcquiredAt + most - now.Utc);
        }

        return next is not { } due ? null : due <= TimeSpan.Zero ? TimerTick : due < TimerMax ? due + TimerTick : TimerMax;

        void Sooner(TimeSpan? other)
        {
            if (other is not null && !(next <= other)) next = other;
        }
    }

    /// <summary>How long until time alone ends a lease; null if it never does, or if that depends on a session.</summary>
    internal static TimeSpan? EndsIn(LockLease lease, Moment now)
    {
        if (lease.HasOwnTtl) return LeaseMachine.Remaining(lease, now);
        return lease.IsLossNotified ? LeaseMachine.Grace(lease.Ttl) - (now.Elapsed - lease.LossNotifiedAt) : null;
    }
}
