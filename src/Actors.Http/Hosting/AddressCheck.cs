using System.Reflection;
using Actors.Security;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Stops the start if tokens would be sent in clear text, or if another endpoint has the address of one of ours. ASP.NET Core would return 500 for every request to it.
/// </summary>
internal sealed class AddressCheck(
    EndpointDataSource endpoints, IServer server, IOptions<ActorsHttpOptions> http, IOptions<SecurityOptions> security, MappedApi api) : LifecycleService
{
    internal static void AddTo(IServiceCollection services)
    {
        if (services.Any(service => service.ImplementationType == typeof(AddressCheck))) return;

        // First, so that a host which is refused has not replaced the registered schedules of a running cluster.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService, AddressCheck>());
    }

    /// <summary>The application's endpoints and the server's addresses are known only after the server has started.</summary>
    public override Task StartedAsync(CancellationToken cancellationToken)
    {
        RequireEncryption();
        var shared = endpoints.Endpoints.OfType<RouteEndpoint>()
            .SelectMany(endpoint => Methods(endpoint), (endpoint, method) => (Endpoint: endpoint, Method: method))
            .GroupBy(one => (one.Method, one.Endpoint.Order, Hosts(one.Endpoint), Shape(one.Endpoint.RoutePattern)))
            .FirstOrDefault(group => group.Count() > 1 && group.Any(one => IsOurs(one.Endpoint)));
        return shared is null ? Task.CompletedTask : throw new ActorsSetupException(
            $"Two endpoints have the address {shared.Key.Method} {shared.First().Endpoint.RoutePattern.RawText}. If the application has an endpoint of its own there, "
            + "map the API under a prefix: app.MapGroup(\"/coordination\").MapActorsApi(). Otherwise the API is mapped twice: "
            + "RunActorsAsync, MapActors and MapActorsApi each do it, so call only one of them.");
    }

    /// <summary>Everyone on the way can read a token that is sent in clear text.</summary>
    private void RequireEncryption()
    {
        if (!api.IsMapped || !security.Value.IsOn || http.Value.AllowPlain) return;
        var addresses = server.Features.Get<IServerAddressesFeature>()?.Addresses ?? [];
        if (addresses.Select(BindingAddress.Parse).FirstOrDefault(IsPlain) is { } plain)
        {
            throw new ActorsSetupException(ExplainPlain($"{plain}"));
        }
    }

    internal static bool IsPlain(BindingAddress address)
        => address is { Scheme: "http", IsUnixPipe: false, IsNamedPipe: false } && !Loopback.IsName(address.Host.Trim('[', ']'));

    internal static string ExplainPlain(string address)
        => $"The server's address is '{address}', so tokens would be sent in clear text. Use https:// in Actors:Http:Urls, with the "
            + "certificate of Actors:Security:Tls:CertificateFile (Actors__Security__Tls__CertificateFile) or "
            + "Kestrel:Certificates:Default:Path (Kestrel__Certificates__Default__Path). If a proxy encrypts the connections, set "
            + "Actors:Http:AllowPlain (Actors__Http__AllowPlain) to true.";

    private static bool IsOurs(RouteEndpoint endpoint) => endpoint.Metadata.GetMetadata<MethodInfo>()?.Module == typeof(AddressCheck).Module;

    private static IReadOnlyList<string> Methods(RouteEndpoint endpoint) => endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [];

    private static string Hosts(RouteEndpoint endpoint) => string.Join(';', endpoint.Metadata.GetMetadata<IHostMetadata>()?.Hosts ?? []);

    // The names of parameters do not matter. Our own routes have no constraints, and a route with one is preferred to them.
    private static string Shape(RoutePattern route) => string.Join('/', route.PathSegments.Select(segment => string.Concat(segment.Parts.Select(part => part switch
    {
        RoutePatternLiteralPart literal => literal.Content.ToUpperInvariant(),
        RoutePatternParameterPart { ParameterPolicies.Count: 0, IsCatchAll: false } => "{}",
        _ => "*",
    }))));
}
