using System.ComponentModel;
using Actors.Security;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>Where the HTTP API listens, how many requests it accepts, and how it stops. Section <c>Actors:Http</c>.</summary>
internal sealed class ActorsHttpOptions
{
    /// <summary>
    /// The addresses, separated by ';'. Default: those of the application, such as <c>ASPNETCORE_URLS</c>, or else http://127.0.0.1:7400.
    /// </summary>
    public string Urls { get; set; } = "http://127.0.0.1:7400";

    /// <summary>
    /// Whether callers need no token outside Development, or on addresses other than loopback. Set this only if a proxy or the application
    /// authenticates them. Default: false.
    /// </summary>
    public bool AllowUnauthenticated { get; set; }

    /// <summary>
    /// Whether the API can listen on addresses other than loopback without encryption. Set this only if a proxy encrypts the connections. Default: false.
    /// </summary>
    public bool AllowPlain { get; set; }

    [EditorBrowsable(EditorBrowsableState.Never)]
    public const double ClusterDrainSeconds = 5;

    /// <summary>
    /// How many seconds a stopping process still accepts requests. During this time /readyz returns 503 and every response closes its
    /// connection, so that load balancers notice. 0 to 60. Default: 5 in a cluster; 0 for an embedded node.
    /// </summary>
    public double? DrainSeconds { get; set; }

    /// <summary>
    /// The most concurrent requests, not counting those that wait. More are refused with 503 <c>overloaded</c> and not carried out. At most
    /// half of them can be for one key. A higher value absorbs longer spikes; a lower one keeps responses fast and memory small.
    /// Requests for single locks, roles, groups, sessions and subscriptions have as many places again, and as many bytes.
    /// 2 to 100,000. Default: 2,500.
    /// </summary>
    public int RequestsMax { get; set; } = 2500;

    /// <summary>
    /// The most concurrent requests that wait: long polls (<c>Prefer: wait=N</c>) and event streams. More are refused in the same way.
    /// It is lowered if the process's limit of open files requires that. 2 to 100,000. Default: 5,000.
    /// </summary>
    public int WaitsMax { get; set; } = 5000;

    /// <summary>
    /// The most bytes in the bodies of all concurrent requests. A body of unknown length counts as at least 64 kB. More are refused in
    /// the same way. 2 MB to 64 GB. Default: 64 MB, or a 32nd of the heap's limit if that is less.
    /// </summary>
    public long BodyBytesMax { get; set; } = Math.Clamp(ManagedHeap.LimitOfProcess / 32, 2 * 1024 * 1024, 64 * 1024 * 1024);
}

internal sealed class ActorsHttpOptionsValidator(IConfiguration configuration, MappedApi api, IServiceProvider services)
    : IValidateOptions<ActorsHttpOptions>
{
    internal const string BeyondLoopback =
        "Callers need no token, so everyone on the network could use the API. Use 127.0.0.1, or set Actors:Security:OwnerTokenFile (Actors__Security__OwnerTokenFile). "
        + "If a proxy authenticates callers, set Actors:Http:AllowUnauthenticated (Actors__Http__AllowUnauthenticated) to true.";

    public ValidateOptionsResult Validate(string? name, ActorsHttpOptions options)
    {
        var all = new ValidateOptionsResultBuilder();
        var check = new SettingsCheck("Actors:Http");
        var urls = options.Urls.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        check.Require(nameof(options.Urls), options.Urls, urls.Length > 0, "Use one or more addresses, separated by ';'.");
        foreach (var url in urls) CheckAddress(check, nameof(options.Urls), url, options);

        all.AddResult(CheckWaits(check, options)
            .Range(nameof(options.DrainSeconds), options.DrainSeconds ?? 0, 0, 60)
            .Range(nameof(options.RequestsMax), options.RequestsMax, 2, 100_000)
            .Range(nameof(options.BodyBytesMax), options.BodyBytesMax, 2L * 1024 * 1024, 64L * 1024 * 1024 * 1024)
            .Result());

        // The server's own section, which overrides Urls.
        var server = new SettingsCheck("Kestrel:Endpoints");
        foreach (var endpoint in configuration.GetSection("Kestrel:Endpoints").GetChildren())
        {
            if (endpoint["Url"] is { } url) CheckAddress(server, $"{endpoint.Key}:Url", url, options);
        }

        all.AddResult(server.Result());
        return all.Build();
    }

    internal static SettingsCheck CheckWaits(SettingsCheck check, ActorsHttpOptions options)
        => check.Range(nameof(options.WaitsMax), options.WaitsMax, 2, 100_000);

    private void CheckAddress(SettingsCheck check, string key, string url, ActorsHttpOptions options)
    {
        // The file system controls access to a Unix socket.
        if (url.StartsWith("http://unix:/", StringComparison.OrdinalIgnoreCase)) return;

        // Kestrel's wildcards are not valid in a Uri, so check the address that they stand for.
        var text = url.Replace("://*", "://0.0.0.0", StringComparison.Ordinal).Replace("://+", "://0.0.0.0", StringComparison.Ordinal);
        var parses = Uri.TryCreate(text, UriKind.Absolute, out var uri) && uri.Scheme is "http" or "https" && uri is { AbsolutePath: "/" };
        check.Require(key, url, parses, "Use addresses such as http://127.0.0.1:7400.");

        // In production, ExposureCheck refuses an open API on every address. LoopbackOnly checks one that may have a login.
        if (!parses || !api.Routes.HasFlag(MappedRoutes.ApiWithoutLogin) || HostKinds.Of(services) == HostKind.Production) return;
        var isClosed = Loopback.IsName(uri!.Host) || services.ReadUnvalidated<SecurityOptions>().IsOn;
        check.Require(key, url, isClosed || options.AllowUnauthenticated, BeyondLoopback);
    }
}
