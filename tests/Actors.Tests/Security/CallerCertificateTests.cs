using System.Net;
using System.Security.Cryptography.X509Certificates;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Security;

/// <summary>Callers who connect with a certificate instead of sending a token.</summary>
public sealed class CallerCertificateTests : IDisposable
{
    private const string Orders = "spiffe://example.com/orders";

    private readonly TestAuthority _servers = new("servers");
    private readonly TestAuthority _callers = new("callers");
    private readonly TestAuthority _others = new("others");
    private readonly TempFolder _folder = new();

    public void Dispose()
    {
        _folder.Dispose();
        foreach (var authority in new[] { _servers, _callers, _others }) authority.Dispose();
    }

    [Fact]
    [SecondTier]
    public async Task A_certificate_says_who_calls_and_the_settings_what_they_may()
    {
        await using var host = await StartAsync();
        Assert.Equal(HttpStatusCode.OK, await GetAsync(host, _callers.Issue(Orders), "/v1/locks/orders.1"));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(host, _callers.Issue(Orders), "/v1/locks/payments.1"));
        Assert.Equal(HttpStatusCode.Forbidden, await GetAsync(host, _callers.Issue("spiffe://example.com/other"), "/v1/locks/orders.1"));
        Assert.Equal(HttpStatusCode.Unauthorized, await GetAsync(host, null, "/v1/locks/orders.1"));

        // RFC 5280: other authority, expired, and for servers only.
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(host, _others.Issue(Orders), "/v1/locks/orders.1"));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(host, _callers.Issue(Orders, validFrom: -3, validTo: -1), "/v1/locks/orders.1"));
        await Assert.ThrowsAsync<HttpRequestException>(() => GetAsync(host, _callers.Issue(Orders, ["1.3.6.1.5.5.7.3.1"]), "/v1/locks/orders.1"));

        using var http = Client(host, _callers.Issue(Orders));
        Assert.Contains($"\"name\":\"{Orders}\"", await http.GetStringAsync(new Uri("/v1/caller", UriKind.Relative), Cancel), StringComparison.Ordinal);
        using var request = new HttpRequestMessage(HttpMethod.Get, "/v1/locks/orders.1") { Headers = { { "Authorization", "Bearer nobody" } } };
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.SendAsync(request, Cancel)).StatusCode);

        // The connection lives longer than the certificate.
        await host.AdvanceAsync(TimeSpan.FromDays(2));
        Assert.Equal(HttpStatusCode.Unauthorized, (await http.GetAsync(new Uri("/v1/locks/orders.1", UriKind.Relative), Cancel)).StatusCode);
    }

    [Fact]
    public async Task Settings_that_cannot_be_used_stop_the_start()
    {
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => StartAsync("no certificate", "locks:write"));
        Assert.Equal(2, refused.Failures.Count());
        Assert.All(refused.Failures, line => Assert.StartsWith("Actors:Security:Certificates:", line, StringComparison.Ordinal));
    }

    private async Task<ActorsTestHost> StartAsync(string? authorities = null, string right = "locks:write:orders.*")
    {
        var (certificate, key) = _servers.Issue("spiffe://example.com/actors");
        var files = new[] { certificate, key, authorities ?? _callers.Pem }.Select((text, i) => (Path: _folder.Combine($"{i}.pem"), Text: text)).ToList();
        foreach (var file in files) await File.WriteAllTextAsync(file.Path, file.Text, Cancel);
        return await ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http:Urls"] = "https://127.0.0.1:0";
            silo.Configuration["Kestrel:Certificates:Default:Path"] = files[0].Path;
            silo.Configuration["Kestrel:Certificates:Default:KeyPath"] = files[1].Path;
            silo.Configuration["Actors:Security:Certificates:AuthoritiesFile"] = files[2].Path;
            silo.Configuration["Actors:Security:Certificates:Grants:0:To"] = Orders;
            silo.Configuration["Actors:Security:Certificates:Grants:0:Can:0"] = right;
        });
    }

    private async Task<HttpStatusCode> GetAsync(ActorsTestHost host, (string Certificate, string Key)? caller, string path)
    {
        using var http = Client(host, caller);
        return (await http.GetAsync(new Uri(path, UriKind.Relative), Cancel)).StatusCode;
    }

    private HttpClient Client(ActorsTestHost host, (string Certificate, string Key)? caller)
    {
        var trusted = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trusted.CustomTrustStore.ImportFromPem(_servers.Pem);
        var handler = new SocketsHttpHandler { SslOptions = { CertificateChainPolicy = trusted } };
        if (caller is { } pem)
        {
            var issuers = new X509Certificate2Collection();
            issuers.ImportFromPem(pem.Certificate);
            handler.SslOptions.ClientCertificateContext = System.Net.Security.SslStreamCertificateContext.Create(
                TestAuthority.Load(pem.Certificate, pem.Key), issuers, offline: true);
        }

        return new HttpClient(handler) { BaseAddress = host.Http.BaseAddress };
    }
}
