using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>Finds out who sends a request: by a token, by the host's own login, or by a certificate.</summary>
internal sealed class CallerReader(Callers callers, CallerCertificates certificates, HostUsers users)
{
    private const string Scheme = "Bearer ";

    /// <summary>Returns the check of the request's credentials, or null if it has none, and the token that counts.</summary>
    internal async Task<(TokenCheck? Check, string? Token)> ReadAsync(HttpContext context, CancellationToken cancellationToken)
    {
        var token = TokenOf(context.Request);
        var check = await AuthenticateAsync(context, token, cancellationToken).ConfigureAwait(false);

        // The console's cookie can outlast its token, and the user has no way to remove it.
        var isOutdatedCookie = check is TokenCheck.Refused && token is not null && context.Request.Headers.Authorization.Count == 0;
        return isOutdatedCookie && users.Check(context) is TokenCheck.Accepted user ? (user, null) : (check, token);
    }

    /// <summary>
    /// A token of ours counts most. Then comes the host's user, whose login may have read any other token. The certificate of the
    /// connection comes last, because it can be that of a proxy.
    /// </summary>
    internal async Task<TokenCheck?> AuthenticateAsync(HttpContext context, string? token, CancellationToken cancellationToken)
    {
        if (MayBeUser(context.Request, token) && users.Check(context) is { } user) return user;
        if (token is not null) return await callers.AuthenticateAsync(token, cancellationToken).ConfigureAwait(false);
        return certificates.Find(context.Connection.ClientCertificate) is { } caller ? new TokenCheck.Accepted(caller) : null;
    }

    /// <summary>
    /// A CORS policy lets pages of other sites get this far, and browsers add the user's cookies to their requests. A page must know a
    /// bearer token to send it, but any text would do beside a cookie.
    /// </summary>
    private bool MayBeUser(HttpRequest request, string? token)
    {
        if (!users.AreAccepted) return false;
        if (token is not null && callers.IsOurs(token)) return false;
        if (!WebPageMiddleware.IsOtherSite(request)) return true;
        return token is not null && request.Headers.Cookie.Count == 0;
    }

    /// <summary>
    /// The browser sends the cookie with every request to this server, also if another site's page causes it. So it counts only if
    /// the browser says that the request comes from the console itself.
    /// </summary>
    private static string? TokenOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return header[Scheme.Length..].Trim();
        return request.Headers["Sec-Fetch-Site"] == "same-origin" ? request.Cookies[CallerEndpoints.Cookie] : null;
    }
}
