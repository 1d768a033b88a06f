using System.Net.Http.Headers;

namespace Actors;

/// <summary>
/// Gives each request of an <see cref="HttpClient"/> a new token for one service. Add it after a handler that retries, so that each attempt
/// has a token of its own.
/// </summary>
/// <example>
/// <code>
/// builder.Services.AddHttpClient("billing")
///     .AddHttpMessageHandler(services => new ServiceTokenHandler(services.GetRequiredService&lt;ServiceTokens&gt;(), "billing"));
/// </code>
/// </example>
public sealed class ServiceTokenHandler : DelegatingHandler
{
    private readonly ServiceTokens _tokens;
    private readonly string _service;

    /// <summary>Creates the handler.</summary>
    /// <param name="tokens">The tokens of this service, from <c>AddServiceTokens</c>.</param>
    /// <param name="service">The name of the service that the client calls, such as "billing".</param>
    public ServiceTokenHandler(ServiceTokens tokens, string service)
    {
        ArgumentNullException.ThrowIfNull(tokens);
        ArgumentException.ThrowIfNullOrWhiteSpace(service);
        _tokens = tokens;
        _service = service;
    }

    /// <inheritdoc/>
    protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken)
        => base.Send(WithToken(request), cancellationToken);

    /// <inheritdoc/>
    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        => base.SendAsync(WithToken(request), cancellationToken);

    private HttpRequestMessage WithToken(HttpRequestMessage request)
    {
        ArgumentNullException.ThrowIfNull(request);
        try
        {
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", _tokens.CreateFor(_service));
            return request;
        }
        catch (InvalidOperationException exception)
        {
            // The key is not published yet. Callers and handlers that retry expect this type for a failure that passes.
            throw new HttpRequestException(exception.Message, exception);
        }
    }
}
