using System.Collections.Immutable;

namespace Actors.Entities;

/// <summary>Decides which tenant an entity belongs to. Pure.</summary>
internal static class EntityOwners
{
    /// <summary>Returns the tenant that has created the entity, or else the only one that its tags name; null if there is none.</summary>
    internal static string? Of(EntityState entity) => entity.Tenant ?? OfTags(entity.Tags);

    /// <summary>Returns the only tenant that these tags name, or null.</summary>
    internal static string? OfTags(ImmutableArray<string> tags)
    {
        if (tags.IsEmpty) return null;
        return tags.Select(Tenants.OfTag).OfType<string>().Distinct().ToList() is [var only] ? only : null;
    }

    /// <summary>Returns the <see cref="EntityState.Tenant"/> after a command. An entity that exists is never adopted.</summary>
    internal static string? After(EntityState? live, EntityRequest request)
    {
        if (request.IsShared) return null;
        var caller = request.Metadata?.Context?.Tenant;
        if (live is null) return caller;

        // An owner that only a tag names is stored by its own command, which may replace the tags.
        return live.Tenant ?? (OfTags(live.Tags) == caller ? caller : null);
    }

    /// <summary>Refuses the tag of another tenant, because that tenant's lists and removal would reach the entity.</summary>
    internal static Refusal? ValidateTags(EntityState entity)
    {
        if (entity.Tenant is not { } owner) return null;
        if (entity.Tags.FirstOrDefault(tag => Tenants.IsForeign(Tenants.OfTag(tag), owner)) is not { } other) return null;
        return new Refusal(
            ActorsErrorCode.OtherTenant,
            $"The entity belongs to the tenant that has created it, so it cannot have the tag '{other}'. Nothing was changed. "
            + $"Use a tag that does not begin with '{Tenants.TagPrefix}', or declare the type with [Entity(Shared = true)].");
    }

    /// <summary>Returns the tags of the entity's row, by which lists and purges know its tenant.</summary>
    internal static ImmutableArray<string> TagsOf(EntityState entity)
    {
        if (entity.Tenant is not { } owner) return entity.Tags;
        var own = Tenants.TagOf(owner);
        return entity.Tags.Contains(own) ? entity.Tags : entity.Tags.Add(own);
    }
}
