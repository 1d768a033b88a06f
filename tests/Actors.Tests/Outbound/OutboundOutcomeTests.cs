using System.Net;
using Actors.Hosting;
using Actors.Outbound;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Outbound;

public sealed class OutboundOutcomeTests
{
    [Theory]
    [InlineData("POST")]
    [InlineData("DELETE")]
    [InlineData("GET")]
    public async Task A_request_without_a_body_was_sent_although_its_server_died(string method)
    {
        using var server = new RawServer();
        var serving = server.ServeOnceAsync("");
        var reply = await SendAsync($"http://{server.Authority}", method);
        await serving;
        Assert.Equal((0, false), (reply.Status, reply.IsUnsent));
    }

    [Theory]
    [SecondTier]
    [InlineData(0.2)]
    [InlineData(60)]
    public async Task A_connection_that_is_not_made_in_time_is_an_outage_and_sends_nothing(double seconds)
    {
        using var server = new RawServer();
        var reply = await SendAsync($"https://{server.Authority}", seconds: seconds);
        Assert.Equal((true, true), (reply.IsOutage, reply.IsUnsent));
    }

    [Theory]
    [InlineData("Content-Length: 99")]
    [InlineData("Content-Encoding: gzip")]
    [InlineData("Content-Encoding: br")]
    public async Task A_reply_whose_body_cannot_be_read_has_its_status(string header)
    {
        using var server = new RawServer();
        var serving = server.ServeOnceAsync($"HTTP/1.1 200 OK\r\n{header}\r\n\r\nnot what it says");
        var reply = await SendAsync($"http://{server.Authority}");
        await serving;
        Assert.Equal((200, false), (reply.Status, reply.IsOutage));
    }

    [Fact]
    public async Task A_reply_cannot_ask_to_be_called_again_at_once()
    {
        using var server = new RawServer();
        var serving = server.ServeOnceAsync("HTTP/1.1 429 Busy\r\nRetry-After: 0\r\n\r\n");
        Assert.Null((await SendAsync($"http://{server.Authority}")).RetryAfter);
        await serving;
    }

    [Fact]
    public async Task The_ready_probe_ignores_the_proxy_of_its_environment()
    {
        await using var node = await Receiver.StartAsync();
        await using var proxy = await Receiver.StartAsync();
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new("urls", $"{node.Address}")]).Build();
        var before = HttpClient.DefaultProxy;

        // Other tests run in this process, so only this node's port goes to the proxy.
        HttpClient.DefaultProxy = new WebProxy(proxy.Address, BypassOnLocal: false, [$"^(?!.*:{node.Address.Port}$)"]);
        try
        {
            await ReadyProbe.AskAsync(settings);
        }
        finally
        {
            ((WebProxy)HttpClient.DefaultProxy).Address = null;
            HttpClient.DefaultProxy = before;
        }

        Assert.Empty(proxy.Requests);
    }

    private static async Task<OutboundReply> SendAsync(string address, string method = "POST", double seconds = 60)
    {
        using var caller = new OutboundCaller(Options.Create(new OutboundOptions { Allow = ["127.0.0.1"] }), TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Parse(method), address);
        return await caller.SendAsync(request, TimeSpan.FromSeconds(seconds), TestContext.Current.CancellationToken);
    }
}
