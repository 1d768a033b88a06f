using Actors.Leases;

namespace Actors.Leaders.Partitions;

/// <summary>The limits of partition groups. The client, the HTTP API and the grain use the same.</summary>
internal static class PartitionRules
{
    /// <summary>The maximum number of partitions of a group. They are all in one record.</summary>
    public const int PartitionsMax = 1024;

    /// <summary>The highest capacity of a member; the lowest is 1.</summary>
    public const int CapacityMax = 1000;

    /// <summary>Returns the refusal of a group name, or null if it is valid.</summary>
    public static Refusal? ValidateGroup(string? group) => Names.Validate("group name", group);

    /// <summary>Returns the refusal of a member id, or null if it is valid.</summary>
    public static Refusal? ValidateMember(string? member) => Names.Validate("member id", member);

    /// <summary>Returns the refusal of a heartbeat, or null if it is valid. The grain also compares it with the group.</summary>
    public static Refusal? Validate(MemberHeartbeat heartbeat)
    {
        ArgumentNullException.ThrowIfNull(heartbeat);
        if ((ValidateMember(heartbeat.Member) ?? LeaderRules.ValidateInstance(heartbeat.Instance)) is { } refusal) return refusal;
        if (LeaseRules.ValidateTtl(heartbeat.Ttl) is { } ttl) return ttl;
        if (heartbeat.Partitions is < 1 or > PartitionsMax)
        {
            return Invalid($"'partitions' is {heartbeat.Partitions}. Use 1 to {PartitionsMax}.");
        }

        if (heartbeat.Capacity is < 1 or > CapacityMax) return Invalid($"'capacity' is {heartbeat.Capacity}. Use 1 to {CapacityMax}.");
        if (heartbeat.Metadata is { } metadata && LeaseRules.ValidateMetadata(metadata) is { } wrong) return wrong;
        return heartbeat.Released.IsDefault || heartbeat.Released.Length > PartitionsMax
            ? Invalid($"'released' is missing or too long. Use at most {PartitionsMax} partitions.")
            : null;
    }

    private static Refusal Invalid(string detail) => new(ActorsErrorCode.InvalidRequest, detail);
}
