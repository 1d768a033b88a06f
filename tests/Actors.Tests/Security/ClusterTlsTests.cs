using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Actors.Security;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Security;

/// <summary>Who can connect to the ports of a silo with TLS (RFC 8446, RFC 5280).</summary>
[SecondTier]
public sealed class ClusterTlsTests : IDisposable
{
    private const string Section = "Actors:Security:Tls:";
    private const string Silo = "spiffe://dev/silo";
    private const string Front = "spiffe://dev/web";
    private static readonly string[] ServerOnly = ["1.3.6.1.5.5.7.3.1"];

    private readonly TestAuthority _authority = new("first");
    private readonly TestAuthority _other = new("other");
    private readonly TempFolder _folder = new();

    public void Dispose()
    {
        _folder.Dispose();
        _authority.Dispose();
        _other.Dispose();
    }

    [Fact]
    public async Task Silos_and_front_ends_get_in_and_nobody_else()
    {
        var ports = Enumerable.Range(0, 4).Select(_ => LoopbackPorts.Next()).ToArray();
        await using var first = await StartAsync(ports[0], ports[1]);
        await using var second = await StartAsync(
            ports[2], ports[3], configure: silo => silo.UseLocalhostClustering(ports[2], ports[3], new IPEndPoint(IPAddress.Loopback, ports[0])));
        var hosts = await second.Grains.GetGrain<IManagementGrain>(0).GetHosts(true, Cancel);
        Assert.Equal(2, hosts.Count);
        using var front = Client(ports[1], Write("front", _authority.Issue(Front), _authority.Pem));
        await front.StartAsync(Cancel);
        await front.Services.GetRequiredService<IClusterClient>().GetGrain<IManagementGrain>(0).GetHosts(true, Cancel);

        // The first is the silo port, the second the gateway.
        Assert.True(await IsLetInAsync(ports[0], _authority.Certificate(Silo)));
        Assert.True(await IsLetInAsync(ports[1], _authority.Certificate(Silo)));
        Assert.True(await IsRefusedAsync(ports[0], _authority.Certificate(Front)));
        Assert.True(await IsLetInAsync(ports[1], _authority.Certificate(Front)));
        await AssertRefusedAsync(null);
        await AssertRefusedAsync(_other.Certificate(Silo));
        await AssertRefusedAsync(_authority.Certificate(Silo, validFrom: -3, validTo: -1));
        await AssertRefusedAsync(_authority.Certificate(Silo, validFrom: 1, validTo: 3));
        await AssertRefusedAsync(_authority.Certificate(Silo, ServerOnly));
        await AssertRefusedAsync(_authority.Certificate("spiffe://prod/silo"));
        await AssertRefusedAsync(_authority.Certificate("spiffe://dev/orders"));
        await AssertRefusedAsync(null, isPlain: true);

        async Task AssertRefusedAsync(SslStreamCertificateContext? certificate, bool isPlain = false)
        {
            Assert.True(await IsRefusedAsync(ports[0], certificate, isPlain));
            Assert.True(await IsRefusedAsync(ports[1], certificate, isPlain));
        }
    }

    [Fact]
    public async Task A_client_refuses_a_silo_of_an_authority_that_it_does_not_trust()
    {
        var (port, gateway) = (LoopbackPorts.Next(), LoopbackPorts.Next());
        await using var silo = await StartAsync(port, gateway, _authority.Pem + _other.Pem);
        using var trusting = Client(gateway, Write("trusting", _other.Issue(Front), _authority.Pem + _other.Pem));
        await trusting.StartAsync(Cancel);
        using var log = new FakeLoggerProvider();
        using var strict = Client(gateway, Write("strict", _other.Issue(Front), _other.Pem), log);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var starting = strict.StartAsync(ended.Token);
        await Eventually.HoldsAsync(
            () => log.Collector.GetSnapshot().Any(record => record.Message.Contains("was refused", StringComparison.Ordinal)));
        Assert.False(starting.IsCompleted);
        await ended.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => starting);
    }

    [Fact]
    public async Task Files_are_read_again_and_connections_of_a_dropped_authority_are_cut()
    {
        var (port, gateway) = (LoopbackPorts.Next(), LoopbackPorts.Next());
        await using var host = await StartAsync(port, gateway);
        var files = new TlsFiles(_folder.Path, $"silo-{port}");
        var first = ConnectAsync(gateway, _authority.Certificate(Front));

        // A second authority, but the new certificate is without its key for now.
        var (certificate, key) = _authority.Issue(Silo);
        files.Write((certificate, ""), _authority.Pem + _other.Pem);
        await host.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.True(await IsLetInAsync(gateway, _authority.Certificate(Front)));
        Assert.True(await IsRefusedAsync(gateway, _other.Certificate(Front)));
        files.Write((certificate, key), _authority.Pem + _other.Pem);

        // Not "is let in": on a busy machine, a late refusal looks the same.
        await Eventually.StepAsync(
            async () => certificate.Contains(await ReadCertificateAsync(gateway), StringComparison.Ordinal),
            () => host.AdvanceAsync(TimeSpan.FromSeconds(2)));
        var second = ConnectAsync(gateway, _other.Certificate(Front));
        Assert.False(first.IsCompleted);

        // The first authority is dropped.
        files.Write(_other.Issue(Silo), _other.Pem);
        await host.AdvanceAsync(TimeSpan.FromSeconds(2));
        Assert.False(await first);
        Assert.False(second.IsCompleted);
        Assert.True(await IsRefusedAsync(gateway, _authority.Certificate(Front)));
    }

    [Fact]
    public async Task While_a_cluster_is_being_encrypted_its_silos_accept_both()
    {
        foreach (var (mode, others) in new (TlsMode, TlsMode?)[] { (TlsMode.Accept, null), (TlsMode.Prefer, TlsMode.Require) })
        {
            var ports = Enumerable.Range(0, 4).Select(_ => LoopbackPorts.Next()).ToArray();
            await using var first = await StartAsync(ports[0], ports[1], configure: silo => Set(silo, others));
            await using var second = await StartAsync(ports[2], ports[3], configure: silo =>
            {
                Set(silo, mode);
                silo.UseLocalhostClustering(ports[2], ports[3], new IPEndPoint(IPAddress.Loopback, ports[0]));
            });
            Assert.Equal(2, (await second.Grains.GetGrain<IManagementGrain>(0).GetHosts(true, Cancel)).Count);
            Assert.True(await IsLetInAsync(ports[2], _authority.Certificate(Silo)));
            Assert.True(await IsLetInAsync(ports[2], null, isPlain: true));
        }

        static void Set(ISiloBuilder silo, TlsMode? mode)
        {
            silo.Configuration[Section + "Mode"] = mode?.ToString();
            if (mode is null) foreach (var file in new[] { "CertificateFile", "KeyFile", "AuthoritiesFile" }) silo.Configuration[Section + file] = null;
        }
    }

    [Fact]
    public async Task Https_has_the_same_certificate_and_asks_callers_for_none()
    {
        await using var host = await StartAsync(LoopbackPorts.Next(), LoopbackPorts.Next(), null, silo => silo.Configuration["Actors:Http:Urls"] = "https://127.0.0.1:0");
        using var handler = new SocketsHttpHandler();
        handler.SslOptions.CertificateChainPolicy = Trusted();
        using var http = new HttpClient(handler) { BaseAddress = host.Http.BaseAddress };
        Assert.Equal(HttpStatusCode.OK, (await http.GetAsync(new Uri("/v1/locks", UriKind.Relative), Cancel)).StatusCode);
    }

    [Fact]
    public void Files_that_cannot_be_used_stop_the_start_with_a_line_that_names_the_setting()
    {
        var (certificate, key) = _authority.Issue(Silo);
        var trusted = _authority.Pem;
        Read(Write("good", (certificate, key), trusted));
        Refuse("CertificateFile", "NotTimeValid", _authority.Issue(Silo, validFrom: -3, validTo: -1), trusted);
        Refuse("CertificateFile", "NotTimeValid", _authority.Issue(Silo, validFrom: 1, validTo: 3), trusted);
        Refuse("CertificateFile", "PartialChain", (certificate, key), _other.Pem);
        Refuse("CertificateFile", "'spiffe://dev/web' instead of 'spiffe://dev/silo'", _authority.Issue(Front), trusted);
        Refuse("CertificateFile", "NotValidForUsage", _authority.Issue(Silo, ServerOnly), trusted);
        Refuse("CertificateFile", "must contain a certificate", ("", key), trusted);
        Refuse("KeyFile", "the private key of the certificate", (certificate, _authority.Issue(Silo).Key), trusted);
        Refuse("KeyFile", "the private key of the certificate", (certificate, key[..60]), trusted);
        Refuse("AuthoritiesFile", "one or more certificates", (certificate, key), trusted[..90]);

        var files = Write("gone", (certificate, key), trusted);
        File.Delete(files.Settings[Section + "KeyFile"]);
        Assert.Contains("cannot be read", Assert.Single(Assert.Throws<OptionsValidationException>(() => Read(files)).Failures), StringComparison.Ordinal);
        files.Settings.Remove(Section + "KeyFile");
        Assert.Contains("TLS needs three files", Assert.Single(Assert.Throws<OptionsValidationException>(() => Read(files)).Failures), StringComparison.Ordinal);

        void Refuse(string setting, string reason, (string, string) pair, string authorities)
        {
            var line = Assert.Single(Assert.Throws<OptionsValidationException>(() => Read(Write("bad", pair, authorities))).Failures);
            Assert.StartsWith(Section + setting, line, StringComparison.Ordinal);
            Assert.Contains(reason, line, StringComparison.Ordinal);
        }
    }

    private X509ChainPolicy Trusted()
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPem(_authority.Pem + _other.Pem);
        return policy;
    }

    private static void Read(TlsFiles files)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(files.Settings!);
        builder.UseOrleans(silo => silo.UseClusterTls("dev"));
        using var host = builder.Build();
        _ = host.Services.GetRequiredService<IOptions<ClusterTlsOptions>>().Value;
    }

    private Task<ActorsTestHost> StartAsync(int port, int gateway, string? authorities = null, Action<ISiloBuilder>? configure = null) => ActorsTestHost.StartAsync(silo: silo =>
    {
        foreach (var (key, value) in Write($"silo-{port}", _authority.Issue(Silo), authorities ?? _authority.Pem).Settings) silo.Configuration[key] = value;
        silo.UseLocalhostClustering(port, gateway);
        silo.UseClusterTls("dev");
        configure?.Invoke(silo);
    });

    private static IHost Client(int gateway, TlsFiles files, ILoggerProvider? log = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(files.Settings!);
        builder.Services.AddSingleton(TimeProvider.System);
        if (log is not null) builder.Logging.AddProvider(log);
        builder.UseOrleansClient(client => client.UseLocalhostClustering(gateway).UseClusterTls("dev"));
        return builder.Build();
    }

    private TlsFiles Write(string name, (string Certificate, string Key) pair, string authorities) => new TlsFiles(_folder.Path, name).Write(pair, authorities);

    /// <summary>Waits for the disconnect: on a busy machine, a short silence says nothing.</summary>
    private async Task<bool> IsRefusedAsync(int port, SslStreamCertificateContext? certificate, bool isPlain = false)
        => !await ConnectAsync(port, certificate, isPlain).WaitAsync(Eventually.DefaultTimeout, Cancel);

    private async Task<bool> IsLetInAsync(int port, SslStreamCertificateContext? certificate, bool isPlain = false)
    {
        var connection = ConnectAsync(port, certificate, isPlain);
        return await Task.WhenAny(connection, Task.Delay(400, Cancel)) != connection || await connection;
    }

    /// <summary>Returns the certificate that the silo presents, as PEM.</summary>
    private async Task<string> ReadCertificateAsync(int port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, Cancel);
        await using var tls = new SslStream(client.GetStream());
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = "localhost",
            ClientCertificateContext = _authority.Certificate(Front),
            CertificateChainPolicy = Trusted(),
        };
        await tls.AuthenticateAsClientAsync(options, Cancel);
        return new string(PemEncoding.Write("CERTIFICATE", tls.RemoteCertificate!.GetRawCertData()));
    }

    /// <summary>Connects, and returns true when the silo sends something, or false when it disconnects. A gateway does neither: it waits for its client.</summary>
    private async Task<bool> ConnectAsync(int port, SslStreamCertificateContext? certificate, bool isPlain = false)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port, Cancel);
        Stream stream = client.GetStream();
        try
        {
            if (isPlain)
            {
                // The length of Orleans' first message.
                await stream.WriteAsync(new byte[] { 40, 0, 0, 0 }, Cancel);
            }
            else
            {
                var tls = new SslStream(stream);
                await tls.AuthenticateAsClientAsync(
                    new SslClientAuthenticationOptions { TargetHost = "localhost", ClientCertificateContext = certificate, CertificateChainPolicy = Trusted() }, Cancel);
                stream = tls;
            }

            return await stream.ReadAsync(new byte[1], Cancel) > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
