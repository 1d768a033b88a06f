using System.Net;
using Actors.Testing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Hosting;

/// <summary>Beyond loopback nothing listens without authentication, however the server was told its addresses.</summary>
[SecondTier]
public sealed class LoopbackTests
{
    [Theory]
    [InlineData("Actors:Http:Urls", "http://0.0.0.0:0")]
    [InlineData("Actors:Http:Urls", "http://127.0.0.1:0;http://*:0")]
    [InlineData("Actors:Http:Urls", "http://loopback:0")]
    [InlineData("Kestrel:Endpoints:Extra:Url", "http://0.0.0.0:0")]
    [InlineData("Kestrel:Endpoints:Extra:Url", "http://[::]:0")]
    public async Task An_address_beyond_loopback_is_refused(string key, string value)
    {
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => ActorsTestHost.StartAsync(silo: silo => silo.Configuration[key] = value));
        Assert.Contains("Actors__Http__AllowUnauthenticated", Assert.Single(refused.Failures), StringComparison.Ordinal);
    }

    /// <summary>Everyone on the way could read the tokens.</summary>
    [Theory]
    [InlineData("Actors:Http:Urls", "http://0.0.0.0:0")]
    [InlineData("Kestrel:Endpoints:Extra:Url", "http://0.0.0.0:0")]
    [InlineData("urls", "http://127.0.0.1:0;http://*:0")]
    [InlineData("http_ports", "7499")]
    public async Task Tokens_are_not_taken_in_clear_text_beyond_loopback(string key, string value)
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, new string('7', 64), TestContext.Current.CancellationToken);
        var refused = await Assert.ThrowsAnyAsync<Exception>(() => ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http:Urls"] = null;
            silo.Configuration["Actors:Security:OwnerTokenFile"] = file;
            silo.Configuration[key] = value;
        }));
        Assert.Contains("Actors__Http__AllowPlain", refused.Message, StringComparison.Ordinal);
        File.Delete(file);
    }

    [Fact]
    public async Task An_address_beyond_loopback_that_the_program_sets_itself_is_refused()
    {
        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => ActorsTestHost.StartAsync(silo: silo => silo.Services.Configure<KestrelServerOptions>(kestrel => kestrel.Listen(IPAddress.Any, 0))));
        Assert.Contains("0.0.0.0", Assert.Single(refused.Failures), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Something_in_front_that_authenticates_allows_it()
    {
        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            silo.Configuration["Actors:Http:AllowUnauthenticated"] = "true";
            silo.Configuration["Kestrel:Endpoints:Extra:Url"] = "http://0.0.0.0:0";
        });
        Assert.StartsWith("http://0.0.0.0:", host.Http.BaseAddress!.ToString(), StringComparison.Ordinal);
    }
}
