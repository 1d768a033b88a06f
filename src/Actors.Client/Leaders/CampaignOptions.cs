using System.Collections.Immutable;
using Actors.Leases;

namespace Actors.Leaders;

/// <summary>Options of a campaign.</summary>
public sealed record CampaignOptions
{
    /// <summary>
    /// How long the leader may lead after its last acknowledged heartbeat. Heartbeats are sent every third of this time. A shorter TTL
    /// replaces a dead leader sooner; a longer one tolerates longer pauses. 1 s to 24 h. Default: 15 s.
    /// </summary>
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>
    /// How long before its deadline a leader that cannot renew must begin to stop. <see cref="LeaderHandle.SteppingDown"/> is cancelled
    /// then. Allow as much time as your work needs to stop. 0 to half of <see cref="Ttl"/>. Default: a fifth of it.
    /// </summary>
    public TimeSpan? StopAllowance { get; init; }

    /// <summary>
    /// The candidate with the highest priority is elected first, if the role's <see cref="LeaderPolicy"/> uses priorities. -1,000 to
    /// 1,000. Default: 0.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>A value to publish while leading, such as an address. At most 4,096 characters. Default: none.</summary>
    public string? Value { get; init; }

    /// <summary>Describes the candidate to observers. At most 16 entries with 2,048 characters in total. Default: none.</summary>
    public ImmutableSortedDictionary<string, string> Metadata { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>
    /// Compared with the preferred labels of the role's policy. At most 16 entries with 2,048 characters in total. Default: none.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    internal TimeSpan StopAllowanceOrDefault => StopAllowance ?? Ttl / 5;

    /// <summary>
    /// Creates a campaign with its own instance, so that no other campaign, even under the same id, can use its term or its place.
    /// </summary>
    internal Campaign For(string candidate) => new()
    {
        Candidate = candidate,
        Instance = Guid.NewGuid().ToString("N"),
        Ttl = Ttl,
        Priority = Priority,
        Value = Value,
        Metadata = Metadata,
        Labels = Labels,
    };

    internal Refusal? Validate() => ValidateAllowance(StopAllowanceOrDefault, Ttl);

    internal static Refusal? ValidateAllowance(TimeSpan allowance, TimeSpan ttl) => allowance >= TimeSpan.Zero && allowance <= ttl / 2
        ? null
        : new Refusal(ActorsErrorCode.InvalidRequest, $"The stop allowance is {allowance.TotalSeconds} s. Use 0 to half of the TTL ({ttl.TotalSeconds / 2} s).");
}
