namespace Actors.Security;

/// <summary>The built-in entities that decide who may do what. Commands reach them only through endpoints of their own, which check more.</summary>
internal static class SecurityEntities
{
    /// <summary>Whether an entity type is one of them.</summary>
    public static bool Contains(string? type) => type is AccessToken.TypeName or ServiceKeys.TypeName or UsedToken.TypeName;
}
