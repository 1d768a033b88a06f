using System.Net.Http.Headers;
using System.Security.Cryptography.X509Certificates;
using Microsoft.IdentityModel.Protocols;

namespace Actors.Security;

/// <summary>
/// Reads an issuer's discovery document and keys, over HTTPS only. That is seldom, so each read has a connection of its own, and takes the authorities and
/// the token as they are in their files then.
/// </summary>
internal sealed class IssuerDocuments(IssuerOptions issuer) : IDocumentRetriever
{
    private const int DocumentBytesMax = 4 * 1024 * 1024;

    public async Task<string> GetDocumentAsync(string address, CancellationToken cancel)
    {
        if (!address.StartsWith("https://", StringComparison.OrdinalIgnoreCase))
        {
            throw new InvalidDataException($"'{address}' is not an https:// address.");
        }

        using var connections = new SocketsHttpHandler { AllowAutoRedirect = false };
        if (issuer.AuthoritiesFile is { } authorities) connections.SslOptions.CertificateChainPolicy = Trust(authorities);
        using var http = new HttpClient(connections) { MaxResponseContentBufferSize = DocumentBytesMax };

        // Firewalls in front of issuers refuse requests without one.
        http.DefaultRequestHeaders.UserAgent.ParseAdd("Actors");
        if (issuer.TokenFile is { } file)
        {
            var token = await File.ReadAllTextAsync(file, cancel).ConfigureAwait(false);
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        }

        // The library's HttpDocumentRetriever cannot be cancelled while it waits for a response.
        return await http.GetStringAsync(address, cancel).ConfigureAwait(false);
    }

    private static X509ChainPolicy Trust(string authorities)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(authorities);
        return policy;
    }
}
