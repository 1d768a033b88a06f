using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Actors.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Actors.Security;

/// <summary>Who may use the API. The section is <c>Actors:Security</c>.</summary>
internal sealed class SecurityOptions
{
    internal const int OwnerTokenLengthMin = 32;

    /// <summary>
    /// The file with the owner's token, who may do everything and creates the tokens of others. At least 32 characters in one line. If it is set, every
    /// caller needs a token, also on this machine. Default: null. If there are no <see cref="Issuers"/> either, only this machine can use the API,
    /// and only in Development.
    /// </summary>
    public string? OwnerTokenFile { get; set; }

    /// <summary>Who else issues tokens for callers, such as Keycloak, Microsoft Entra or Kubernetes. Default: none.</summary>
    public IReadOnlyList<IssuerOptions> Issuers { get; set; } = [];

    /// <summary>Certificates with which callers connect. Default: none.</summary>
    public CallerCertificateOptions Certificates { get; set; } = new();

    /// <summary>What <c>AddActorsUsers</c> has set; null if the host's users are no callers.</summary>
    internal UserMapping? Users { get; set; }

    /// <summary>Whether callers must show who they are.</summary>
    internal bool IsOn => OwnerTokenFile is not null || Issuers.Count > 0 || Certificates.AuthoritiesFile is not null || Users is not null;

    internal string ReadOwnerToken() => File.ReadAllText(OwnerTokenFile!).Trim();
}

internal sealed class SecurityOptionsValidator : IValidateOptions<SecurityOptions>
{
    private const string Create = "Create one with 'actors init' or 'openssl rand -hex 32 > owner.token'.";

    public ValidateOptionsResult Validate(string? name, SecurityOptions options)
    {
        var check = new SettingsCheck("Actors:Security");
        if (options.OwnerTokenFile is { } file && Fault(options) is { } fault) check.Require(nameof(options.OwnerTokenFile), file, false, fault);
        for (var i = 0; i < options.Issuers.Count; i++) Check(check, $"Issuers:{i}", options.Issuers[i]);
        foreach (var twice in options.Issuers.CountBy(issuer => issuer.Issuer).Where(issuer => issuer is { Key.Length: > 0, Value: > 1 }))
        {
            check.Require(nameof(options.Issuers), twice.Key, false, "This issuer is listed more than once. List it once.");
        }

        if (options.Certificates.AuthoritiesFile is { } authorities)
        {
            check.Require("Certificates:AuthoritiesFile", authorities, HasCertificates(authorities), "The file must contain one or more certificates in PEM format.");
        }

        CheckGrants(check, "Certificates", options.Certificates.Grants);
        return check.Result();
    }

    private static bool HasCertificates(string file)
    {
        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPemFile(file);
            return found.Count > 0;
        }
        catch (Exception exception)
            when (exception is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    private static void CheckGrants(SettingsCheck check, string key, IReadOnlyList<GrantOptions> grants)
    {
        for (var i = 0; i < grants.Count; i++)
        {
            foreach (var right in grants[i].Can)
            {
                if (Right.TryParse(right, out var fault) is null) check.Require($"{key}:Grants:{i}:Can", right, false, fault!);
            }
        }
    }

    private static void Check(SettingsCheck check, string key, IssuerOptions issuer)
    {
        var needsDiscovery = issuer.KeysFile is null;
        check.Require(
            $"{key}:{nameof(issuer.Issuer)}",
            issuer.Issuer,
            issuer.Issuer.Length > 0 && (!needsDiscovery || issuer.Issuer.StartsWith("https://", StringComparison.Ordinal)),
            "Use the 'iss' of its tokens. Without a KeysFile, it must be an https:// address with a /.well-known/openid-configuration.");
        check.Require($"{key}:{nameof(issuer.Audience)}", issuer.Audience, issuer.Audience.Length > 0, "Use the 'aud' of tokens that are meant for Actors.");
        check.Require($"{key}:{nameof(issuer.KeysFile)}", issuer.KeysFile, needsDiscovery || new KeysFile(issuer.KeysFile!, NullLogger.Instance).Read().Count > 0, "Use a file with a JSON Web Key Set that has one or more keys.");
        RequireFile(nameof(issuer.AuthoritiesFile), issuer.AuthoritiesFile, "certificates in PEM");
        RequireFile(nameof(issuer.TokenFile), issuer.TokenFile, "a token");
        check.Range($"{key}:{nameof(issuer.LifetimeMax)}", issuer.LifetimeMax, TimeSpan.FromMinutes(1), TimeSpan.FromDays(366));
        CheckGrants(check, key, issuer.Grants);

        void RequireFile(string name, string? file, string content)
        {
            if (file is not null) check.Require($"{key}:{name}", file, File.Exists(file), $"The file does not exist. Use one with {content}.");
        }
    }

    private static string? Fault(SecurityOptions options)
    {
        try
        {
            var token = options.ReadOwnerToken();
            return token.Length < SecurityOptions.OwnerTokenLengthMin || token.Any(c => c is <= ' ' or > '~')
                ? $"The file must contain one line of at least {SecurityOptions.OwnerTokenLengthMin} letters and digits. {Create}"
                : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The exception's message has the path, which can be the token itself.
            return Path.Exists(options.OwnerTokenFile)
                ? $"The file cannot be read. Use a file that this process may read. {Create}"
                : $"The file cannot be read: it does not exist. Use the path of a file, not the token. {Create}";
        }
    }
}
