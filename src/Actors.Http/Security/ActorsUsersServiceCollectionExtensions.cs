using System.Security.Claims;
using Actors.Security;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Connects the host's own login to the HTTP API.</summary>
public static class ActorsUsersServiceCollectionExtensions
{
    /// <summary>
    /// Makes <c>HttpContext.User</c> a caller of the API and the console, with the name <c>user/ID</c> in events and leases. Every caller
    /// must then be signed in or have a token, and may do only what a right allows.
    /// </summary>
    /// <remarks>
    /// The user's streams, and the tokens that the user creates, end when the login would expire, and not at a sign-out. If that time is
    /// unknown, it is an hour after the request. A middleware that replaces <c>HttpContext.User</c> hides the time, so add claims with
    /// <c>IClaimsTransformation</c>. A page of another site must send a bearer token and no cookies, even if your CORS policy names it.
    /// </remarks>
    /// <param name="services">The services of a web application with <c>AddActorsServer</c> or <c>AddActorsHttp</c>.</param>
    /// <param name="rights">Returns the rights of a signed-in user, such as "locks:write:orders.*". It runs for each request.</param>
    /// <param name="name">
    /// Returns the id of a user. Users with the same id can use the leases of each other. Default: the name identifier, the claim
    /// <c>sub</c>, or the name.
    /// </param>
    /// <example>
    /// <code>
    /// builder.Services.AddActorsUsers(user => user.IsInRole("operator") ? ["*:operate:*"] : []);
    /// </code>
    /// </example>
    public static IServiceCollection AddActorsUsers(
        this IServiceCollection services, Func<ClaimsPrincipal, IEnumerable<string>> rights, Func<ClaimsPrincipal, string?>? name = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(rights);
        return services.PostConfigure<SecurityOptions>(options => options.Users = new UserMapping(rights, name));
    }
}
