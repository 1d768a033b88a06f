using Actors.Clustering;
using Actors.Tests.Support;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Clustering;

/// <summary>Anyone who reaches the ports of a silo without TLS can do everything, so beyond loopback they need TLS or a private network.</summary>
public sealed class SiloEndpointTests
{
    [Theory]
    [InlineData("Address", "10.0.0.7")]
    [InlineData("ListenAddress", "0.0.0.0")]
    [InlineData("ListenAddress", "::")]
    public void Ports_beyond_loopback_need_a_closed_network(string key, string address)
    {
        var refused = Assert.Throws<OptionsValidationException>(() => Check((key, address)));
        var line = Assert.Single(refused.Failures);
        Assert.Contains($"Actors:Silo:{key} is '{address}'", line, StringComparison.Ordinal);
        Assert.Contains("Actors__Silo__AllowPlain", line, StringComparison.Ordinal);
        Check((key, address), ("AllowPlain", "true"));
    }

    [Fact]
    public void Ports_beyond_loopback_can_have_tls_instead_if_all_connections_use_it()
    {
        using var authority = new TestAuthority("test");
        using var folder = new TempFolder();
        var files = new TlsFiles(folder.Path, "silo").Write(authority.Issue("spiffe://actors/silo"), authority.Pem).Settings;
        Check(files, ("Address", "10.0.0.7"));
        files["Actors:Security:Tls:Mode"] = "Prefer";
        Assert.Throws<OptionsValidationException>(() => Check(files, ("Address", "10.0.0.7")));
    }

    [Fact]
    public void Ports_on_loopback_need_nothing()
    {
        Check();
        Check(("Address", "127.0.0.2"));

        // Behind something on this machine that forwards its address.
        Check(("Address", "10.0.0.7"), ("ListenAddress", "127.0.0.1"));
    }

    private static void Check(params (string Key, string Value)[] settings) => Check([], settings);

    private static void Check(Dictionary<string, string> others, params (string Key, string Value)[] settings)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Configuration.AddInMemoryCollection(settings.Select(one => new KeyValuePair<string, string?>($"Actors:Silo:{one.Key}", one.Value)));
        builder.Configuration.AddInMemoryCollection(others!);
        builder.UseOrleans(silo => silo.UseActorsMembership());
        using var host = builder.Build();
        _ = host.Services.GetRequiredService<IOptions<SiloEndpointOptions>>().Value;
    }
}
