using System.Collections.Immutable;
using System.ComponentModel;
using Actors.Leases;

namespace Actors.Leaders;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class LeaderAliases
{
    extension(LeaderRules)
    {
        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(Campaign campaign) => LeaderRules.Validate(campaign);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(LeaderPolicy policy) => LeaderRules.Validate(policy);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(Proclaim proclaim) => LeaderRules.Validate(proclaim);

        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(Resign resign) => LeaderRules.Validate(resign);

        [Obsolete("Use ValidateCandidate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseCandidate(string? candidate) => LeaderRules.ValidateCandidate(candidate);

        [Obsolete("Use ValidateRole."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseRole(string? role) => LeaderRules.ValidateRole(role);

        [Obsolete("Use LeaseRules.TtlMin."), EditorBrowsable(EditorBrowsableState.Never)]
        public static TimeSpan TtlMin => LeaseRules.TtlMin;

        [Obsolete("Use LeaseRules.TtlDefault."), EditorBrowsable(EditorBrowsableState.Never)]
        public static TimeSpan TtlDefault => LeaseRules.TtlDefault;

        [Obsolete("Use LeaseRules.TtlMax."), EditorBrowsable(EditorBrowsableState.Never)]
        public static TimeSpan TtlMax => LeaseRules.TtlMax;
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(this LeaderYield request, out LeaderYieldReason reason, out DateTimeOffset? until)
    {
        reason = request.Reason;
        until = request.Until;
    }

    [Obsolete("Use the properties: the record has more of them."), EditorBrowsable(EditorBrowsableState.Never)]
    public static void Deconstruct(
        this LeaderTerm record,
        out long term,
        out string leader,
        out DateTimeOffset from,
        out DateTimeOffset? to,
        out LeaderTermEnd? end,
        out long? gapMs)
    {
        term = record.Term;
        leader = record.Leader;
        from = record.From;
        to = record.To;
        end = record.End;
        gapMs = record.GapMs;
    }
}

[Obsolete("Use Page<LeaderDescription>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RolePage(ImmutableArray<LeaderDescription> Items, string? NextCursor, Refusal? Refusal = null)
{
    public static implicit operator RolePage(Page<LeaderDescription> page) => new(page.Items, page.NextCursor, page.Refusal);
}
