using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.Tokens;

namespace Actors;

/// <summary>The keys of all services, which Actors keeps.</summary>
internal sealed class ServiceDirectory(IOptions<ServiceTokensOptions> options, TimeProvider time) : IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.FromMinutes(2) })
    {
        BaseAddress = new Uri($"{options.Value.Url.AbsoluteUri.TrimEnd('/')}/v1/services/"),
        Timeout = TimeSpan.FromSeconds(10),
    };

    private readonly ConcurrentDictionary<string, (long ReadAt, IList<JsonWebKey> Keys)> _known = new(StringComparer.Ordinal);
    private readonly SemaphoreSlim _reading = new(1);
    private (long At, HttpRequestException Cause)? _lastTimeout;

    /// <summary>Publishes a public key, and returns its id.</summary>
    internal async Task<string> PublishAsync(string service, string publicKey, TimeSpan lifetime, CancellationToken cancellationToken)
    {
        using var response = await SendAsync(HttpMethod.Post, $"{Uri.EscapeDataString(service)}/keys", new { publicKey, days = lifetime.TotalDays }, cancellationToken).ConfigureAwait(false);
        return await ReadAsync(response, "id", cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns who has signed a token, or null if it is not valid or was accepted before.</summary>
    internal async Task<string?> AcceptAsync(string service, string token, CancellationToken cancellationToken)
    {
        try
        {
            using var response = await SendAsync(HttpMethod.Post, $"{Uri.EscapeDataString(service)}/tokens", new { token }, cancellationToken).ConfigureAwait(false);
            return await ReadAsync(response, "service", cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException exception) when (exception.StatusCode == HttpStatusCode.UnprocessableEntity)
        {
            return null;
        }
    }

    /// <summary>Returns a key of a service, or null. An unknown one is looked up at once, because a new instance may have just published it.</summary>
    internal async Task<JsonWebKey?> FindKeyAsync(string service, string id, CancellationToken cancellationToken)
    {
        var asked = time.GetTimestamp();
        if (Known() is { } known) return known;

        // One at a time, so that forged tokens cannot flood Actors. Those who wait for the same service share the answer.
        await _reading.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (_known.TryGetValue(service, out var last) && last.ReadAt >= asked) return Known();

            // All share a timeout. Otherwise each would wait for the timeouts of those before it.
            if (_lastTimeout is { } failure && failure.At > asked) throw new HttpRequestException(failure.Cause.Message, failure.Cause);
            await ReadKeysAsync(service, cancellationToken).ConfigureAwait(false);
        }
        catch (HttpRequestException exception) when (exception.InnerException is OperationCanceledException)
        {
            _lastTimeout = (time.GetTimestamp(), exception);
            throw;
        }
        finally
        {
            _reading.Release();
        }

        return Known();

        JsonWebKey? Known() => _known.TryGetValue(service, out var all) ? all.Keys.FirstOrDefault(key => key.Kid == id) : null;
    }

    /// <summary>Reads the known keys again, because some may have ended or were deleted.</summary>
    internal async Task RefreshAsync(CancellationToken cancellationToken)
    {
        foreach (var service in _known.Keys) await ReadKeysAsync(service, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose()
    {
        _http.Dispose();
        _reading.Dispose();
    }

    private async Task ReadKeysAsync(string service, CancellationToken cancellationToken)
    {
        var (at, keys) = (time.GetTimestamp(), (IList<JsonWebKey>)[]);
        try
        {
            using var response = await SendAsync(HttpMethod.Get, $"{Uri.EscapeDataString(service)}/jwks.json", null, cancellationToken).ConfigureAwait(false);
            keys = new JsonWebKeySet(await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false)).Keys;
        }
        catch (Exception exception) when (exception is ArgumentException or InvalidOperationException)
        {
            throw NotActors(exception);
        }
        catch (HttpRequestException exception) when (exception.StatusCode is HttpStatusCode.BadRequest or HttpStatusCode.NotFound or HttpStatusCode.RequestUriTooLong)
        {
            // The sender of a token made up a name that no service can have.
        }

        if (keys.Count > 0) _known[service] = (at, keys); else _known.TryRemove(service, out _);
    }

    private async Task<HttpResponseMessage> SendAsync(HttpMethod method, string path, object? body, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(method, path);
        if (body is not null) request.Content = JsonContent.Create(body);
        if (options.Value.TokenFile is { } file)
        {
            var token = await File.ReadAllTextAsync(file, cancellationToken).ConfigureAwait(false);
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        }

        HttpResponseMessage response;
        try
        {
            response = await _http.SendAsync(request, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException exception) when (!cancellationToken.IsCancellationRequested)
        {
            throw new HttpRequestException($"Actors did not respond at {options.Value.Url}.", exception);
        }

        if (response.IsSuccessStatusCode) return response;
        using (response)
        {
            var problem = response.Content.Headers.ContentType?.MediaType == "application/problem+json"
                ? await FindTextAsync(response, "detail", cancellationToken).ConfigureAwait(false)
                : null;
            throw new HttpRequestException($"{options.Value.Url} answered {(int)response.StatusCode} to {request.RequestUri}. {problem}", null, response.StatusCode);
        }
    }

    private async Task<string> ReadAsync(HttpResponseMessage response, string member, CancellationToken cancellationToken)
        => await FindTextAsync(response, member, cancellationToken).ConfigureAwait(false) ?? throw NotActors();

    /// <summary>Returns null if the body is no JSON object with this text, such as the maintenance page of a proxy.</summary>
    private static async Task<string?> FindTextAsync(HttpResponseMessage response, string member, CancellationToken cancellationToken)
    {
        try
        {
            var body = await response.Content.ReadFromJsonAsync<JsonElement>(cancellationToken).ConfigureAwait(false);
            return body.TryGetProperty(member, out var value) ? value.GetString() : null;
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            return null;
        }
    }

    private HttpRequestException NotActors(Exception? cause = null)
        => new($"The answer of {options.Value.Url} is not one of Actors. Check Actors:ServiceTokens:Url and any proxy.", cause);
}
