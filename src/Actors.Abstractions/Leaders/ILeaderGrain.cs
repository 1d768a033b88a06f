using Actors.Calls;
using Actors.Records;

namespace Actors.Leaders;

/// <summary>
/// A role: its leaders, their terms, and the candidates that wait. The record kind is "role", the key is the role's name.
/// </summary>
[Alias("Actors.Leaders.ILeaderGrain")]
internal interface ILeaderGrain : IRecordGrain
{
    /// <summary>
    /// Campaigns, or renews. Idempotent by candidate id: a leader receives its current term again. Returns at once; to wait for a
    /// change, call <see cref="ObserveAsync"/>.
    /// </summary>
    [Alias("Campaign")]
    Task<LeaderReply> CampaignAsync(Campaign command, CancellationToken cancellationToken);

    /// <summary>
    /// Ends the candidate's term and elects the next leader in the same write, or removes the candidate from the queue. Idempotent.
    /// </summary>
    [Alias("Resign")]
    Task<LeaderReply> ResignAsync(Resign command, CancellationToken cancellationToken);

    /// <summary>Ends a leader's term on an operator's request and elects the next leader in the same write. Idempotent.</summary>
    [Alias("Break")]
    Task<LeaderReply> BreakAsync(BreakTerm command, CancellationToken cancellationToken);

    /// <summary>Asks a leader to yield on an operator's request. Its term ends when it has stopped its work. Idempotent.</summary>
    [Alias("HandOver")]
    Task<LeaderReply> HandOverAsync(HandOver command, CancellationToken cancellationToken);

    /// <summary>Publishes a value under the leader's term. Idempotent.</summary>
    [Alias("Proclaim")]
    Task<LeaderReply> ProclaimAsync(Proclaim command, CancellationToken cancellationToken);

    /// <summary>Replaces the role's policy. Idempotent.</summary>
    [Alias("SetPolicy")]
    Task<LeaderReply> SetPolicyAsync(LeaderPolicy policy, CancellationToken cancellationToken);

    /// <summary>
    /// Returns at once if the role has changed since the version that the caller has seen. Otherwise returns at the next change, or
    /// when the wait ends.
    /// </summary>
    [Alias("Observe"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<LeaderDescription> ObserveAsync(ObserveRole request, CancellationToken cancellationToken);

    /// <summary>Returns the current state of the role (linearizable).</summary>
    [Alias("Describe")]
    Task<LeaderDescription> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>
/// Publishes a value under a term. If the candidate does not lead in that term, the request is refused with
/// <see cref="ActorsErrorCode.NotLeader"/>. It does not renew the lease.
/// </summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Proclaim")]
public sealed record Proclaim
{
    /// <summary>The candidate id of the leader.</summary>
    [Id(0)]
    public required string Candidate { get; init; }

    /// <summary>The leader's term.</summary>
    [Id(1)]
    public required long Term { get; init; }

    /// <summary>What observers see, at most 4,096 characters. Null removes the value.</summary>
    [Id(2)]
    public string? Value { get; init; }
}

/// <summary>Ends a term, or a candidacy.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Resign")]
public sealed record Resign
{
    /// <summary>The candidate id.</summary>
    [Id(0)]
    public required string Candidate { get; init; }

    /// <summary>
    /// Ends this term only, so that a late retry never ends a newer one. 0 ends no term: the candidate only leaves the queue. Null ends
    /// whatever the candidate has.
    /// </summary>
    [Id(1)]
    public long? Term { get; init; }

    /// <summary>The candidate to elect next. If it is not waiting, or if this is null, the policy selects the next leader.</summary>
    [Id(2)]
    public string? HandOffTo { get; init; }

    /// <summary>The <see cref="Campaign.Instance"/> of the campaign.</summary>
    [Id(3)]
    public string? Instance { get; init; }
}

/// <summary>
/// Ends a leader's term on an operator's request, and elects the next candidate. Use it only when the leader is known to have crashed:
/// a live one trusts its term until its next heartbeat.
/// </summary>
/// <param name="Term">The term to end. If it is not current, nothing changes.</param>
/// <param name="Reason">The reason, kept in the history. 1 to 512 characters.</param>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.BreakTerm")]
internal sealed record BreakTerm([property: Id(0)] long Term, [property: Id(1)] string Reason);

/// <summary>
/// Asks a leader to stop its work and resign, on an operator's request. The reply to its next heartbeat says so. After the policy's
/// <see cref="LeaderPolicy.YieldGrace"/> its heartbeats are refused. Its term lasts until it resigns or its lease expires.
/// </summary>
/// <param name="Term">The leader's term. If it is not current, nothing changes.</param>
/// <param name="Reason">The reason, shown to the leader and kept with the term. 1 to 512 characters.</param>
/// <param name="Successor">The waiting candidate to elect next. If this is null, the policy selects one.</param>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.HandOver")]
internal sealed record HandOver([property: Id(0)] long Term, [property: Id(1)] string Reason, [property: Id(2)] string? Successor = null);

/// <summary>Waits for a change of a role.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.ObserveRole")]
internal sealed record ObserveRole
{
    /// <summary>The longest <see cref="Wait"/> of one call. To wait longer, call again.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>The last <see cref="LeaderDescription.Version"/> that the caller has seen. Null returns at once.</summary>
    [Id(0)]
    public long? SeenVersion { get; init; }

    /// <summary>How long to wait for another version. 0 to 5 s; longer values count as 5 s.</summary>
    [Id(1)]
    public TimeSpan Wait { get; init; }

    /// <summary>
    /// The <see cref="Campaign.Instance"/> of a waiting candidate. The call returns at once if the queue lacks it, as after a failover.
    /// </summary>
    [Id(2)]
    public string? Instance { get; init; }
}
