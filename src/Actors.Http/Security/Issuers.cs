using System.Collections.Frozen;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Protocols;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>Checks the tokens of other issuers.</summary>
internal sealed class Issuers(IOptions<SecurityOptions> options, ILogger logger)
{
    private const int SubjectLengthMax = 255;

    private readonly FrozenDictionary<string, (IssuerOptions Options, TokenValidationParameters Rules)> _all
        = options.Value.Issuers.ToFrozenDictionary(issuer => issuer.Issuer, issuer => (issuer, Rules(issuer, logger)), StringComparer.Ordinal);

    /// <summary>Returns whose token it is, or null if it is invalid.</summary>
    /// <exception cref="ActorsException">The issuer's keys were never read, so it cannot be checked at the moment.</exception>
    internal async Task<Caller?> FindAsync(string text)
    {
        if (_all.Count == 0 || TokenRules.Read(text) is not { Subject.Length: > 0 and <= SubjectLengthMax } token || !_all.TryGetValue(token.Issuer, out var issuer)) return null;
        if (token.Subject.Any(char.IsControl)) return null;
        try
        {
            if (issuer.Rules.ConfigurationManager is { } discovery) await discovery.GetBaseConfigurationAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (InvalidOperationException exception)
        {
            throw new ActorsException(new Refusal(ActorsErrorCode.Unavailable, $"The keys of the issuer '{token.Issuer}' cannot be read. The log says why."), exception);
        }

        return await TokenRules.AllowAsync(token, issuer.Rules, issuer.Options.LifetimeMax).ConfigureAwait(false)
            ? new Caller(NameOf(token), [.. RightsOf(token, issuer.Options)], token.ValidTo)
            : null;
    }

    /// <summary>
    /// Two issuers can have the same subject, and their callers must not get the leases of each other. The names of our own tokens have no '/'.
    /// </summary>
    private static string NameOf(JsonWebToken token) => $"{token.Issuer}/{token.Subject.Replace("%", "%25", StringComparison.Ordinal).Replace("/", "%2F", StringComparison.Ordinal)}";

    private static TokenValidationParameters Rules(IssuerOptions issuer, ILogger logger)
    {
        var rules = TokenRules.For(issuer.Issuer, issuer.Audience);
        if (issuer.KeysFile is { } file)
        {
            var keys = new KeysFile(file, logger);
            rules.IssuerSigningKeyResolver = (_, _, id, _) => keys.Read().Where(key => key.KeyId == id);
        }
        else
        {
            rules.ConfigurationManager = new ConfigurationManager<OpenIdConnectConfiguration>(
                $"{issuer.Issuer.TrimEnd('/')}/.well-known/openid-configuration", new OpenIdConnectConfigurationRetriever(), new IssuerDocuments(issuer, logger))
            {
                // A new key is accepted after this time, also if somebody floods us with unknown ones.
                RefreshInterval = TimeSpan.FromSeconds(30),
            };
        }

        return rules;
    }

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
