namespace Actors.Security;

/// <summary>Certificates with which callers connect to the API instead of sending a token. Section <c>Actors:Security:Certificates</c>.</summary>
internal sealed class CallerCertificateOptions
{
    /// <summary>
    /// A file with the certificates, in PEM, of the authorities that issue certificates to callers. A caller's name is the URI name in their certificate, such as
    /// "spiffe://example.com/orders". The file is read again for each new connection. Default: null, all callers need a token.
    /// </summary>
    public string? AuthoritiesFile { get; set; }

    /// <summary>What the callers may do. Default: nothing.</summary>
    public IReadOnlyList<GrantOptions> Grants { get; set; } = [];
}
