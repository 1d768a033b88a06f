using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Cli.Output;

namespace Actors.Cli.Api;

/// <summary>Calls the HTTP API of a server.</summary>
/// <param name="url">Where it is.</param>
/// <param name="token">Who calls.</param>
/// <param name="curl">Prints each request instead of sending it.</param>
internal sealed class ApiClient(Uri url, CallerToken token, bool curl)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly HttpClient Http = new(new SocketsHttpHandler { ConnectTimeout = TimeSpan.FromSeconds(5) }) { Timeout = Timeout.InfiniteTimeSpan };

    /// <summary>Where the server is.</summary>
    internal Uri Url { get; } = url.AbsoluteUri.EndsWith('/') ? url : new Uri($"{url.AbsoluteUri}/");

    /// <summary>Where the server is, for messages: without a password.</summary>
    internal string Address => Passwords.HideInAddress(Url.AbsoluteUri);

    /// <summary>Reads JSON that the server has sent.</summary>
    /// <exception cref="ApiException">It is not JSON.</exception>
    internal JsonNode? Parse(ReadOnlySpan<byte> body)
    {
        try
        {
            return JsonNode.Parse(body, documentOptions: new JsonDocumentOptions { MaxDepth = Cell.DepthMax });
        }
        catch (JsonException)
        {
            throw ApiException.NotTheApi(Address);
        }
    }

    /// <summary>Sends a request and returns the answer's body.</summary>
    /// <param name="request">What to send.</param>
    /// <param name="cancellationToken">Cancels the request. Its outcome is then unknown.</param>
    /// <param name="patience">How long to wait for the answer. Default: 30 seconds.</param>
    /// <exception cref="ApiException">The server refused it, or did not answer.</exception>
    internal async Task<ApiAnswer> SendAsync(ApiRequest request, CancellationToken cancellationToken, TimeSpan? patience = null)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limited.CancelAfter(patience ?? Patience);
        using var response = await StartAsync(request, cancellationToken, limited.Token).ConfigureAwait(false);
        try
        {
            var body = await response.Content.ReadAsByteArrayAsync(limited.Token).ConfigureAwait(false);
            var json = body.Length == 0 ? null : Parse(body);
            return new ApiAnswer(json, response.Headers.ETag?.Tag, Address) { Date = response.Headers.Date, Status = response.StatusCode };
        }
        catch (Exception exception) when (IsFault(exception, cancellationToken))
        {
            throw ApiException.Unreachable(Address, exception);
        }
    }

    /// <summary>Sends a request also if requests are to be printed: the answer is a part of the one that is printed.</summary>
    internal Task<ApiAnswer> ReadAsync(ApiRequest request, CancellationToken cancellationToken, TimeSpan? patience = null)
        => new ApiClient(Url, token, curl: false).SendAsync(request, cancellationToken, patience);

    /// <summary>Sends a request, and returns the response when it begins. It may never end.</summary>
    internal Task<HttpResponseMessage> StartAsync(ApiRequest request, CancellationToken cancellationToken)
        => StartAsync(request, cancellationToken, cancellationToken);

    private async Task<HttpResponseMessage> StartAsync(ApiRequest request, CancellationToken asked, CancellationToken limited)
    {
        if (curl) throw new PrintedException(request.ToCurl(Url, token));
        using var message = new HttpRequestMessage(request.Method, new Uri(Url, $"v1{request.Path}"));
        foreach (var (name, value) in request.Headers) message.Headers.TryAddWithoutValidation(name, value);
        if (Authorization() is { } authorization) message.Headers.TryAddWithoutValidation("Authorization", authorization);
        if (request.Body is not null)
        {
            message.Content = new StringContent(request.Body.ToJsonString(Cell.Line), Encoding.UTF8, "application/json");
        }

        HttpResponseMessage? response = null;
        try
        {
            response = await Http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, limited).ConfigureAwait(false);
            if ((int)response.StatusCode < 400) return response;
            using (response) throw ApiException.From((int)response.StatusCode, await response.Content.ReadAsByteArrayAsync(limited).ConfigureAwait(false), Address);
        }
        catch (Exception exception) when (IsFault(exception, asked))
        {
            throw ApiException.Unreachable(Address, exception);
        }
    }

    /// <summary>The token; else the user and password of the address, for a proxy that asks for them.</summary>
    private string? Authorization()
    {
        if (token.Read() is { } bearer) return $"Bearer {bearer}";
        if (Url.UserInfo.Length == 0) return null;

        var pair = Url.UserInfo.Contains(':', StringComparison.Ordinal) ? Url.UserInfo : $"{Url.UserInfo}:";
        return $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(Uri.UnescapeDataString(pair)))}";
    }

    private static bool IsFault(Exception exception, CancellationToken asked)
        => exception is HttpRequestException or IOException || (exception is OperationCanceledException && !asked.IsCancellationRequested);
}

/// <summary>The server's answer.</summary>
/// <param name="Json">The body; null if there is none.</param>
/// <param name="ETag">The version, in quotes.</param>
/// <param name="Address">The server.</param>
internal sealed record ApiAnswer(JsonNode? Json, string? ETag, string Address)
{
    /// <summary>When it was sent, by the server's clock.</summary>
    internal DateTimeOffset? Date { get; init; }

    internal HttpStatusCode Status { get; init; }

    /// <summary>Returns the body, which has this member if it is from an Actors server.</summary>
    /// <exception cref="ApiException">It is from another service.</exception>
    internal JsonNode With(string member)
        => Json is JsonObject body && body[member] is not null ? body : throw ApiException.NotTheApi(Address);
}

/// <summary>Ends the command: its request was asked for, and not sent.</summary>
internal sealed class PrintedException(string text) : Exception(text);
