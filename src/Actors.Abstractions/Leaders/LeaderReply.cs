namespace Actors.Leaders;

/// <summary>
/// The reply to <see cref="Campaign"/> (<see cref="Leading"/> or <see cref="Following"/>), <see cref="Resign"/> and
/// <see cref="BreakTerm"/> (<see cref="Left"/>), <see cref="HandOver"/> (<see cref="Asked"/>), <see cref="Proclaim"/>
/// (<see cref="Proclaimed"/>) and <see cref="LeaderPolicy"/> (<see cref="PolicySet"/>). Any of them can be <see cref="Refused"/>.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply")]
public abstract record LeaderReply
{
    private LeaderReply()
    {
    }

    /// <summary>
    /// The candidate leads; this is durable. It may act as the leader for one TTL, counted on its own clock from when it <em>sent</em>
    /// the request.
    /// </summary>
    /// <param name="Term">The term, which is the fencing token: higher than every earlier term of the role.</param>
    /// <param name="Ttl">The TTL; at least the requested one.</param>
    /// <param name="ExpiresAt">When the lease expires, by the database's clock. For display only.</param>
    /// <param name="YieldRequested">Set if the leader must stop its work and resign.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Leading")]
    public sealed record Leading(
        [property: Id(0)] long Term,
        [property: Id(1)] TimeSpan Ttl,
        [property: Id(2)] DateTimeOffset ExpiresAt,
        [property: Id(3)] LeaderYield? YieldRequested = null) : LeaderReply;

    /// <summary>
    /// All seats are taken. The candidate stays in the queue for one TTL after this heartbeat. The reply describes the newest leader.
    /// After a restore of the store, candidates also wait while nobody can be elected.
    /// </summary>
    /// <param name="Term">The leader's term.</param>
    /// <param name="Leader">The leader's candidate id. Empty if nobody leads, because the store was restored.</param>
    /// <param name="ExpiresAt">When the leader's lease expires unless it is renewed, by the database's clock. For display only.</param>
    /// <param name="Version">The role's version, from which to observe it.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Following")]
    public sealed record Following(
        [property: Id(0)] long Term,
        [property: Id(1)] string Leader,
        [property: Id(2)] DateTimeOffset ExpiresAt,
        [property: Id(3)] long Version) : LeaderReply;

    /// <summary>The candidate neither leads nor waits.</summary>
    /// <param name="EndedTerm">The term that this call ended, or null if it ended none.</param>
    /// <param name="Successor">The leader that was elected in the same write, or null if no candidate waited.</param>
    /// <param name="SuccessorTerm">The successor's term.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Left")]
    public sealed record Left(
        [property: Id(0)] long? EndedTerm,
        [property: Id(1)] string? Successor = null,
        [property: Id(2)] long? SuccessorTerm = null) : LeaderReply;

    /// <summary>The leader will be asked to yield; this is durable.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Asked")]
    public sealed record Asked : LeaderReply;

    /// <summary>The value is published; this is durable.</summary>
    /// <param name="Term">The leader's term.</param>
    /// <param name="Version">The role's version after the change.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Proclaimed")]
    public sealed record Proclaimed([property: Id(0)] long Term, [property: Id(1)] long Version) : LeaderReply;

    /// <summary>The policy is in effect; this is durable.</summary>
    /// <param name="Version">The role's version after the change.</param>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.PolicySet")]
    public sealed record PolicySet([property: Id(0)] long Version) : LeaderReply;

    /// <summary>The request was refused, and nothing changed.</summary>
    [GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderReply.Refused")]
    public sealed record Refused([property: Id(0)] Refusal Refusal) : LeaderReply;
}

/// <summary>A request that a leader stops its work and resigns. It stays in effect until the term ends.</summary>
/// <param name="Reason">The reason.</param>
/// <param name="Until">
/// From when on the leader's heartbeats are refused, by the database's clock. For display only. Null until a heartbeat has delivered
/// the request, as the grace period starts then.
/// </param>
/// <param name="Detail">The operator's reason; null if the policy asks.</param>
/// <param name="Successor">The candidate that the operator has chosen to lead next, or null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.LeaderYield")]
public sealed record LeaderYield(
    [property: Id(0)] LeaderYieldReason Reason,
    [property: Id(1)] DateTimeOffset? Until,
    [property: Id(2)] string? Detail = null,
    [property: Id(3)] string? Successor = null);

/// <summary>Why a leader must yield.</summary>
[GenerateSerializer, Alias("Actors.Leaders.LeaderYieldReason")]
public enum LeaderYieldReason
{
    /// <summary>Not used.</summary>
    Unknown = 0,

    /// <summary>A better candidate waits.</summary>
    Preempted = 1,

    /// <summary>The number of seats was reduced.</summary>
    SeatsLowered = 2,

    /// <summary>An operator has asked for it.</summary>
    HandOver = 3,
}
