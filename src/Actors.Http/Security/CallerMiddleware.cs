using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>Refuses callers who do not show who they are, or may not do what they ask for. Nothing was read until then, so they do not learn what exists.</summary>
internal sealed class CallerMiddleware(
    RequestDelegate next, Callers callers, CallerCertificates certificates, HostUsers users, TimeProvider time)
{
    private const string Scheme = "Bearer ";

    public async Task InvokeAsync(HttpContext context)
    {
        if (!callers.AreChecked)
        {
            await next(context).ConfigureAwait(false);
            return;
        }

        // Caches do not know that a cookie or a certificate has opened the response.
        context.Response.Headers.CacheControl = "no-store";
        context.Response.Headers.XContentTypeOptions = "nosniff";
        var token = TokenOf(context.Request);
        var check = await AuthenticateAsync(context, token, context.RequestAborted).ConfigureAwait(false);

        // The console's cookie can outlast its token, and the user has no way to remove it.
        var isOutdatedCookie = check is TokenCheck.Refused && token is not null && context.Request.Headers.Authorization.Count == 0;
        if (isOutdatedCookie && users.Check(context) is TokenCheck.Accepted user)
        {
            check = user;
            token = null;
        }

        if (check is not TokenCheck.Accepted { Caller: var caller })
        {
            // For the line in the log, which CallerRefusals writes.
            context.Features.Set(check as TokenCheck.Refused);
            context.Response.Headers.WWWAuthenticate = "Bearer";
            var detail = token is null
                ? "The request has no token. Send it as 'Authorization: Bearer act_...'."
                : "The token is not valid: it is misspelt, has expired, was revoked, or is not for this server. Its log says which.";
            if (users.AreAccepted) detail += " Or sign in to this application. Its cookies do not count in requests from other sites.";
            if (check is TokenCheck.Refused { IsOfUser: true }) detail = "Your login cannot be used here. The server's log says why.";
            await Problems.WriteAsync(context, new Refusal(ActorsErrorCode.NotAuthenticated, detail)).ConfigureAwait(false);
            return;
        }

        // All callers may ask who they are.
        var operation = OperationName.Of(context);
        var need = Need.Of(operation, context.Request);
        caller.Enter(context, need);
        var isForAll = operation is CallerEndpoints.Describe or CallerEndpoints.SignIn or CallerEndpoints.SignOut;
        if (!isForAll && (need is null || !caller.Can(need)))
        {
            await Problems.WriteAsync(context, Refuse(caller, need)).ConfigureAwait(false);
            return;
        }

        await (RequestLoad.Of(context).Waits ? WatchAsync(context, token) : next(context)).ConfigureAwait(false);
    }

    /// <summary>
    /// A token of ours counts most. Then comes the host's user, whose login may have read any other token. The certificate of the
    /// connection comes last, because it can be that of a proxy.
    /// </summary>
    private async Task<TokenCheck?> AuthenticateAsync(HttpContext context, string? token, CancellationToken cancellationToken)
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

    /// <summary>Ends a stream or a long poll when its caller's token or certificate has ended.</summary>
    private async Task WatchAsync(HttpContext context, string? token)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var handling = next(context);
        while (await Task.WhenAny(handling, Task.Delay(Callers.Memory, time, ended.Token)).ConfigureAwait(false) != handling && !ended.IsCancellationRequested)
        {
            try
            {
                if (await AuthenticateAsync(context, token, ended.Token).ConfigureAwait(false) is not TokenCheck.Accepted) context.Abort();
            }
            catch (RefusedException)
            {
                // The application no longer says what its user may do.
                context.Abort();
            }
            catch (Exception exception) when (exception is ActorsException or OperationCanceledException)
            {
                // It cannot be checked now, and is checked again later; or the caller has disconnected.
            }
        }

        await ended.CancelAsync().ConfigureAwait(false);
        await handling.ConfigureAwait(false);
    }

    internal static Refusal Refuse(Caller caller, Need? need) => new(
        ActorsErrorCode.NotAllowed,
        need is null
            ? "Nobody may send this request."
            : $"'{caller.Name}' may not do this. It needs the right '{need.ToRight()}'. Ask the owner of the cluster for a token that has it.");

    /// <summary>
    /// The browser sends the cookie with every request to this server, also if another site's page causes it. So it counts only if the browser says that
    /// the request comes from the console itself.
    /// </summary>
    private static string? TokenOf(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        if (header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)) return header[Scheme.Length..].Trim();
        return request.Headers["Sec-Fetch-Site"] == "same-origin" ? request.Cookies[CallerEndpoints.Cookie] : null;
    }
}
