using System.Net;
using System.Net.Http.Headers;
using System.Text;

namespace Actors.Outbound;

/// <summary>
/// Opens connections through an HTTP proxy, with CONNECT. The proxy support of .NET would let the proxy resolve every name, and so skip
/// the check of its addresses.
/// </summary>
internal sealed class ProxyTunnel(Uri proxy) : IDisposable
{
    private readonly HttpMessageInvoker _http = new(new SocketsHttpHandler
    {
        ActivityHeadersPropagator = null,
        AllowAutoRedirect = false,
        UseCookies = false,
        UseProxy = false,
    });

    public void Dispose() => _http.Dispose();

    /// <summary>Returns a connection to the first of the hosts that the proxy reaches.</summary>
    internal async Task<Stream> OpenAsync(string[] hosts, int port, CancellationToken cancellationToken)
    {
        HttpStatusCode status = default;
        foreach (var host in hosts)
        {
            using var request = new HttpRequestMessage(HttpMethod.Connect, $"{proxy.Scheme}://{proxy.Authority}");
            request.Headers.Host = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
            request.Headers.ProxyAuthorization = Credentials();
            var response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
            status = response.StatusCode;
            if (status == HttpStatusCode.OK) return await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);

            response.Dispose();
        }

        throw new IOException($"The proxy returned {(int)status} to CONNECT. Check its rules and the setting Actors:Outbound:Proxy.");
    }

    private AuthenticationHeaderValue? Credentials()
    {
        if (proxy.UserInfo.Length == 0) return null;

        var credentials = Encoding.UTF8.GetBytes(Uri.UnescapeDataString(proxy.UserInfo));
        return new AuthenticationHeaderValue("Basic", Convert.ToBase64String(credentials));
    }
}
