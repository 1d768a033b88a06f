using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Leases;
using Actors.Records;

namespace Actors.Leaders;

/// <summary>
/// The stored state of a role. Waiting candidates are not stored: after a failover their next heartbeats restore the queue.
/// </summary>
internal sealed record LeaderState
{
    /// <summary>The maximum number of ended terms in the history.</summary>
    internal const int EndedTermsMax = 32;

    internal static RecordType<LeaderState> Type { get; } = new()
    {
        Facets = role => new(role.Leaders.IsEmpty ? LeaderServices.Free : LeaderServices.Held, []),
        FindBreach = FindBreach,
        LongestLease = role => LeaseMachine.LongestTtl(role.Leaders.Select(seat => seat.Lease)),
    };

    /// <summary>The highest term so far. Terms are fencing tokens: they only increase, even after the record was removed.</summary>
    public required long LastTerm { get; init; }

    /// <summary>The record's version at the last change that observers can see. Heartbeats do not change it.</summary>
    public required long Revision { get; init; }

    /// <summary>The leaders, in the order of their terms. <c>actors.check_fence</c> reads the terms from here.</summary>
    public ImmutableArray<LeaderSeat> Leaders { get; init; } = [];

    /// <summary>Since when seats that had a leader are vacant, the longest first.</summary>
    public ImmutableArray<DateTimeOffset> Vacated { get; init; } = [];

    /// <summary>The policy; null is the default one.</summary>
    public LeaderPolicy? Policy { get; init; }

    /// <summary>The last ended terms, oldest first.</summary>
    public ImmutableArray<EndedTerm> Terms { get; init; } = [];

    /// <summary>
    /// Creates the state of a role without terms. The floor of a removed record is at least as high as any term that the record gave.
    /// </summary>
    internal static LeaderState New(long floor) => new() { LastTerm = floor, Revision = 0 };

    internal LeaderPolicy Rules => Policy ?? LeaderPolicy.Default;

    private static string? FindBreach(Transition<LeaderState> change)
    {
        if (change.After.State is not { } next) return null;
        var rules = LeaseInvariants.Of(change, change.Before.State?.LastTerm, next.LastTerm);

        // The command that lowers the number of seats can first have filled a vacant one.
        var seats = Math.Max(next.Rules.Seats, change.Before.State?.Rules.Seats ?? 1);
        if (rules.Last > rules.Issued && next.Leaders.Length > seats) return "a leader is elected without a free seat";
        return rules.OfHolders(
            change.Before.State?.Leaders.Select(seat => seat.Lease) ?? [],
            next.Leaders.Select(seat => seat.Lease),
            lease => next.Terms.Any(ended => ended.Term == lease.Token && ended.End == LeaderTermEnd.Expired));
    }
}

/// <summary>A seat with its leader and term.</summary>
internal sealed record LeaderSeat
{
    /// <summary>The lease. Its id and owner are the candidate id, its token is the term.</summary>
    public required Lease Lease { get; init; }

    /// <summary>Distinguishes processes that campaign under the same id; null if none was given.</summary>
    public string? Instance { get; init; }

    /// <summary>The value that the leader published.</summary>
    public string? Value { get; init; }

    /// <summary>The priority as of the last heartbeat.</summary>
    public int Priority { get; init; }

    /// <summary>The labels as of the last heartbeat.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>For how many milliseconds the seat was vacant before; null if no earlier leader is known.</summary>
    public long? GapMs { get; init; }

    /// <summary>The request to yield, if there is one. It stays until the term ends.</summary>
    public YieldRequest? Yield { get; init; }

    internal string Leader => Lease.Owner;

    internal long Term => Lease.Token;

    internal bool IsOf(string candidate, string? instance) => Leader == candidate && Instance == instance;

    /// <summary>
    /// Whether the leader received a request to yield and its grace period has ended, so that its heartbeats are refused.
    /// </summary>
    internal bool HasOverstayed(Moment now) => Yield is { Until: not null } told && now.Elapsed - told.ToldAt >= told.Grace;
}

/// <summary>An ended term. All times are by the database's clock.</summary>
internal sealed record EndedTerm(long Term, string Leader, DateTimeOffset From, DateTimeOffset To, LeaderTermEnd End, long? GapMs = null, string? Reason = null);

/// <summary>A request to yield, and when the leader received it.</summary>
internal sealed record YieldRequest
{
    public required LeaderYieldReason Reason { get; init; }

    /// <summary>The operator's reason; null if the policy asks.</summary>
    public string? Detail { get; init; }

    /// <summary>The candidate to elect next; null if the policy selects it.</summary>
    public string? Successor { get; init; }

    /// <summary>The grace period. It starts when a reply to a heartbeat notifies the leader.</summary>
    public required TimeSpan Grace { get; init; }

    /// <summary>When the grace period ends, by the database's clock. For display only. Null until the leader was notified.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>
    /// The activation's monotonic time when the leader was notified. It is not stored: after a restart the grace period counts from a
    /// later moment, so it can only get longer.
    /// </summary>
    [JsonIgnore]
    public TimeSpan ToldAt { get; init; }
}
