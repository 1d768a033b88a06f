using Actors.Security;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>
/// Refuses an API without authentication on every address, because a proxy can publish any of them and need not show that it does.
/// </summary>
internal sealed class ExposureCheck(IServiceProvider services, IConfiguration configuration, MappedApi api) : IProductionCheck
{
    private const string Open =
        "Callers need no token, so everyone who reaches this process, also through a proxy, could read and change everything. Create a "
        + "token with 'actors init' or 'openssl rand -hex 32 > owner.token', and set Actors:Security:OwnerTokenFile "
        + "(Actors__Security__OwnerTokenFile) to the full path of its file. Or protect the API with your own login: "
        + "MapActorsApi().RequireAuthorization(). Only if a proxy authenticates all callers, set Actors:Http:AllowUnauthenticated "
        + "(Actors__Http__AllowUnauthenticated) to true instead.";

    private const string UncheckedRight =
        "A route has RequireActorsRight, but callers have no rights that it could check, so it would admit everybody. Create a token with "
        + "'actors init', and set Actors:Security:OwnerTokenFile (Actors__Security__OwnerTokenFile). If the application has a login, give "
        + "its users rights with AddActorsUsers, or replace RequireActorsRight with RequireAuthorization.";

    private ActorsHttpOptions Http => services.ReadUnvalidated<ActorsHttpOptions>();

    private bool HasTokens => services.ReadUnvalidated<SecurityOptions>().IsOn;

    private bool CanHaveLogin => services.GetService<IServiceProviderIsService>()?.IsService(typeof(IAuthorizationService)) is not false;

    public IEnumerable<string> FindFaults()
    {
        if (api is { IsMapped: false, Routes: MappedRoutes.None } || HasTokens) return [];

        // An application that has a login for the API does not rely on a proxy, whatever the setting says.
        if (api.Routes.HasFlag(MappedRoutes.ApiWithLogin | MappedRoutes.OwnWithRight)) return [UncheckedRight];
        if (Http.AllowUnauthenticated) return [];

        if (api.Routes.HasFlag(MappedRoutes.ApiWithoutLogin) || (api.IsMapped && !CanHaveLogin)) return [Open];
        return api.Routes.HasFlag(MappedRoutes.OwnWithRight) ? [UncheckedRight] : [];
    }

    /// <summary>Code can replace the addresses. <see cref="AddressCheck"/> sees the real ones, but only once the server listens.</summary>
    public IEnumerable<string> FindLikelyFaults()
    {
        var needsTokens = HasTokens || FindFaults().Any();
        if (!api.IsMapped || !needsTokens || Http.AllowPlain) return [];
        return FindAddresses().FirstOrDefault(IsPlain) is { } plain ? [AddressCheck.ExplainPlain(plain)] : [];
    }

    /// <summary>Returns the addresses in the settings, which the web server takes in this order.</summary>
    private IEnumerable<string> FindAddresses()
    {
        var endpoints = configuration.GetSection("Kestrel:Endpoints").GetChildren().Select(one => one["Url"]).OfType<string>().ToList();
        if (endpoints.Count > 0) return endpoints;
        var urls = Split(configuration["urls"]);
        return urls.Length > 0 ? urls : Split(configuration["http_ports"]).Select(port => $"http://*:{port}");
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
