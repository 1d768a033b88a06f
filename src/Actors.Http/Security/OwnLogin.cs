using Microsoft.AspNetCore.Authorization;

namespace Actors.Security;

/// <summary>Recognizes the endpoints that the application's own authorization protects.</summary>
internal static class OwnLogin
{
    /// <summary>ASP.NET Core refuses to run such an endpoint without its middleware. A fallback policy has no such guarantee.</summary>
    internal static bool Protects(IEnumerable<object> metadata)
        => metadata.Any(item => item is IAuthorizeData) && !metadata.Any(item => item is IAllowAnonymous);
}
