using Actors.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Security;

/// <summary>How silos and front ends encrypt their connections and recognize each other. Section <c>Actors:Security:Tls</c>.</summary>
internal sealed class ClusterTlsOptions
{
    /// <summary>
    /// The PEM file with the certificate of this process, followed by the certificates between it and its authority. It has the name
    /// <c>spiffe://{ClusterId}/silo</c>, or <c>spiffe://{ClusterId}/web</c> if the process has no silo. Default: null, which means no TLS.
    /// </summary>
    public string? CertificateFile { get; set; }

    /// <summary>The PEM file with the private key of the certificate, without a password. All files are read again when they change. Default: null.</summary>
    public string? KeyFile { get; set; }

    /// <summary>The PEM file with the certificates of all authorities whose certificates are accepted. Default: null.</summary>
    public string? AuthoritiesFile { get; set; }

    /// <summary>Whether connections without TLS are possible too, to encrypt a cluster while it runs. Default: <see cref="TlsMode.Require"/>.</summary>
    public TlsMode Mode { get; set; } = TlsMode.Require;

    internal bool IsOn => (CertificateFile ?? KeyFile ?? AuthoritiesFile) is not null;
}

/// <summary>Which connections between the processes of a cluster are encrypted.</summary>
internal enum TlsMode
{
    /// <summary>Not set.</summary>
    Unknown = 0,

    /// <summary>Accepts connections with and without TLS, and connects without.</summary>
    Accept = 1,

    /// <summary>Accepts connections with and without TLS, and connects with it.</summary>
    Prefer = 2,

    /// <summary>All connections use TLS.</summary>
    Require = 3,
}

internal sealed class ClusterTlsOptionsValidator(MemberNames names) : IValidateOptions<ClusterTlsOptions>
{
    public ValidateOptionsResult Validate(string? name, ClusterTlsOptions options)
    {
        var check = new SettingsCheck(ClusterCertificates.Section);
        check.Require(nameof(options.Mode), options.Mode, options.Mode is TlsMode.Accept or TlsMode.Prefer or TlsMode.Require, "Use Accept, Prefer or Require.");
        if (options.IsOn) ClusterCertificates.TryRead(options, names, null, check);
        return check.Result();
    }
}
