using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>
/// Applies the application's authorization to the console's page. A browser cannot add a bearer token when it opens an address, so it needs
/// the page, which has no data, in order to ask for one.
/// </summary>
internal static class ConsoleLogin
{
    /// <summary>Makes the application's middleware pass the request on, so that its refusal can be seen here.</summary>
    internal static IAllowAnonymous Deferred { get; } = new DeferredAuthorization();

    /// <summary>
    /// Returns whether to send the page: the user is admitted, or the status is now 401. Otherwise the application's response is written,
    /// such as the redirect to its login.
    /// </summary>
    internal static async Task<bool> AuthorizeAsync(HttpContext context)
    {
        if (context.RequestServices.GetService<IAuthorizationPolicyProvider>() is not { } policies) return true;
        var isAdmitted = false;
        var authorization = new AuthorizationMiddleware(AdmitAsync, policies);
        var refusal = await CaptureBodyAsync(context, authorization.Invoke).ConfigureAwait(false);
        if (isAdmitted || context.Response.StatusCode == StatusCodes.Status401Unauthorized) return true;
        if (refusal.Length > 0) await context.Response.Body.WriteAsync(refusal, context.RequestAborted).ConfigureAwait(false);
        return false;

        Task AdmitAsync(HttpContext _)
        {
            isAdmitted = true;
            return Task.CompletedTask;
        }
    }

    /// <summary>Runs the authorization for the endpoint as the application has declared it, and holds back what it writes.</summary>
    private static async Task<byte[]> CaptureBodyAsync(HttpContext context, RequestDelegate authorize)
    {
        var endpoint = context.GetEndpoint()!;
        var body = context.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        var declared = new EndpointMetadataCollection(endpoint.Metadata.Where(item => item is not DeferredAuthorization));
        using var buffer = new MemoryStream();
        var captured = new StreamResponseBodyFeature(buffer);
        context.SetEndpoint(new Endpoint(endpoint.RequestDelegate, declared, endpoint.DisplayName));
        context.Features.Set<IHttpResponseBodyFeature>(captured);
        try
        {
            await authorize(context).ConfigureAwait(false);
            await captured.CompleteAsync().ConfigureAwait(false);
            return buffer.ToArray();
        }
        finally
        {
            context.Features.Set(body);
            context.SetEndpoint(endpoint);
        }
    }

    private sealed class DeferredAuthorization : IAllowAnonymous;
}
