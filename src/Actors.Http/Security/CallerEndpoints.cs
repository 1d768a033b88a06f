using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Actors.Security;

/// <summary>Who the caller is, and how a browser stays signed in.</summary>
internal static class CallerEndpoints
{
    internal const string Describe = "DescribeCaller";
    internal const string SignIn = "SignIn";
    internal const string SignOut = "SignOut";

    /// <summary>The prefix makes browsers refuse it from other hosts, and over plain HTTP except on this machine.</summary>
    internal const string Cookie = "__Host-actors";

    private static readonly TimeSpan SignedIn = TimeSpan.FromHours(8);

    internal static void MapCaller(this IEndpointRouteBuilder v1)
    {
        var caller = v1.MapGroup("/caller").WithTags("Tokens");
        caller.MapGet("", DescribeAsync).WithName(Describe).WithSummary("Returns who you are, and what you may do.");
        caller.MapPost("/session", SignInAsync).WithName(SignIn)
            .WithSummary("Signs a browser in for 8 hours: returns a cookie with a token of its own. The console uses it.");
        caller.MapDelete("/session", SignOutAsync).WithName(SignOut).WithSummary("Signs a browser out, and revokes its token.");
    }

    private static Ok<CallerBody> DescribeAsync(HttpContext http)
    {
        var caller = Caller.Of(http);
        return TypedResults.Ok(new CallerBody(caller.Name, [.. caller.Rights.Select(right => right.ToString())], caller.ExpiresAt));
    }

    private static async Task<NoContent> SignInAsync(HttpContext http, Callers callers)
    {
        var caller = Caller.Of(http);
        if (!callers.AreChecked) return TypedResults.NoContent();

        // A token would keep the user's rights after the host has ended the login.
        if (caller.IsHostUser) return TypedResults.NoContent();
        var (_, token, _) = await callers.CreateAsync(caller, caller.Name, caller.Rights, SignedIn, http.RequestAborted).ConfigureAwait(false);
        http.Response.Cookies.Append(Cookie, token, Options(SignedIn));
        return TypedResults.NoContent();
    }

    private static async Task<NoContent> SignOutAsync(HttpContext http, Callers callers)
    {
        if (http.Request.Cookies[Cookie] is { } token && Callers.IdOf(token) is { } id && await callers.FindAsync(token, http.RequestAborted).ConfigureAwait(false) is not null)
        {
            await callers.RevokeAsync(id, http.RequestAborted).ConfigureAwait(false);
        }

        http.Response.Cookies.Delete(Cookie, Options(null));
        return TypedResults.NoContent();
    }

    private static CookieOptions Options(TimeSpan? lifetime)
        => new() { HttpOnly = true, Secure = true, SameSite = SameSiteMode.Strict, Path = "/", MaxAge = lifetime, IsEssential = true };

    /// <summary>The caller.</summary>
    /// <param name="Name">The name of the token.</param>
    /// <param name="Can">What the caller may do, such as 'locks:write:orders.*'.</param>
    /// <param name="ExpiresAt">When the token ends. Left out if it does not.</param>
    internal sealed record CallerBody(string Name, IReadOnlyList<string> Can, DateTimeOffset? ExpiresAt);
}
