using System.Collections.Immutable;
using System.ComponentModel;

namespace Actors.Leaders.Partitions;

/// <summary>Members of version 0.1.0.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PartitionAliases
{
    extension(PartitionRules)
    {
        [Obsolete("Use Validate."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? Refuse(MemberHeartbeat heartbeat) => PartitionRules.Validate(heartbeat);

        [Obsolete("Use ValidateGroup."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseGroup(string? group) => PartitionRules.ValidateGroup(group);

        [Obsolete("Use ValidateMember."), EditorBrowsable(EditorBrowsableState.Never)]
        public static Refusal? RefuseMember(string? member) => PartitionRules.ValidateMember(member);
    }
}

[Obsolete("Use Page<GroupDescription>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record GroupPage(ImmutableArray<GroupDescription> Items, string? NextCursor, Refusal? Refusal = null)
{
    public static implicit operator GroupPage(Page<GroupDescription> page) => new(page.Items, page.NextCursor, page.Refusal);
}
