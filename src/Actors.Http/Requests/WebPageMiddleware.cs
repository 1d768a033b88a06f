using Actors.Hosting;
using Actors.Security;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.AspNetCore.HostFiltering;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Requests;

/// <summary>
/// Refuses requests from web pages of other sites. Any page in a user's browser can send requests to servers that the user's machine
/// can reach. It could cancel sagas here without reading the response, or also read it if its own host name resolves to this server.
/// </summary>
internal sealed class WebPageMiddleware(
    RequestDelegate next,
    WebPageMiddleware.Routes routes,
    IOptions<ActorsHttpOptions> http,
    IOptions<SecurityOptions> security,
    IOptions<HostFilteringOptions> filtering)
{
    /// <summary>
    /// Whether any host name is allowed. A page that uses DNS to reach this server has no token, and a proxy that authenticates callers refuses it too.
    /// ASP.NET Core has already checked the host name if AllowedHosts is set.
    /// </summary>
    private readonly bool _anyHost = http.Value.AllowUnauthenticated || security.Value.IsOn
        || (filtering.Value.AllowedHosts is { Count: > 0 } names && !names.Contains("*"));

    /// <summary>Whose routes are guarded.</summary>
    internal enum Routes
    {
        /// <summary>Those of Actors. A CORS policy must name the origin: one for any origin is meant for public data.</summary>
        Ours,

        /// <summary>All of the application, while callers need no token. One that has a CORS policy is left to it.</summary>
        All,
    }

    public async Task InvokeAsync(HttpContext context)
    {
        var refusal = await FindRefusalAsync(context).ConfigureAwait(false);
        await (refusal is null ? next(context) : Problems.WriteAsync(context, refusal)).ConfigureAwait(false);
    }

    private async ValueTask<Refusal?> FindRefusalAsync(HttpContext context)
    {
        // A page has no token, so an application that demands them protects its own routes as any other does.
        if (routes == Routes.All && security.Value.IsOn) return null;
        if (IsOtherSite(context.Request) && !await IsAllowedByPolicyAsync(context).ConfigureAwait(false)) return OtherSite;

        var host = context.Request.Host.Host;
        if (_anyHost || host.Length == 0 || Loopback.IsName(host)) return null;

        // A page under another name has no cookie of the login either.
        return OwnLogin.Protects(context.GetEndpoint()?.Metadata ?? EndpointMetadataCollection.Empty) ? null : OtherHost(host);
    }

    private static Refusal OtherSite => new(
        ActorsErrorCode.CrossSiteRequest,
        "A web page of another site sent this request. Only pages from the API's own address, and from origins that the application's CORS policy names, can use it. "
        + "If there is a proxy, it must forward the Host header.");

    private static Refusal OtherHost(string host) => new(
        ActorsErrorCode.HostNotAllowed,
        $"The host name '{host}' is not allowed. Use localhost, "
        + $"or set AllowedHosts to all host names of this API, such as 'localhost;{host}'.");

    /// <summary>Checks headers that browsers set and pages cannot change. Other programs do not send them.</summary>
    internal static bool IsOtherSite(HttpRequest request)
    {
        var site = request.Headers["Sec-Fetch-Site"].ToString();
        if (site.Length > 0) return site is not ("same-origin" or "none") && !IsLink(request);

        // Older browsers send no Sec-Fetch-Site, nor does any browser over plain HTTP, except to loopback.
        var origin = request.Headers.Origin.ToString();
        return origin.Length > 0
            && !(Uri.TryCreate(origin, UriKind.Absolute, out var from) && string.Equals(from.Authority, request.Host.Value, StringComparison.OrdinalIgnoreCase));
    }

    private async Task<bool> IsAllowedByPolicyAsync(HttpContext context)
    {
        var policy = await FindPolicyAsync(context).ConfigureAwait(false);
        if (routes == Routes.All) return policy is not null || CorsWitness.HasSeen(context);
        var origin = context.Request.Headers.Origin.ToString();
        return origin.Length > 0 && policy?.IsOriginAllowed(origin) == true;
    }

    private static async Task<CorsPolicy?> FindPolicyAsync(HttpContext context)
    {
        if (context.RequestServices.GetService<ICorsPolicyProvider>() is not { } policies) return null;
        return context.GetEndpoint()?.Metadata.GetMetadata<ICorsMetadata>() switch
        {
            IDisableCorsAttribute => null,
            ICorsPolicyMetadata own => own.Policy,
            var named => await policies.GetPolicyAsync(context, (named as IEnableCorsAttribute)?.PolicyName).ConfigureAwait(false),
        };
    }

    /// <summary>Whether the user followed a link. That changes nothing, and the page with the link cannot read the response.</summary>
    private static bool IsLink(HttpRequest request) => HttpMethods.IsGet(request.Method)
        && request.Headers["Sec-Fetch-Mode"] == "navigate" && request.Headers["Sec-Fetch-Dest"] == "document";
}
