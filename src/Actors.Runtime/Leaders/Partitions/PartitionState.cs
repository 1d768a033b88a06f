using System.Collections.Immutable;
using System.Text.Json.Serialization;
using Actors.Leases;
using Actors.Records;

namespace Actors.Leaders.Partitions;

/// <summary>The stored state of a partition group: the whole plan.</summary>
internal sealed record PartitionState
{
    /// <summary>The status of groups without members.</summary>
    internal const string Idle = "idle";

    internal static RecordType<PartitionState> Type { get; } = new()
    {
        Facets = group => new(group.Members.IsEmpty ? Idle : "active", []),
        FindBreach = FindBreach,
        LongestLease = group => LeaseMachine.LongestTtl(group.Members.Select(member => member.Lease)),
    };

    /// <summary>The highest term of a membership or an ownership so far. Terms only increase, even after the record was removed.</summary>
    public required long LastTerm { get; init; }

    /// <summary>The record's version at the last change that observers can see. Heartbeats do not change it.</summary>
    public required long Revision { get; init; }

    /// <summary>When that change was made, by the database's clock.</summary>
    public required DateTimeOffset ChangedAt { get; init; }

    /// <summary>The members, by id.</summary>
    public ImmutableArray<PartitionMember> Members { get; init; } = [];

    /// <summary>The partitions, by number.</summary>
    public ImmutableArray<PartitionSlot> Partitions { get; init; } = [];

    /// <summary>Whether members have joined or left since the last rebalance.</summary>
    public bool Unbalanced { get; init; }

    /// <summary>Since when, by the activation's monotonic time. It is not stored: after a restart the delay starts again.</summary>
    [JsonIgnore]
    public TimeSpan UnbalancedAt { get; init; }

    private static string? FindBreach(Transition<PartitionState> change)
    {
        if (change.After.State is not { } next) return null;
        var rules = LeaseInvariants.Of(change, change.Before.State?.LastTerm, next.LastTerm);
        foreach (var (number, slot) in next.Partitions.Index())
        {
            var earlier = change.Before.State?.Partitions.ElementAtOrDefault(number);
            var isGranted = slot.Owner is not null && (slot.Owner, slot.Term) != (earlier?.Owner, earlier?.Term);
            if (isGranted && rules.OfGrant(slot.Term) is { } breach) return breach;
        }

        return null;
    }
}

/// <summary>A member of a partition group.</summary>
/// <param name="Lease">The lease. Its id and owner are the member id, its token identifies the membership.</param>
/// <param name="Capacity">The capacity relative to that of the others.</param>
/// <param name="Instance">Distinguishes processes that use the same member id; null if none was given.</param>
internal sealed record PartitionMember(Lease Lease, int Capacity, string? Instance = null);

/// <summary>One partition.</summary>
/// <param name="Owner">The member that owns the partition, or null if it is free.</param>
/// <param name="Term">The owner's term, or the last one; 0 if there was none.</param>
/// <param name="Revoking">Whether the owner must stop and release the partition.</param>
internal readonly record struct PartitionSlot(string? Owner, long Term, bool Revoking);
