using System.Security.Cryptography;
using Actors.Security;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors;

/// <summary>
/// Shows other services who this one is, and finds out who calls it. Each instance signs tokens with a key of its own, which never leaves the process. Actors keeps the
/// public keys.
/// </summary>
public sealed class ServiceTokens
{
    private const int KeyBits = 2048;
    private static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);
    private static readonly JsonWebTokenHandler Handler = new();

    private readonly string _name;
    private readonly ServiceDirectory _directory;
    private readonly TimeProvider _time;
    private volatile SigningCredentials? _signing;

    internal ServiceTokens(string name, ServiceDirectory directory, TimeProvider time) => (_name, _directory, _time) = (name, directory, time);

    /// <summary>Creates a token that only one service accepts, for 5 minutes. Create one for each request: it is quick, and needs no call.</summary>
    /// <param name="service">The name of the service to call, such as "billing".</param>
    /// <exception cref="InvalidOperationException">Actors has not responded since this process was started, so others could not check the token.</exception>
    /// <example>
    /// <code>
    /// request.Headers.Authorization = new("Bearer", tokens.CreateFor("billing"));
    /// </code>
    /// </example>
    public string CreateFor(string service)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(service);
        var now = _time.GetUtcNow().UtcDateTime;
        return Handler.CreateToken(new SecurityTokenDescriptor
        {
            Issuer = _name,
            Audience = service,
            IssuedAt = now,
            NotBefore = now,
            Expires = now + Lifetime,
            Claims = new Dictionary<string, object> { [JwtRegisteredClaimNames.Jti] = Guid.NewGuid().ToString("N") },
            SigningCredentials = _signing ?? throw new InvalidOperationException($"The key of '{_name}' is not published yet, because Actors did not respond. See the log."),
        });
    }

    /// <summary>Returns the name of the service that has created the token for this one, or null if the token is not valid.</summary>
    /// <remarks>
    /// Clocks may differ by 30 s. Without <paramref name="once"/>, tokens with known keys are also accepted while Actors is down.
    /// </remarks>
    /// <param name="token">The token.</param>
    /// <param name="once">
    /// Whether to refuse a token that any instance of this service has accepted before, for requests that must not be repeated by others, such as payments. It needs a
    /// call to Actors. Without it, there is a call only if the key is not known yet.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="HttpRequestException">Actors did not respond, or did not allow the call. Refuse the request.</exception>
    public async Task<string?> VerifyAsync(string token, bool once = false, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(token);

        // Other tokens must cause no call: if this process also serves the API, its own call would be checked here again, without end.
        if (!IsForThisService(token)) return null;
        return once
            ? await _directory.AcceptAsync(_name, token, cancellationToken).ConfigureAwait(false)
            : (await TokenRules.ReadServiceTokenAsync(token, _name, (service, id) => _directory.FindKeyAsync(service, id, cancellationToken)).ConfigureAwait(false))?.Issuer;
    }

    private bool IsForThisService(string text)
        => TokenRules.Read(text) is { } token && token.Audiences.Any(audience => audience.TrimEnd('/') == _name.TrimEnd('/'));

    /// <summary>Publishes a new key, and signs with it from then on. Tokens of the old one stay valid.</summary>
    internal async Task RotateAsync(TimeSpan lifetime, CancellationToken cancellationToken)
    {
        using var pair = RSA.Create(KeyBits);
        var id = await _directory.PublishAsync(_name, pair.ExportSubjectPublicKeyInfoPem(), lifetime, cancellationToken).ConfigureAwait(false);
        _signing = new SigningCredentials(new RsaSecurityKey(pair.ExportParameters(includePrivateParameters: true)) { KeyId = id }, SecurityAlgorithms.RsaSha256);
    }
}
