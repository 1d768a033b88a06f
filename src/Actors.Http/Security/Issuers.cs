using System.Collections.Frozen;
using Actors.Input;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>Checks the tokens of other issuers.</summary>
internal sealed class Issuers(IOptions<SecurityOptions> options, TimeProvider time, ILogger logger)
{
    private const int SubjectLengthMax = 255;

    /// <summary>Issuers such as Microsoft Entra date their tokens back, for servers whose clocks are late.</summary>
    private static readonly TimeSpan BackdatingMax = TimeSpan.FromMinutes(5);

    private readonly FrozenDictionary<string, (IssuerOptions Options, IIssuerKeys Keys)> _all = options.Value.Issuers
        .ToFrozenDictionary(issuer => issuer.Issuer, issuer => (issuer, KeysOf(issuer, time, logger)), StringComparer.Ordinal);

    /// <summary>Returns whose token it is, or why it is invalid.</summary>
    /// <exception cref="ActorsException">The issuer's keys were never read, so it cannot be checked at the moment.</exception>
    internal async Task<TokenCheck> CheckAsync(string text, CancellationToken cancellationToken)
    {
        if (TokenRules.Read(text) is not { } token)
        {
            return new TokenCheck.Refused("It is neither a token of this cluster nor a signed JSON Web Token without 'crit'.");
        }

        if (!_all.TryGetValue(token.Issuer, out var issuer))
        {
            return new TokenCheck.Refused($"Its issuer '{token.Issuer}' is not in Actors:Security:Issuers.");
        }

        var fault = FindSubjectFault(token.Subject)
            ?? await VerifyAsync(token, issuer.Options.Audience, issuer.Keys, cancellationToken).ConfigureAwait(false)
            ?? FindLifetimeFault(token, issuer.Options.LifetimeMax);
        if (fault is not null) return new TokenCheck.Refused(fault);
        return new TokenCheck.Accepted(new Caller(NameOf(token), [.. RightsOf(token, issuer.Options)], token.ValidTo));
    }

    private static string? FindSubjectFault(string? subject)
    {
        var isValid = subject is { Length: > 0 and <= SubjectLengthMax } && !subject.Any(char.IsControl);
        return isValid ? null : $"Its 'sub' is missing, has more than {SubjectLengthMax} characters, or has control characters.";
    }

    private static async Task<string?> VerifyAsync(
        JsonWebToken token, string audience, IIssuerKeys source, CancellationToken cancellationToken)
    {
        var known = await source.GetAsync(cancellationToken).ConfigureAwait(false) ?? throw new ActorsException(
            new Refusal(ActorsErrorCode.Unavailable, $"The keys of the issuer '{token.Issuer}' cannot be read. The log says why."));
        var fault = await TokenRules.FindFaultAsync(token, audience, Candidates(token, known)).ConfigureAwait(false);
        if (fault != TokenRules.WrongSignature) return fault;

        // The issuer may have a new key, also without an id or with the id of the old one.
        var current = await source.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var candidates = Candidates(token, current);
        if (candidates.Count == 0) return $"Its issuer has no key with the id '{token.Kid}'.";
        return ReferenceEquals(current, known) ? fault : await TokenRules.FindFaultAsync(token, audience, candidates).ConfigureAwait(false);
    }

    /// <summary>The id of a key is optional, in a token (RFC 7515) and in a key set (RFC 7517).</summary>
    private static List<SecurityKey> Candidates(JsonWebToken token, IReadOnlyList<SecurityKey> keys)
    {
        if (string.IsNullOrEmpty(token.Kid)) return [.. keys];
        return [.. keys.Where(key => string.IsNullOrEmpty(key.KeyId) || key.KeyId == token.Kid || HasThumbprint(key))];

        bool HasThumbprint(SecurityKey key) => key is X509SecurityKey certificate && certificate.X5t == token.X5t;
    }

    private static string? FindLifetimeFault(JsonWebToken token, TimeSpan max)
    {
        var remaining = token.ValidTo - DateTime.UtcNow;
        var whole = token.ValidTo - TokenRules.BeginOf(token) ?? remaining;
        if (remaining <= max + TokenRules.ClockSkew && whole <= max + BackdatingMax) return null;
        var lifetime = TimeSpan.FromSeconds((long)Math.Max(whole.TotalSeconds, remaining.TotalSeconds));
        return $"It lasts {DurationText.Format(lifetime)}, but the issuer's LifetimeMax is {DurationText.Format(max)}.";
    }

    /// <summary>
    /// Two issuers can have the same subject, and their callers must not get the leases of each other. The names of our own tokens have no '/'.
    /// </summary>
    private static string NameOf(JsonWebToken token) => $"{token.Issuer}/{token.Subject.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal)}";

    private static IIssuerKeys KeysOf(IssuerOptions issuer, TimeProvider time, ILogger logger)
        => issuer.KeysFile is { } file ? new KeysFile(file, logger) : new DiscoveredKeys(issuer, time, logger);

    /// <summary>
    /// The rights in the token, which can also have scopes of other services, and those in the settings. Microsoft Entra has them in "scp" if a user signed in,
    /// and in "roles" if not.
    /// </summary>
    private static IEnumerable<Right> RightsOf(JsonWebToken token, IssuerOptions issuer)
    {
        foreach (var scope in token.Claims.Where(claim => claim.Type is "scope" or "scp" or "roles").SelectMany(claim => claim.Value.Split(' ')))
        {
            if (Right.TryParse(scope, out _) is { } right) yield return right;
        }

        foreach (var right in issuer.Grants.Where(grant => grant.To == token.Subject).SelectMany(grant => grant.Can)) yield return Right.Parse(right);
    }
}
