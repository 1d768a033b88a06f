using System.Net;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Actors.Tests.Support;

/// <summary>A certificate authority that issues through an intermediate one, as most do.</summary>
public sealed class TestAuthority : IDisposable
{
    /// <summary>For servers and clients.</summary>
    public static readonly string[] Both = ["1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2"];

    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _issuing;

    public TestAuthority(string name)
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var issuingKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (from, to) = (DateTimeOffset.UtcNow.AddDays(-30), DateTimeOffset.UtcNow.AddDays(30));
        _root = Authority($"CN={name}", rootKey).CreateSelfSigned(from, to);
        using var issuing = Authority($"CN={name} issuing", issuingKey).Create(_root, from, to, RandomNumberGenerator.GetBytes(8));
        _issuing = issuing.CopyWithPrivateKey(issuingKey);
    }

    /// <summary>Its certificate, for an AuthoritiesFile.</summary>
    public string Pem => _root.ExportCertificatePem() + "\n";

    /// <summary>Issues a certificate and its key, as PEM. The first contains the certificate of the intermediate authority too.</summary>
    /// <param name="name">The URI name, such as "spiffe://actors/silo".</param>
    /// <param name="usages">The extended key usages. Default: for servers and clients.</param>
    /// <param name="validFrom">In days from now.</param>
    /// <param name="validTo">In days from now.</param>
    public (string Certificate, string Key) Issue(string name, string[]? usages = null, int validFrom = -1, int validTo = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        names.AddIpAddress(IPAddress.Loopback);
        names.AddUri(new Uri(name));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([.. (usages ?? Both).Select(usage => new Oid(usage))], critical: false));
        using var certificate = request.Create(_issuing, DateTimeOffset.UtcNow.AddDays(validFrom), DateTimeOffset.UtcNow.AddDays(validTo), RandomNumberGenerator.GetBytes(8));
        return ($"{certificate.ExportCertificatePem()}\n{_issuing.ExportCertificatePem()}\n", key.ExportPkcs8PrivateKeyPem() + "\n");
    }

    /// <summary>Issues a certificate with its key and chain, to connect with.</summary>
    public SslStreamCertificateContext Certificate(string name, string[]? usages = null, int validFrom = -1, int validTo = 1)
    {
        var (certificate, key) = Issue(name, usages, validFrom, validTo);
        return SslStreamCertificateContext.Create(Load(certificate, key), [_issuing, _root], offline: true);
    }

    /// <summary>Loads a certificate for TLS. Windows cannot use the key of one that was read from PEM.</summary>
    public static X509Certificate2 Load(string certificate, string key)
    {
        using var pair = X509Certificate2.CreateFromPem(certificate, key);
        return X509CertificateLoader.LoadPkcs12(pair.Export(X509ContentType.Pkcs12), null);
    }

    public void Dispose()
    {
        _root.Dispose();
        _issuing.Dispose();
    }

    private static CertificateRequest Authority(string name, ECDsa key)
    {
        var request = new CertificateRequest(name, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true));
        return request;
    }
}
