using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Options;

namespace Actors.Outbound;

/// <summary>
/// Calls addresses that users choose. Only public ones, and those that the settings allow: otherwise users could reach what only the silo can reach,
/// such as the metadata of a cloud. The address is checked where the connection is made, so a name cannot change its address after the check.
/// </summary>
internal sealed class OutboundCaller : IDisposable
{
    private const int BytesMax = 1024 * 1024;

    private readonly ConcurrentDictionary<string, CircuitBreaker> _breakers = [];
    private readonly HashSet<string> _allowed;
    private readonly HttpClient _http;
    private readonly TimeProvider _time;

    public OutboundCaller(IOptions<OutboundOptions> options, TimeProvider time)
    {
        _allowed = new HashSet<string>(options.Value.Allow, StringComparer.OrdinalIgnoreCase);
        _time = time;
        _http = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectCallback = ConnectAsync,
            ConnectTimeout = TimeSpan.FromSeconds(10),

            // Names can move to other addresses.
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
            UseCookies = false,
            UseProxy = false,
        })
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        _http.DefaultRequestHeaders.UserAgent.ParseAdd("Actors");
    }

    public void Dispose() => _http.Dispose();

    /// <summary>
    /// Returns why an address cannot be called, or null. It says this early, when a user enters the address; <see cref="SendAsync"/> checks again.
    /// </summary>
    internal async Task<Refusal?> CheckAsync(Uri address, CancellationToken cancellationToken)
    {
        if (CheckEncryption(address) is { } refusal) return refusal;
        try
        {
            await ResolveAsync(address.IdnHost, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (AddressRefusedException exception)
        {
            return new Refusal(ActorsErrorCode.AddressNotAllowed, exception.Message);
        }
        catch (SocketException)
        {
            // The name may exist later.
            return null;
        }
    }

    /// <summary>Returns why requests to an address would be sent in clear text, or null.</summary>
    internal Refusal? CheckEncryption(Uri address)
        => address.Scheme == Uri.UriSchemeHttps || (address.Scheme == Uri.UriSchemeHttp && _allowed.Contains(address.IdnHost))
            ? null
            : new Refusal(ActorsErrorCode.AddressNotAllowed, $"'{address}' is not encrypted. Use https. {Remedy(address.IdnHost)}");

    /// <summary>Sends a request, unless its destination is unavailable.</summary>
    /// <param name="request">The request, with an absolute address.</param>
    /// <param name="timeout">How long the whole answer may take.</param>
    /// <param name="cancellationToken">Gives the call up.</param>
    internal async Task<OutboundReply> SendAsync(HttpRequestMessage request, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var destination = request.RequestUri!.Authority;
        var breaker = _breakers.GetOrAdd(destination, _ => new CircuitBreaker(_time));
        if (breaker.Enter(out var entered) is { } pause)
        {
            return new OutboundReply(0, $"{destination} is unavailable. It is called again in {Math.Ceiling(pause.TotalSeconds)} s.")
            {
                IsOutage = true,
                IsUnsent = true,
                RetryAfter = pause,
            };
        }

        using var limit = new CancellationTokenSource(timeout, _time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, over.Token).ConfigureAwait(false);
            var isOutage = response.StatusCode
                is HttpStatusCode.TooManyRequests or HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable or HttpStatusCode.GatewayTimeout;
            var retryAfter = RetryAfter(response);
            if (isOutage) breaker.Fail(entered, retryAfter);
            else breaker.Succeed(entered);
            var text = await ReadAsync(response.Content, over.Token).ConfigureAwait(false);
            return new OutboundReply((int)response.StatusCode, text) { IsOutage = isOutage, RetryAfter = retryAfter };
        }
        catch (OperationCanceledException) when (limit.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            // The cause may be the request, so this is no outage. If other requests fail too, the breaker opens.
            breaker.Fail(entered, retryAfter: null);
            return new OutboundReply(0, $"{destination} did not answer within {timeout.TotalSeconds} s.");
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException)
        {
            breaker.Fail(entered, retryAfter: null);
            return new OutboundReply(0, $"{destination} cannot be reached: {(exception.InnerException ?? exception).Message}")
            {
                IsOutage = true,
                IsUnsent = exception is HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError or HttpRequestError.SecureConnectionError },
            };
        }
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var addresses = await ResolveAsync(context.DnsEndPoint.Host, cancellationToken).ConfigureAwait(false);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(addresses, context.DnsEndPoint.Port, cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Returns the addresses of a host that may be called. At least one.</summary>
    private async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        IPAddress[] all = IPAddress.TryParse(host, out var literal) ? [literal] : await Dns.GetHostAddressesAsync(host, cancellationToken).ConfigureAwait(false);
        if (_allowed.Contains(host)) return all;
        var known = Array.FindAll(all, PublicAddresses.Contains);
        return known is [] ? throw new AddressRefusedException($"'{host}' has no public address. {Remedy(host)}") : known;
    }

    private static string Remedy(string host)
        => $"If silos may call it in your own network, add '{host}' to the setting Actors:Outbound:Allow. The environment variable is Actors__Outbound__Allow__0.";

    private TimeSpan? RetryAfter(HttpResponseMessage response) => response.Headers.RetryAfter switch
    {
        { Delta: { } delta } => delta,
        { Date: { } date } when date > _time.GetUtcNow() => date - _time.GetUtcNow(),
        _ => null,
    };

    private static async Task<string> ReadAsync(HttpContent content, CancellationToken cancellationToken)
    {
        var stream = await content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false);
        using var buffer = new MemoryStream();
        var chunk = new byte[4096];
        while (buffer.Length < BytesMax)
        {
            var read = await stream.ReadAsync(chunk, cancellationToken).ConfigureAwait(false);
            if (read == 0) break;
            buffer.Write(chunk, 0, read);
        }

        return Encoding.UTF8.GetString(buffer.GetBuffer(), 0, (int)buffer.Length);
    }

    /// <summary>The host has only addresses that must not be called.</summary>
    private sealed class AddressRefusedException(string message) : Exception(message);
}
