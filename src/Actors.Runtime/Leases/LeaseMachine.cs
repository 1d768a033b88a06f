using Actors.Records;

namespace Actors.Leases;

/// <summary>The time calculations of leases, on the monotonic clock of one process.</summary>
internal static class LeaseMachine
{
    /// <summary>The refusal for callers who use what another one has made.</summary>
    public static Refusal NotYours { get; } = new(
        ActorsErrorCode.NotAllowed, "Another caller has made this. Only they can use it, or a caller with the right to operate it.");

    /// <summary>How much faster this process's clock may run than a holder's: 5 %.</summary>
    public const double ClockRateBound = 0.05;

    /// <summary>How long a lease is kept after its last renewal: the TTL plus the bound for clock rates.</summary>
    public static TimeSpan Grace(TimeSpan ttl) => ttl * (1 + ClockRateBound);

    public static bool HasExpired(Lease lease, Moment now) => now.Elapsed - lease.RenewedAt >= Grace(lease.Ttl);

    /// <summary>How long until the lease may be given to another holder; never negative.</summary>
    public static TimeSpan Remaining(Lease lease, Moment now)
    {
        var left = Grace(lease.Ttl) - (now.Elapsed - lease.RenewedAt);
        return left < TimeSpan.Zero ? TimeSpan.Zero : left;
    }

    /// <summary>The same in whole seconds, at least one: when it makes sense to try again.</summary>
    public static long RetryAfterSeconds(Lease lease, Moment now) => Math.Max(1, (long)Math.Ceiling(Remaining(lease, now).TotalSeconds));

    public static TimeSpan LongestTtl(IEnumerable<Lease> leases) => leases.Max(lease => (TimeSpan?)lease.Ttl) ?? TimeSpan.Zero;

    /// <summary>When a holder that does not renew the lease stops trusting it. For display only; never before now.</summary>
    public static DateTimeOffset ExpiresAt(Lease lease, Moment now)
    {
        var left = lease.Ttl - (now.Elapsed - lease.RenewedAt);
        return now.Utc + (left < TimeSpan.Zero ? TimeSpan.Zero : left);
    }

    /// <summary>
    /// Renews a lease, and never shortens it: a holder that did not receive the answer still trusts the earlier renewal. So a shorter TTL applies
    /// only when the earlier one has passed.
    /// </summary>
    public static TLease Renew<TLease>(TLease lease, TimeSpan ttl, Moment now)
        where TLease : Lease
    {
        var left = lease.Ttl - (now.Elapsed - lease.RenewedAt);
        return (TLease)(lease with { Ttl = ttl > left ? ttl : left, RenewedAt = now.Elapsed });
    }
}
