using System.Net.Sockets;
using Microsoft.Extensions.Options;

namespace Actors.Outbound;

/// <summary>
/// Calls addresses that users choose, and says what became of each call. Only public addresses, and those that the settings allow:
/// otherwise users could reach what only the silo can reach. One call never affects another; callers hold their own circuit breakers.
/// </summary>
internal sealed class OutboundCaller : IDisposable
{
    private readonly OutboundConnector _connector;
    private readonly HttpClient _http;
    private readonly TimeProvider _time;

    public OutboundCaller(IOptions<OutboundOptions> options, TimeProvider time)
    {
        _connector = new OutboundConnector(options.Value);
        _time = time;
        _http = new HttpClient(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            ConnectCallback = _connector.ConnectAsync,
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
        _http.DefaultRequestHeaders.AcceptEncoding.ParseAdd(CompressedBody.Accepted);
    }

    public void Dispose()
    {
        _http.Dispose();
        _connector.Dispose();
    }

    /// <summary>
    /// Returns why an address cannot be called, or null. It says this early, when a user enters the address; <see cref="SendAsync"/> checks again.
    /// </summary>
    internal async Task<Refusal?> CheckAsync(Uri address, CancellationToken cancellationToken)
    {
        if (CheckEncryption(address) is { } refusal) return refusal;
        try
        {
            await _connector.ResolveAsync(address.IdnHost, cancellationToken).ConfigureAwait(false);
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
    {
        if (address.Scheme == Uri.UriSchemeHttps) return null;
        if (address.Scheme == Uri.UriSchemeHttp && _connector.IsAllowed(address.IdnHost)) return null;

        return new Refusal(
            ActorsErrorCode.AddressNotAllowed,
            $"'{address.Scheme}://{address.Authority}' is not encrypted. Use https. {OutboundConnector.Remedy(address.IdnHost)}");
    }

    /// <summary>Sends a request, at most once. A failure of the network or of the destination is a reply, and no exception.</summary>
    /// <param name="request">The request, with an absolute address.</param>
    /// <param name="timeout">How long the whole answer may take.</param>
    /// <param name="cancellationToken">Gives the call up.</param>
    internal Task<OutboundReply> SendAsync(HttpRequestMessage request, TimeSpan timeout, CancellationToken cancellationToken)
        => SendWithSlotAsync(request, timeout, slot: null, cancellationToken);

    /// <summary>As <see cref="SendAsync"/>, but takes the slot before it reads a large body. The timeout includes that wait.</summary>
    internal async Task<OutboundReply> SendWithSlotAsync(
        HttpRequestMessage request, TimeSpan timeout, LargeBodySlot? slot, CancellationToken cancellationToken)
    {
        var content = new TrackedContent(request.Content);
        request.Content = content;

        // With "Expect: 100-continue", the headers would leave before the body is requested.
        request.Headers.Remove("Expect");
        using var limit = new CancellationTokenSource(timeout, _time);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        OutboundReply? head = null;
        try
        {
            using var response = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, over.Token).ConfigureAwait(false);
            head = ReadHead(response);
            return await ReplyBody.ReadAsync(head, response, slot, over.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is HttpRequestException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var destination = request.RequestUri!.Authority;
            if (head is null && !content.WasRequested) return Unsent(destination, exception);

            // The cause of a timeout may be the request, so it is no outage.
            var isTimeout = limit.IsCancellationRequested;
            return (head ?? new OutboundReply(0, "") { IsOutage = !isTimeout }) with
            {
                Fault = isTimeout ? OutboundFault.TimedOut : OutboundFault.Disconnected,
                Text = isTimeout
                    ? $"{destination} did not answer within {timeout.TotalSeconds} s."
                    : $"The connection to {destination} was lost: {CauseOf(exception)}",
            };
        }
    }

    private static OutboundReply Unsent(string destination, Exception exception)
    {
        var cause = exception is OperationCanceledException ? "No connection was made in time." : CauseOf(exception);
        return new OutboundReply(0, $"{destination} cannot be reached: {cause}") { IsOutage = true, IsUnsent = true };
    }

    private static string CauseOf(Exception exception) => (exception.InnerException ?? exception).Message;

    private OutboundReply ReadHead(HttpResponseMessage response)
    {
        var status = (int)response.StatusCode;
        var retryAfter = response.Headers.RetryAfter;
        var delay = retryAfter?.Delta ?? (retryAfter?.Date - _time.GetUtcNow());
        return new OutboundReply(status, "")
        {
            IsOutage = status is 429 or 502 or 503 or 504,
            RetryAfter = delay > TimeSpan.Zero ? delay : null,
            Headers = response.Headers,
            IsJson = response.Content.Headers.ContentType?.MediaType?.EndsWith("json", StringComparison.OrdinalIgnoreCase) == true,
        };
    }
}
