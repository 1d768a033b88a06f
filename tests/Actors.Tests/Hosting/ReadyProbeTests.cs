using Actors.Hosting;
using Actors.Tests.Outbound;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Hosting;

public sealed class ReadyProbeTests
{
    // PORT is where the server listens, and OTHER is the port of another server.
    [Theory]
    [InlineData("http_ports=PORT")]
    [InlineData("http_ports=PORT;OTHER", "https_ports=OTHER", "urls=")]
    [InlineData("urls=http://+:PORT", "http_ports=OTHER")]
    [InlineData("Actors:Http:Urls=http://*:PORT", "urls=http://*:OTHER", "http_ports=OTHER")]
    [InlineData("Kestrel:Endpoints:Web:Url=http://0.0.0.0:PORT", "Actors:Http:Urls=http://*:OTHER")]
    public async Task It_asks_where_the_server_listens(params string[] settings)
    {
        await using var server = await Receiver.StartAsync();
        await using var other = await Receiver.StartAsync();
        var arguments = settings.Select(setting => setting
            .Replace("PORT", $"{server.Address.Port}", StringComparison.Ordinal)
            .Replace("OTHER", $"{other.Address.Port}", StringComparison.Ordinal));

        var code = await ReadyProbe.AskAsync(new ConfigurationBuilder().AddCommandLine([.. arguments]).Build());

        Assert.Equal(0, code);
        Assert.Equal("/readyz", Assert.Single(server.Requests).Path);
    }
}
