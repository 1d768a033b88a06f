using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Tests.Security;

/// <summary>Signs tokens as honest and other callers would.</summary>
internal static class TestTokens
{
    private static readonly ConcurrentDictionary<TestKey, Lazy<RSAParameters>> Keys = [];

    private static readonly JsonWebTokenHandler Handler = new() { SetDefaultTimesOnTokenCreation = false };

    /// <summary>Creates a token.</summary>
    /// <param name="with">The key. Null leaves it unsigned.</param>
    /// <param name="issuer">The claim "iss".</param>
    /// <param name="audience">The claim "aud".</param>
    /// <param name="from">The minutes until it is valid.</param>
    /// <param name="to">The minutes until it ends.</param>
    /// <param name="header">A further header.</param>
    /// <param name="issued">The minutes until it says that it was issued. Default: <paramref name="from"/>.</param>
    /// <param name="claims">Further claims.</param>
    internal static string Create(
        SigningCredentials? with, string issuer, string audience, int from = 0, int? to = 5, (string Name, object Value)? header = null, int? issued = null, params (string Name, object Value)[] claims)
    {
        var now = DateTime.UtcNow;
        return Handler.CreateToken(new SecurityTokenDescriptor
        {
            Issuer = issuer,
            Audience = audience,
            IssuedAt = now.AddMinutes(issued ?? from),
            NotBefore = now.AddMinutes(from),
            Expires = to is { } end ? now.AddMinutes(end) : null,
            Claims = claims.ToDictionary(claim => claim.Name, claim => claim.Value),
            SigningCredentials = with,
            AdditionalHeaderClaims = header is var (name, value) ? new Dictionary<string, object> { [name] = value } : null,
        });
    }

    /// <summary>An RSA key with an id of choice. All tests share the keys, because finding one takes a third of a second.</summary>
    internal static RsaSecurityKey Key(TestKey key, string? id = null)
        => new(RSA.Create(Keys.GetOrAdd(key, _ => new(() => Generate(key))).Value)) { KeyId = id };

    /// <summary>Signs with a key that no node knows.</summary>
    internal static SigningCredentials Forged(string? id) => Rs256(Key(TestKey.Stranger, id));

    internal static SigningCredentials Rs256(SecurityKey key) => new(key, SecurityAlgorithms.RsaSha256);

    /// <summary>What a server that mixes up algorithms would take for a signature: the public key is the shared secret.</summary>
    internal static SigningCredentials Confused(RsaSecurityKey key) => new(new SymmetricSecurityKey(key.Rsa.ExportRSAPublicKey()) { KeyId = key.KeyId }, SecurityAlgorithms.HmacSha256);

    /// <summary>An encrypted token, whose parts are no Base64.</summary>
    internal static string Encrypted { get; } = $"{Base64UrlEncoder.Encode("""{"alg":"RSA-OAEP","enc":"A256GCM"}""")}.a.b.c.d";

    internal static string WithSignature(string token, string signature) => $"{token[..token.LastIndexOf('.')]}.{signature}";

    /// <summary>Changes the claims, and keeps the signature.</summary>
    internal static string Change(string token, string old, string replacement)
    {
        var parts = token.Split('.');
        var body = Base64UrlEncoder.Decode(parts[1]).Replace(old, replacement, StringComparison.Ordinal);
        return $"{parts[0]}.{Base64UrlEncoder.Encode(body)}.{parts[2]}";
    }

    private static RSAParameters Generate(TestKey key)
    {
        using var pair = RSA.Create(key == TestKey.TooShort ? 1024 : 2048);
        return pair.ExportParameters(includePrivateParameters: true);
    }
}

internal enum TestKey
{
    First,
    Second,
    Stranger,
    TooShort,
}
