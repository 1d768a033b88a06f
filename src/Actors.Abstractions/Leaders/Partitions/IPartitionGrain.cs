using System.Collections.Immutable;
using Actors.Calls;
using Actors.Leases;
using Actors.Records;

namespace Actors.Leaders.Partitions;

/// <summary>
/// A partition group: its members and the owner of every partition. The record kind is "partition-group", the key is the group's name.
/// </summary>
[Alias("Actors.Leaders.Partitions.IPartitionGrain")]
internal interface IPartitionGrain : IRecordGrain
{
    /// <summary>Joins, or renews the member's lease and with it all its partitions. Idempotent.</summary>
    [Alias("Heartbeat")]
    Task<PartitionReply> HeartbeatAsync(MemberHeartbeat command, CancellationToken cancellationToken);

    /// <summary>Leaves the group and frees the member's partitions. The member must have stopped its work. Idempotent.</summary>
    [Alias("Leave")]
    Task<PartitionReply> LeaveAsync(LeaveGroup command, CancellationToken cancellationToken);

    /// <summary>
    /// Returns at once if the group has changed since the generation that the caller has seen. Otherwise returns at the next change, or
    /// when the wait ends.
    /// </summary>
    [Alias("Observe"), ResponseTimeout(Polls.ResponseTimeout)]
    Task<GroupDescription> ObserveAsync(ObserveGroup request, CancellationToken cancellationToken);

    /// <summary>Returns the current state of the group (linearizable).</summary>
    [Alias("Describe")]
    Task<GroupDescription> DescribeAsync(CancellationToken cancellationToken);
}

/// <summary>Joins a partition group, or sends a member's heartbeat. For the limits see <see cref="PartitionRules"/>.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Partitions.MemberHeartbeat")]
public sealed record MemberHeartbeat
{
    /// <summary>The member id. 1 to 512 bytes of UTF-8 without control characters and '/'.</summary>
    [Id(0)]
    public required string Member { get; init; }

    /// <summary>How long the membership lasts after the last heartbeat. 1 s to 24 h. Default: 15 s.</summary>
    [Id(1)]
    public TimeSpan Ttl { get; init; } = LeaseRules.TtlDefault;

    /// <summary>
    /// The number of partitions of the group. The first member must set it. Later members may leave it out; another number is refused
    /// with <see cref="ActorsErrorCode.PartitionsDiffer"/>.
    /// </summary>
    [Id(2)]
    public int? Partitions { get; init; }

    /// <summary>
    /// The member's capacity relative to that of the others, 1 to 1,000. Null keeps the previous value; the initial value is 1.
    /// </summary>
    [Id(3)]
    public int? Capacity { get; init; }

    /// <summary>Describes the member to observers. Null keeps the previous metadata.</summary>
    [Id(4)]
    public ImmutableSortedDictionary<string, string>? Metadata { get; init; }

    /// <summary>
    /// Revoked partitions on which the member has stopped working, so that they can be assigned to others. Terms that are not current,
    /// or not being revoked, are ignored, which makes retries safe.
    /// </summary>
    [Id(5)]
    public ImmutableArray<PartitionTerm> Released { get; init; } = [];

    /// <summary>
    /// Renews this membership only: if it has ended, the request is refused with <see cref="ActorsErrorCode.NotMember"/>. Null joins.
    /// An existing member that joins again keeps its partitions but gets a new membership, so that no late request of the previous one
    /// can end it.
    /// </summary>
    [Id(6)]
    public long? Membership { get; init; }

    /// <summary>
    /// Distinguishes processes that join under the same member id. While one of them is a member, the others are refused with
    /// <see cref="ActorsErrorCode.NotMember"/>. 1 to 128 characters. Null if only one process uses the id.
    /// </summary>
    /// <remarks>
    /// Without instances, a process that joins with the id of a live member takes over its partitions at once, while both may still work on
    /// them.
    /// </remarks>
    [Id(7)]
    public string? Instance { get; init; }
}

/// <summary>Leaves a partition group.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Partitions.LeaveGroup")]
internal sealed record LeaveGroup
{
    /// <summary>The member id. The member must have stopped its work.</summary>
    [Id(0)]
    public required string Member { get; init; }

    /// <summary>Ends this membership only, so that a late retry never ends a newer one. Null ends the current one.</summary>
    [Id(1)]
    public long? Membership { get; init; }
}

/// <summary>Waits for a change of a partition group.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Leaders.Partitions.ObserveGroup")]
internal sealed record ObserveGroup
{
    /// <summary>The longest <see cref="Wait"/> of one call. To wait longer, call again.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    /// <summary>The last <see cref="GroupDescription.Generation"/> that the caller has seen. Null returns at once.</summary>
    [Id(0)]
    public long? SeenGeneration { get; init; }

    /// <summary>How long to wait for another generation. 0 to 5 s; longer values count as 5 s.</summary>
    [Id(1)]
    public TimeSpan Wait { get; init; }
}
