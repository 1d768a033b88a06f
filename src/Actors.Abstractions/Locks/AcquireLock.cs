using System.Collections.Immutable;
using Actors.Leases;

namespace Actors.Locks;

/// <summary>
/// Acquires a lock, or polls for it. Commands with the same <see cref="RequestId"/> are one request: while its lease lives, a repeat
/// renews the lease and returns it again. After the lease has ended, a repeat is refused while the lock remembers the request.
/// </summary>
/// <remarks>
/// A lock remembers an ended request for up to ten minutes, and only the last four after a failover. A forgotten request can be granted
/// again, so use a new id for each acquisition.
/// </remarks>
[GenerateSerializer, Immutable, Alias("Actors.Locks.AcquireLock")]
public sealed record AcquireLock
{
    /// <summary>The id of the request, and of the lease if it is granted. Unique per lock. 1 to 200 characters, no control characters or '/'.</summary>
    [Id(0)]
    public required string RequestId { get; init; }

    /// <summary>A display name of the caller: 1 to 512 characters. Two requests with the same owner are still two requests.</summary>
    [Id(1)]
    public required string Owner { get; init; }

    /// <summary>How to hold the lock. Default: exclusive.</summary>
    [Id(2)]
    public LockMode Mode { get; init; } = LockMode.Exclusive;

    /// <summary>
    /// How long the lease lives after its last renewal. 1 s to 24 h. Default: 15 s. Ignored with a <see cref="Session"/>, because the
    /// session's TTL applies.
    /// </summary>
    [Id(3)]
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>
    /// How long this poll waits in the queue. The server caps it at its slice. With zero the poll returns at once, and the request leaves
    /// the queue if it is in it.
    /// </summary>
    [Id(4)]
    public TimeSpan Wait { get; init; }

    /// <summary>The ticket that an earlier poll of this request returned; null for the first poll.</summary>
    [Id(5)]
    public LockTicket? Ticket { get; init; }

    /// <summary>Other information about the caller, shown with the lease: at most 16 entries with 2,048 characters in total.</summary>
    [Id(6)]
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// The number of permits of a semaphore: 1 to 2,147,483,647. Null uses the present number; the first caller must give one. While the
    /// semaphore is in use, a different number is refused. Change it with <see cref="SetLockPermits"/>.
    /// </summary>
    [Id(7)]
    public int? Permits { get; init; }

    /// <summary>The session that the lease belongs to; null for a lease with a TTL of its own.</summary>
    [Id(8)]
    public string? Session { get; init; }

    /// <summary>
    /// The owner scope: something that does one thing at a time, such as a task or a job. Deadlocks are detected between scopes. 1 to 200
    /// characters; null for none.
    /// </summary>
    [Id(9)]
    public string? Scope { get; init; }

    /// <summary>In a deadlock the request with the lowest priority is refused; among equals, the newest one. -1,000 to 1,000. Default: 0.</summary>
    [Id(10)]
    public int DeadlockPriority { get; init; }

    /// <summary>
    /// How long the lock stays closed to other owners if this lease is lost (its TTL or its session ends) instead of released. The same
    /// owner can acquire the lock at once. 0 to 60 s. Default: 0.
    /// </summary>
    [Id(11)]
    public TimeSpan LockDelay { get; init; }

    /// <summary>
    /// How long the lease may be held, however often it is renewed. After that it is revoked, and after a grace period it can no longer be
    /// renewed. 1 s to 365 days; null for no limit.
    /// </summary>
    [Id(12)]
    public TimeSpan? MaxHold { get; init; }
}

/// <summary>How a lock is held.</summary>
public enum LockMode
{
    /// <summary>Never sent.</summary>
    Unknown = 0,

    /// <summary>One holder at a time.</summary>
    Exclusive = 1,

    /// <summary>For readers: any number of shared holders, and at most one upgradeable holder with them.</summary>
    Shared = 2,

    /// <summary>For a reader that may become exclusive later: one at a time, together with shared holders.</summary>
    Upgradeable = 3,

    /// <summary>One of n permits.</summary>
    Semaphore = 4,
}

/// <summary>A place in a lock's queue. A waiter that sends its ticket keeps its place between polls and after a failover of the lock.</summary>
/// <param name="Epoch">The activation that issued the ticket. Later activations have higher numbers.</param>
/// <param name="Sequence">The number of the ticket within that activation.</param>
/// <param name="Since">When the request first entered the queue, by the database's clock.</param>
[GenerateSerializer, Immutable, Alias("Actors.Locks.LockTicket")]
public sealed record LockTicket([property: Id(0)] long Epoch, [property: Id(1)] long Sequence, [property: Id(2)] DateTimeOffset Since)
    : IComparable<LockTicket>
{
    /// <summary>Earlier tickets come first.</summary>
    public int CompareTo(LockTicket? other)
    {
        if (other is null) return 1;
        var byEpoch = Epoch.CompareTo(other.Epoch);
        return byEpoch != 0 ? byEpoch : Sequence.CompareTo(other.Sequence);
    }

    /// <summary>Whether <paramref name="left"/> comes before <paramref name="right"/>.</summary>
    public static bool operator <(LockTicket left, LockTicket right) => Comparer<LockTicket>.Default.Compare(left, right) < 0;

    /// <summary>Whether <paramref name="left"/> comes after <paramref name="right"/>.</summary>
    public static bool operator >(LockTicket left, LockTicket right) => Comparer<LockTicket>.Default.Compare(left, right) > 0;

    /// <summary>Whether <paramref name="left"/> comes before <paramref name="right"/> or is equal to it.</summary>
    public static bool operator <=(LockTicket left, LockTicket right) => Comparer<LockTicket>.Default.Compare(left, right) <= 0;

    /// <summary>Whether <paramref name="left"/> comes after <paramref name="right"/> or is equal to it.</summary>
    public static bool operator >=(LockTicket left, LockTicket right) => Comparer<LockTicket>.Default.Compare(left, right) >= 0;
}
