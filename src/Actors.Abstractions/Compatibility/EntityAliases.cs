using System.Collections.Immutable;
using System.ComponentModel;
using Actors.Leases;

namespace Actors.Entities;

[Obsolete("Use EntityRules."), EditorBrowsable(EditorBrowsableState.Never)]
public static class EntityLimits
{
    public const int TagsMax = EntityRules.TagsMax;
    public const int TagLengthMax = EntityRules.TagLengthMax;
    public const int RequestIdLengthMax = EntityRules.RequestIdLengthMax;

    public static readonly TimeSpan TtlMin = EntityRules.TtlMin;
    public static readonly TimeSpan TtlMax = EntityRules.TtlMax;

    public static string? ExplainRequestId(string id) => LeaseRules.ValidateText("request id", id, 1, RequestIdLengthMax)?.Detail;

    public static string? ExplainTtl(double seconds) => EntityRules.ValidateTtl(seconds)?.Detail;

    public static string? ExplainTags(ImmutableArray<string> tags) => EntityRules.ValidateTags(tags)?.Detail;
}

[Obsolete("Use ItemCount."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EntityCount(long Count, Refusal? Refusal = null)
{
    public static implicit operator EntityCount(ItemCount count) => new(count.Count, count.Refusal);
}

[Obsolete("Use Page<EntityDescription>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EntityPage(ImmutableArray<EntityDescription> Items, string? NextCursor, Refusal? Refusal = null)
{
    public static implicit operator EntityPage(Page<EntityDescription> page) => new(page.Items, page.NextCursor, page.Refusal);
}
