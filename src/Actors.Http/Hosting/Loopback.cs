using System.Net;
using Actors.Security;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Recognizes host names that only programs on this machine can reach.</summary>
internal static class Loopback
{
    /// <summary>Whether the host is localhost, a name under it, 127.0.0.0/8 or [::1]. DNS servers cannot redirect these.</summary>
    internal static bool IsName(string host)
        => host.Equals("localhost", StringComparison.OrdinalIgnoreCase)
            || host.EndsWith(".localhost", StringComparison.OrdinalIgnoreCase)
            || (IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address));
}

/// <summary>
/// Refuses to serve the API on addresses other than loopback unless callers need a token or a login, or
/// <see cref="ActorsHttpOptions.AllowUnauthenticated"/> is set. Kestrel's addresses can be configured in many ways, and all of them lead
/// here before anything is bound.
/// </summary>
internal sealed class LoopbackOnly(
    IOptions<ActorsHttpOptions> http, IOptions<SecurityOptions> security, MappedApi api, IServiceProvider services)
    : IConnectionListenerFactory, IConnectionListenerFactorySelector
{
    /// <summary>Selects the forbidden addresses. Access to pipes and Unix sockets is controlled by the file system.</summary>
    public bool CanBind(EndPoint endpoint)
    {
        if (!api.IsMapped || http.Value.AllowUnauthenticated || security.Value.IsOn) return false;
        if (endpoint is not IPEndPoint { Address: var address } || IPAddress.IsLoopback(address)) return false;

        // Building the endpoints shows which of them have a login.
        _ = services.GetService<EndpointDataSource>()?.Endpoints;
        return api.Routes.HasFlag(MappedRoutes.ApiWithoutLogin) || !api.Routes.HasFlag(MappedRoutes.ApiWithLogin);
    }

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
        => throw new OptionsValidationException(
            nameof(ActorsHttpOptions), typeof(ActorsHttpOptions), [$"The server's address is '{endpoint}'. {ActorsHttpOptionsValidator.BeyondLoopback}"]);
}
