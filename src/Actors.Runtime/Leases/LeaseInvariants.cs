using Actors.Records;

namespace Actors.Leases;

/// <summary>The rules of README.md, checked on the result of a decision. Each method returns the broken one, or null.</summary>
/// <param name="Issued">The last token before the decision.</param>
/// <param name="Last">The last token after it.</param>
/// <param name="Version">The record's version after it.</param>
/// <param name="Epoch">The epoch of the activation.</param>
/// <param name="Now">The time of the decision.</param>
internal readonly record struct LeaseInvariants(long Issued, long Last, long Version, long Epoch, Moment Now)
{
    internal static LeaseInvariants Of<TState>(Transition<TState> change, long? issued, long last)
        where TState : class
        => new(issued ?? change.Before.Version, last, change.After.Version, change.Before.Epoch, change.Now);

    internal string? OfGrant(long token)
    {
        if (Now.IsOnHold) return "a lease is granted during the hold after a restore";
        if (token <= Math.Max(Issued, Epoch)) return "a token is issued again";
        return token > Math.Min(Last, Version) ? "a token is above what the record remembers" : null;
    }

    internal string? OfKept(Lease before, Lease after)
    {
        var extension = after.RenewedAt + after.Ttl - (before.RenewedAt + before.Ttl);
        if (extension < TimeSpan.Zero) return "a lease is shortened";
        return extension > TimeSpan.Zero && after.Token <= Epoch ? "a lease from before a restore is renewed" : null;
    }

    internal string? OfHolders(IEnumerable<Lease> before, IEnumerable<Lease> after, Func<Lease, bool> isEndedByTime)
    {
        if (Last < Issued) return "the last token falls";
        var ended = new Dictionary<(long Token, string Id), Lease>();
        foreach (var lease in before) ended[(lease.Token, lease.Id)] = lease;
        foreach (var lease in after)
        {
            var breach = ended.Remove((lease.Token, lease.Id), out var kept) ? OfKept(kept, lease) : OfGrant(lease.Token);
            if (breach is not null) return breach;
        }

        var elapsed = Now.Elapsed;
        return ended.Values.Any(lease => elapsed < lease.RenewedAt + lease.Ttl && isEndedByTime(lease)) ? "a lease expires early" : null;
    }
}
