using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Actors.Clustering;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace Actors.Tests.ManagedServers;

/// <summary>What a silo says about a provider's Redis.</summary>
public sealed class ManagedRedisTests
{
    [Fact]
    public async Task An_untrusted_certificate_is_named()
    {
        using var authority = new TestAuthority("unknown");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        listener.Start();
        var serving = OfferAsync(listener, authority.Certificate("spiffe://unknown/redis"), over.Token);
        var options = new ClusteringOptions { Redis = $"rediss://default:secret@{listener.LocalEndpoint}", StartTimeout = TimeSpan.Zero };
        var startup = new RedisStartup(Options.Create(options), TimeProvider.System, NullLogger<RedisStartup>.Instance);

        var refused = await Assert.ThrowsAsync<ActorsSetupException>(() => startup.StartAsync(Cancel));

        await over.CancelAsync();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(refused.Message.Contains("SSL_CERT_FILE", StringComparison.Ordinal), refused.ToString());
        Assert.DoesNotContain("password", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_without_an_append_only_file_points_to_PostgreSQL()
    {
        var fault = Assert.Single(RedisState.Faults(new() { ["aof_enabled"] = "0" }));

        Assert.Contains("Actors__Clustering__Provider) to Postgres", fault, StringComparison.Ordinal);
    }

    private static async Task OfferAsync(TcpListener listener, SslStreamCertificateContext certificate, CancellationToken over)
    {
        while (true)
        {
            using var client = await listener.AcceptTcpClientAsync(over);
            await using var tls = new SslStream(client.GetStream());
            var offer = new SslServerAuthenticationOptions { ServerCertificateContext = certificate };
            var handshake = tls.AuthenticateAsServerAsync(offer, over);

            // The client ends it.
            await handshake.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
