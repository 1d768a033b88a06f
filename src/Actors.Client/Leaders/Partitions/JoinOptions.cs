using System.Collections.Immutable;
using Actors.Leases;

namespace Actors.Leaders.Partitions;

/// <summary>Options of a member of a partition group.</summary>
public sealed record JoinOptions
{
    /// <summary>
    /// The number of partitions of the group, 1 to 1,024. It must be the same for all members, and the first one must set it. Default:
    /// the number that the group has.
    /// </summary>
    public int? Partitions { get; init; }

    /// <summary>
    /// How long the member keeps its partitions after its last acknowledged heartbeat. Heartbeats are sent every third of this time. A
    /// shorter TTL replaces a dead member sooner; a longer one tolerates longer pauses. 1 s to 24 h. Default: 15 s.
    /// </summary>
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>
    /// How long before its deadline a member that cannot renew stops its work. Allow as much time as your work needs to stop. 0 to half
    /// of <see cref="Ttl"/>. Default: a fifth of it.
    /// </summary>
    public TimeSpan? StopAllowance { get; init; }

    /// <summary>The member's capacity relative to that of the others, 1 to 1,000. Default: 1.</summary>
    public int Capacity { get; init; } = 1;

    /// <summary>Describes the member to observers. At most 16 entries with 2,048 characters in total. Default: none.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    internal TimeSpan StopAllowanceOrDefault => StopAllowance ?? Ttl / 5;

    internal MemberHeartbeat For(string member) => new()
    {
        Member = member,
        Ttl = Ttl,
        Partitions = Partitions,
        Capacity = Capacity,
        Metadata = Metadata,
    };

    internal Refusal? Validate() => CampaignOptions.ValidateAllowance(StopAllowanceOrDefault, Ttl);
}
