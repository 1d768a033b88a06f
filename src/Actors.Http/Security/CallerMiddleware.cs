using Actors.Overview;
using Actors.Requests;
using Microsoft.AspNetCore.Http;

namespace Actors.Security;

/// <summary>Refuses callers who do not show who they are, or may not do what they ask for. Nothing was read until then, so they do not learn what exists.</summary>
internal sealed class CallerMiddleware(
    RequestDelegate next, Callers callers, CallerReader reader, HostUsers users, TimeProvider time, RouteRight? required = null)
{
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
        var operation = OperationName.Of(context);
        var isForFindings = required is null && operation == FindingEndpoints.List;
        var credentials = isForFindings
            ? await ReadUnlessDownAsync(context).ConfigureAwait(false)
            : await reader.ReadAsync(context, context.RequestAborted).ConfigureAwait(false);
        if (credentials is null)
        {
            await OutageAnswer.WriteAsync(context, time.GetUtcNow()).ConfigureAwait(false);
            return;
        }

        var (check, token) = credentials.Value;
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
        var need = required?.NeedOf(context.Request) ?? Need.Of(operation, context.Request);
        caller.Enter(context, need);
        var isForAll = operation is CallerEndpoints.Describe or CallerEndpoints.SignIn or CallerEndpoints.SignOut;
        if (!isForAll && (need is null || !caller.MayAsk(need)))
        {
            await Problems.WriteAsync(context, Refuse(caller, need)).ConfigureAwait(false);
            return;
        }

        await (RequestLoad.Of(context).Waits ? WatchAsync(context, token, caller) : next(context)).ConfigureAwait(false);
    }

    /// <summary>Returns null if the credentials cannot be checked, because the store is down.</summary>
    private async Task<(TokenCheck? Check, string? Token)?> ReadUnlessDownAsync(HttpContext context)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var reading = reader.ReadAsync(context, abandoned.Token);
        if (!await OutageAnswer.IsDueAsync(context, reading).ConfigureAwait(false)) return await reading.ConfigureAwait(false);

        // The check must not use the request after its end.
        await abandoned.CancelAsync().ConfigureAwait(false);
        await ((Task)reading).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return null;
    }

    /// <summary>Ends a stream or a long poll when its caller's token or certificate has ended, or the caller has lost a right.</summary>
    private async Task WatchAsync(HttpContext context, string? token, Caller caller)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        var handling = next(context);
        while (await Task.WhenAny(handling, Task.Delay(Callers.Memory, time, ended.Token)).ConfigureAwait(false) != handling && !ended.IsCancellationRequested)
        {
            try
            {
                var check = await reader.AuthenticateAsync(context, token, ended.Token).ConfigureAwait(false);

                // Any right counts, because others than the needed one decide what the replies show.
                var keepsRights = check is TokenCheck.Accepted accepted
                    && caller.Rights.All(earlier => accepted.Caller.Rights.Any(right => right.Covers(earlier)));
                if (!keepsRights) context.Abort();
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
}
