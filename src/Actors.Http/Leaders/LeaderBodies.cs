using System.Collections.Immutable;
using Actors.Requests;

namespace Actors.Leaders;

/// <summary>The JSON of roles over HTTP. It is separate from the records between silos, so that each can change by itself.</summary>
internal static class LeaderBodies
{
    internal static StandingBody Of(string candidate, LeaderReply.Leading leading)
        => new(IsLeader: true, leading.Term, candidate, leading.ExpiresAt, Of(leading.YieldRequested));

    internal static StandingBody Of(LeaderReply.Following following)
        => new(IsLeader: false, following.Term, following.Leader, following.ExpiresAt, null);

    internal static RoleBody Of(LeaderDescription role, bool withTerms = false) => new(
        role.Role,
        role.Term,
        role.Leader,
        role.Value,
        role.Metadata,
        role.ExpiresAt,
        [.. role.Candidates.Select(one => new CandidateBody(one.Id, one.Priority, one.Since, one.Metadata, one.Labels))],
        [.. role.Leaders.Select(leader => Of(leader, role.At))],
        role.Version,
        withTerms ? [.. role.Terms.Select(Of)] : null);

    internal static TermBody Of(LeaderTerm term) => new(term.Term, term.Leader, term.From, term.To, term.End, term.GapMs, term.Reason);

    private static LeaderBody Of(LeaderStanding one, DateTimeOffset? now) => new(
        one.Candidate,
        one.Term,
        one.Value,
        one.Metadata,
        one.Labels,
        one.Priority,
        one.Since,
        one.ExpiresAt,
        Seconds.Until(one.ExpiresAt, now),
        Of(one.YieldRequested));

    private static YieldBody? Of(LeaderYield? yield) => yield is null ? null : new YieldBody(yield.Reason, yield.Until, yield.Detail, yield.Successor);

    /// <summary>A candidate's heartbeat.</summary>
    /// <param name="TtlSeconds">A leader's term ends unless it sends the next heartbeat within this time. Default: 15.</param>
    /// <param name="Priority">The candidate with the highest priority is elected first. Default: 0.</param>
    /// <param name="Value">Shown to observers while the candidate leads, such as its address.</param>
    /// <param name="Metadata">Any names and values, for information only.</param>
    /// <param name="Labels">Compared with the policy's preferred labels.</param>
    /// <param name="ExpectedTerm">The term that the candidate believes it leads. If that term has ended, the request is refused.</param>
    /// <param name="Instance">Identifies the process, so that two processes with the same candidate id do not both lead.</param>
    internal sealed record CampaignBody(
        double? TtlSeconds = null,
        int? Priority = null,
        string? Value = null,
        ImmutableDictionary<string, string?>? Metadata = null,
        ImmutableDictionary<string, string?>? Labels = null,
        long? ExpectedTerm = null,
        string? Instance = null);

    /// <summary>A leader's value.</summary>
    /// <param name="Candidate">The leader.</param>
    /// <param name="Term">Its term.</param>
    /// <param name="Value">The new value. Without it the value is removed.</param>
    internal sealed record ProclaimBody(string Candidate, long Term, string? Value = null);

    internal sealed record ProclaimedBody(long Term, long Version);

    /// <summary>The candidate has left.</summary>
    /// <param name="EndedTerm">The term that it led.</param>
    /// <param name="Successor">The leader that was elected in its place.</param>
    /// <param name="SuccessorTerm">The successor's term.</param>
    internal sealed record ResignedBody(long? EndedTerm, string? Successor, long? SuccessorTerm);

    /// <summary>Whether the candidate leads.</summary>
    /// <param name="IsLeader">Whether it does.</param>
    /// <param name="Term">The leader's term: its fencing token.</param>
    /// <param name="Leader">The leader. Empty while nobody can be elected, because the store was restored.</param>
    /// <param name="ExpiresAt">When the term ends unless the leader sends a heartbeat.</param>
    /// <param name="YieldRequested">Set if the leader should stop its work and resign.</param>
    internal sealed record StandingBody(bool IsLeader, long Term, string Leader, DateTimeOffset ExpiresAt, YieldBody? YieldRequested);

    /// <summary>The leader should stop its work and resign.</summary>
    /// <param name="Reason">Why: the policy prefers another leader, or an operator has asked for a handover.</param>
    /// <param name="Until">
    /// When its heartbeats are refused. The term lasts until it resigns or expires. Left out until a heartbeat has delivered the request.
    /// </param>
    /// <param name="Detail">The operator's reason.</param>
    /// <param name="Successor">The candidate that the operator has chosen to lead next.</param>
    internal sealed record YieldBody(LeaderYieldReason Reason, DateTimeOffset? Until, string? Detail, string? Successor);

    /// <summary>A leader.</summary>
    /// <param name="Candidate">Its candidate id.</param>
    /// <param name="Term">Its term, which is its fencing token.</param>
    /// <param name="Value">What it shows to observers.</param>
    /// <param name="Metadata">What it gave for information.</param>
    /// <param name="Labels">Its labels.</param>
    /// <param name="Priority">Its priority.</param>
    /// <param name="Since">When it was elected.</param>
    /// <param name="ExpiresAt">When its term ends unless it sends a heartbeat.</param>
    /// <param name="RemainingSeconds">The time until then. Left out in lists without 'include=candidates'.</param>
    /// <param name="YieldRequested">Set if it should stop its work and resign.</param>
    internal sealed record LeaderBody(
        string Candidate,
        long Term,
        string? Value,
        IReadOnlyDictionary<string, string> Metadata,
        IReadOnlyDictionary<string, string> Labels,
        int Priority,
        DateTimeOffset Since,
        DateTimeOffset ExpiresAt,
        double? RemainingSeconds,
        YieldBody? YieldRequested);

    internal sealed record CandidateBody(
        string Id, int Priority, DateTimeOffset Since, IReadOnlyDictionary<string, string> Metadata, IReadOnlyDictionary<string, string> Labels);

    internal sealed record TermBody(long Term, string Leader, DateTimeOffset From, DateTimeOffset? To, LeaderTermEnd? End, long? GapMs, string? Reason);

    /// <summary>An operator's reason.</summary>
    /// <param name="Reason">Kept in the history.</param>
    internal sealed record BreakTermBody(string Reason);

    /// <summary>A request to hand over a role.</summary>
    /// <param name="Reason">Shown to the leader, and kept with its term.</param>
    /// <param name="Successor">The waiting candidate that leads next. Default: the policy selects one.</param>
    internal sealed record HandOverBody(string Reason, string? Successor = null);

    /// <summary>A role.</summary>
    /// <param name="Role">Its name.</param>
    /// <param name="Term">The latest term.</param>
    /// <param name="Leader">Who leads; the newest leader, if there are several.</param>
    /// <param name="Value">What the leader shows to observers.</param>
    /// <param name="Metadata">The leader's metadata.</param>
    /// <param name="ExpiresAt">When the term ends unless the leader sends a heartbeat.</param>
    /// <param name="Candidates">Who waits to lead. Empty in lists without 'include=candidates'.</param>
    /// <param name="Leaders">All leaders: as many as the policy has seats.</param>
    /// <param name="Version">Rises with every change.</param>
    /// <param name="Terms">The latest terms, newest first. Only in lists with 'include=terms'.</param>
    internal sealed record RoleBody(
        string Role,
        long Term,
        string? Leader,
        string? Value,
        IReadOnlyDictionary<string, string> Metadata,
        DateTimeOffset? ExpiresAt,
        IReadOnlyList<CandidateBody> Candidates,
        IReadOnlyList<LeaderBody> Leaders,
        long Version,
        IReadOnlyList<TermBody>? Terms = null);

    /// <summary>What roles can be listed with.</summary>
    internal enum RolePart
    {
        Unknown,
        Candidates,
        Terms,
    }
}

/// <summary>Who a role elects. What is left out has its default.</summary>
/// <param name="Selection">Which candidate is elected next. Default: priority.</param>
/// <param name="PreferredLabels">Sets of labels, the best first. Only with the selection 'preferred'.</param>
/// <param name="Preemption">Whether a better candidate replaces a leader. Default: false.</param>
/// <param name="YieldGraceSeconds">How long a leader has to stop its work and resign when it is replaced. Default: 15.</param>
/// <param name="MinTenureSeconds">How long a leader leads at least before it is replaced. Default: 0.</param>
/// <param name="Seats">How many can lead at the same time. Default: 1.</param>
internal sealed record PolicyBody(
    LeaderSelection? Selection = null,
    IReadOnlyList<ImmutableDictionary<string, string?>>? PreferredLabels = null,
    bool? Preemption = null,
    double? YieldGraceSeconds = null,
    double? MinTenureSeconds = null,
    int? Seats = null)
{
    internal static PolicyBody From(LeaderPolicy policy) => new(
        policy.Selection,
        [.. policy.PreferredLabels.Select(labels => labels.ToImmutableDictionary(label => label.Key, string? (label) => label.Value))],
        policy.Preemption,
        policy.YieldGrace.TotalSeconds,
        policy.MinTenure.TotalSeconds,
        policy.Seats);

    internal LeaderPolicy Read()
    {
        var defaults = LeaderPolicy.Default;
        return new LeaderPolicy
        {
            Selection = Selection ?? defaults.Selection,
            PreferredLabels =
            [
                .. (PreferredLabels ?? []).Select(labels => MetadataBody.Read(labels) ?? throw RequestHeaders.Refuse("'preferredLabels' contains null.")),
            ],
            Preemption = Preemption ?? defaults.Preemption,
            YieldGrace = YieldGraceSeconds is { } grace
                ? Seconds.Read("yieldGraceSeconds", grace, LeaderRules.YieldGraceMin, LeaderRules.YieldGraceMax)
                : defaults.YieldGrace,
            MinTenure = MinTenureSeconds is { } tenure
                ? Seconds.Read("minTenureSeconds", tenure, TimeSpan.Zero, LeaderRules.MinTenureMax)
                : defaults.MinTenure,
            Seats = Seats ?? defaults.Seats,
        };
    }
}
