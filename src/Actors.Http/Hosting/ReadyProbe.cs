using System.ComponentModel;
using Microsoft.Extensions.Configuration;

namespace Actors.Hosting;

/// <summary>
/// The command <c>ready</c> of a host: checks whether the process with the same settings is ready. For the health checks of containers,
/// whose images have no curl.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
internal static class ReadyProbe
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly string[] Everywhere = ["*", "+", "0.0.0.0", "[::]"];

    /// <summary>Whether the command line has this command.</summary>
    public static bool IsAsked(string[] arguments) => arguments is ["ready"];

    /// <summary>Returns 0 if the process is ready, else 1 after writing the reason to standard error.</summary>
    public static async Task<int> AskAsync(IConfiguration configuration)
    {
        var url = FindAddress(configuration);
        foreach (var host in Everywhere) url = url.Replace($"://{host}", "://127.0.0.1", StringComparison.Ordinal);
        try
        {
            // The certificate is for the names that others use, and the probe calls its own machine.
            using var handler = new HttpClientHandler
            {
                ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator,
                UseProxy = false,
            };
            using var http = new HttpClient(handler) { Timeout = Timeout };
            using var answer = await http.GetAsync(new Uri(new Uri(url), "/readyz")).ConfigureAwait(false);
            if (answer.IsSuccessStatusCode) return 0;
            await Console.Error.WriteLineAsync($"{url}/readyz returned {(int)answer.StatusCode}.").ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is HttpRequestException or TaskCanceledException or UriFormatException)
        {
            await Console.Error.WriteLineAsync($"{url}/readyz did not answer: {exception.Message}").ConfigureAwait(false);
        }

        return 1;
    }

    /// <summary>Returns the first address of the web server. It takes its settings in this order.</summary>
    private static string FindAddress(IConfiguration configuration)
    {
        var endpoints = configuration.GetSection("Kestrel:Endpoints").GetChildren();
        if (First(endpoints.FirstOrDefault()?["Url"]) is { } endpoint) return endpoint;
        if (First(configuration["Actors:Http:Urls"]) is { } ours) return ours;
        if (First(configuration["urls"]) is { } url) return url;
        if (First(configuration["http_ports"]) is { } plainPort) return $"http://*:{plainPort}";
        if (First(configuration["https_ports"]) is { } securePort) return $"https://*:{securePort}";
        return new ActorsHttpOptions().Urls;
    }

    private static string? First(string? list)
        => list?.Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).FirstOrDefault();
}
