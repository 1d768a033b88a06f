namespace Actors.Upgrades;

/// <summary>Up to 0.7.0, any value with "tenant" in its name was the tenant. Stored work can still have such a context.</summary>
internal static class LegacyTenants
{
    /// <summary>Returns the tenant of a context that declares none; null if its values name none, or several.</summary>
    internal static string? Find(ActorsContext context)
    {
        var candidates = context.Keys.Where(Tenants.IsMentionedIn).ToList();
        if (candidates.Count > 1) candidates.RemoveAll(name => !IsId(name));
        return candidates is [var only] ? context[only] : null;
    }

    /// <summary>Whether a tag is such a value of a tenant, as "tenantId:acme" is. Work with it lacks the tenant's own tag.</summary>
    internal static bool IsTagOf(string tenant, string? tag)
    {
        if (tag?.Split(':', 2) is not [var name, var value] || value != tenant) return false;
        return name != Tenants.Name && Tenants.IsMentionedIn(name);
    }

    private static bool IsId(string name)
        => name.EndsWith("id", StringComparison.OrdinalIgnoreCase) || name.Equals(Tenants.Name, StringComparison.OrdinalIgnoreCase);
}
