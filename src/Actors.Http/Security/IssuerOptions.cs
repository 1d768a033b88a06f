namespace Actors.Security;

/// <summary>Somebody else who issues tokens for callers, as JSON Web Tokens (RFC 7519). The section is <c>Actors:Security:Issuers:0</c> and so on.</summary>
internal sealed class IssuerOptions
{
    /// <summary>The issuer, as in the claim <c>iss</c>, such as "https://login.example.com/realms/main". Required. Default: "".</summary>
    public string Issuer { get; set; } = "";

    /// <summary>The audience that the claim <c>aud</c> must contain. Default: "actors".</summary>
    public string Audience { get; set; } = "actors";

    /// <summary>A file with the issuer's public keys as a JSON Web Key Set. It is read again when it changes. Default: null, the issuer's own by OpenID Connect discovery.</summary>
    public string? KeysFile { get; set; }

    /// <summary>
    /// A file with the certificates, in PEM, of the authorities that discovery trusts, such as the "ca.crt" of a service account of Kubernetes. Default: null, those
    /// of the operating system.
    /// </summary>
    public string? AuthoritiesFile { get; set; }

    /// <summary>A file with a token that discovery needs, such as that of a service account of Kubernetes. Default: null, it needs none.</summary>
    public string? TokenFile { get; set; }

    /// <summary>
    /// The longest lifetime of a token, 1 minute to 366 days. A token can be dated back by 5 more minutes.
    /// Default: 24 hours and 10 minutes, which allows the tokens of Microsoft Entra's managed identities.
    /// </summary>
    public TimeSpan LifetimeMax { get; set; } = TimeSpan.FromHours(24, 10);

    /// <summary>Rights of callers whose tokens have none in the claims <c>scope</c>, <c>scp</c> or <c>roles</c>. Default: none.</summary>
    public IReadOnlyList<GrantOptions> Grants { get; set; } = [];
}

/// <summary>What a caller may do.</summary>
internal sealed class GrantOptions
{
    /// <summary>
    /// The caller: the claim <c>sub</c> of a token, such as "system:serviceaccount:orders:api", or the URI name of a certificate. Required. Default: "".
    /// </summary>
    public string To { get; set; } = "";

    /// <summary>The rights, such as "locks:write:orders.*". Default: none.</summary>
    public IReadOnlyList<string> Can { get; set; } = [];
}
