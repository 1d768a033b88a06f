using Actors.Security;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>
/// Refuses an API without authentication on every address, because a proxy can publish any of them and need not show that it does.
/// </summary>
internal sealed class ExposureCheck(IServiceProvider services, IConfiguration configuration, MappedApi api) : IProductionCheck
{
    private const string Open =
        "Callers need no token, so everyone who reaches this process, also through a proxy, could read and change everything. Create a "
        + "token with 'actors init' or 'openssl rand -hex 32 > owner.token', and set Actors:Security:OwnerTokenFile "
        + "(Actors__Security__OwnerTokenFile) to the full path of its file. Only if a proxy or RequireAuthorization() authenticates "
        + "callers, set Actors:Http:AllowUnauthenticated (Actors__Http__AllowUnauthenticated) to true instead.";

    public IEnumerable<string> FindFaults()
    {
        if (!api.IsMapped && !api.HasRoutesWithRights) yield break;
        var http = services.ReadUnvalidated<ActorsHttpOptions>();
        var hasTokens = services.ReadUnvalidated<SecurityOptions>().IsOn;
        if (!hasTokens && http.AllowUnauthenticated) yield break;
        if (!hasTokens) yield return Open;

        // AddressCheck sees all addresses, but only once the server listens. That would cost another start.
        if (!api.IsMapped || http.AllowPlain) yield break;
        if (FindAddresses(withPorts: !hasTokens).FirstOrDefault(IsPlain) is { } plain) yield return AddressCheck.ExplainPlain(plain);
    }

    /// <summary>Returns the addresses in the settings, which the web server takes in this order.</summary>
    private IEnumerable<string> FindAddresses(bool withPorts)
    {
        var endpoints = configuration.GetSection("Kestrel:Endpoints").GetChildren().Select(one => one["Url"]).OfType<string>().ToList();
        if (endpoints.Count > 0) return endpoints;
        var urls = Split(configuration["urls"]);

        // Microsoft's images set a port, also for an application whose code replaces it. So that alone refuses no start.
        return urls.Length > 0 || !withPorts ? urls : Split(configuration["http_ports"]).Select(port => $"http://*:{port}");
    }

    private static string[] Split(string? list)
        => list?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];

    // An address that cannot be parsed has a message of its own.
    private static bool IsPlain(string url)
    {
        try
        {
            return AddressCheck.IsPlain(BindingAddress.Parse(url));
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
