using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>
/// How JSON Web Tokens are checked, as RFC 8725 recommends: those of issuers, and those that services sign themselves. The issuer and the key that a token
/// names only choose the key. If there is none, the token is refused without a look at its signature.
/// </summary>
internal static class TokenRules
{
    /// <summary>Smaller RSA keys are not safe.</summary>
    internal const int RsaBitsMin = 2048;

    /// <summary>The fault of a token that none of the keys has signed.</summary>
    internal const string WrongSignature = "Its signature is not that of a key of its issuer.";

    /// <summary>The longest lifetime of a token that a service signs.</summary>
    private static readonly TimeSpan ServiceLifetimeMax = TimeSpan.FromHours(1);

    private static readonly string[] Algorithms = [SecurityAlgorithms.RsaSha256, SecurityAlgorithms.EcdsaSha256];

    private static readonly JsonWebTokenHandler Handler = new() { MapInboundClaims = false };

    /// <summary>How far the clocks of those who sign may be off.</summary>
    internal static readonly TimeSpan ClockSkew = TimeSpan.FromSeconds(30);

    /// <summary>Reads a token without checking it. Returns null if it is none.</summary>
    internal static JsonWebToken? Read(string text)
    {
        try
        {
            // Encrypted tokens have five parts. The library ignores "crit", which names headers that must be understood (RFC 7515).
            return text.Count(character => character == '.') == 2 && Handler.CanReadToken(text) && Handler.ReadJsonWebToken(text) is var token && !token.TryGetHeaderValue<object>("crit", out _) ? token : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    /// <summary>When a token says that it begins; null if it has neither "iat" nor "nbf".</summary>
    internal static DateTime? BeginOf(JsonWebToken token)
    {
        if (token.IssuedAt > DateTime.MinValue) return token.IssuedAt;
        return token.ValidFrom > DateTime.MinValue ? token.ValidFrom : null;
    }

    /// <summary>Returns the rule that a token breaks, or null. The caller checks its issuer and the length of its life.</summary>
    /// <param name="token">The token.</param>
    /// <param name="audience">Whom it must be for.</param>
    /// <param name="keys">The keys of its issuer that can have signed it.</param>
    internal static async Task<string?> FindFaultAsync(JsonWebToken token, string audience, IReadOnlyList<SecurityKey> keys)
    {
        if (!Algorithms.Contains(token.Alg)) return $"Its algorithm is '{token.Alg}', not {string.Join(" or ", Algorithms)}.";
        if (keys.Count == 0) return WrongSignature;
        var rules = new TokenValidationParameters
        {
            ValidIssuer = token.Issuer,
            ValidAudience = audience,
            ValidAlgorithms = Algorithms,
            ClockSkew = ClockSkew,
            IssuerSigningKeys = keys,
            TryAllIssuerSigningKeys = true,
            ValidateIssuerSigningKey = true,
            IssuerSigningKeyValidator = (key, _, _) => !IsRsa(key) || key.KeySize >= RsaBitsMin,
        };
        var result = await Handler.ValidateTokenAsync(token, rules).ConfigureAwait(false);
        if (!result.IsValid) return Explain(result.Exception, token, audience);

        // The library does not look at "iat". A token from the future could last for years.
        return BeginOf(token) > DateTime.UtcNow + ClockSkew ? "It is not valid yet: its 'iat' is in the future. Check the clocks." : null;
    }

    private static bool IsRsa(SecurityKey key) => key is RsaSecurityKey or JsonWebKey { Kty: JsonWebAlgorithmsKeyTypes.RSA };

    // The library's own messages hide the values, or show the whole token.
    private static string Explain(Exception? refusal, JsonWebToken token, string audience) => refusal switch
    {
        SecurityTokenExpiredException => $"It expired at {token.ValidTo:u}.",
        SecurityTokenNotYetValidException => $"It is not valid yet: it begins at {token.ValidFrom:u}. Check the clocks.",
        SecurityTokenNoExpirationException => "It has no 'exp'.",
        SecurityTokenInvalidLifetimeException => "Its 'nbf' is later than its 'exp'.",
        SecurityTokenInvalidAudienceException => $"Its audience is '{string.Join("', '", token.Audiences)}', not '{audience}'.",
        SecurityTokenInvalidSigningKeyException => $"Its key has fewer than {RsaBitsMin} bits, or the key's certificate is not valid now.",
        SecurityTokenInvalidSignatureException => WrongSignature,
        _ => $"It is malformed ({refusal?.GetType().Name}).",
    };

    /// <summary>Returns the token if a service has signed it for <paramref name="audience"/>, or null.</summary>
    /// <param name="text">The token.</param>
    /// <param name="audience">The service that it must be for.</param>
    /// <param name="findKey">Returns the key of a service by its id, or null.</param>
    internal static async Task<JsonWebToken?> ReadServiceTokenAsync(string text, string audience, Func<string, string, Task<JsonWebKey?>> findKey)
    {
        if (Read(text) is not { Issuer.Length: > 0, Kid.Length: > 0 } token || await findKey(token.Issuer, token.Kid).ConfigureAwait(false) is not { } key) return null;
        if (await FindFaultAsync(token, audience, [key]).ConfigureAwait(false) is not null) return null;
        return token.ValidTo - BeginOf(token) <= ServiceLifetimeMax ? token : null;
    }
}
