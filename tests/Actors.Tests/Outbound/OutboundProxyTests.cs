using Actors.Outbound;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Outbound;

public sealed class OutboundProxyTests
{
    [Fact]
    public async Task A_call_goes_through_a_tunnel_and_only_the_proxy_gets_its_password()
    {
        using var proxy = new RawServer();
        using var service = new RawServer();
        var serving = proxy.ServeOnceAsync("HTTP/1.1 200 Connection established\r\n\r\n", "HTTP/1.1 201 Created\r\n\r\n");
        var reply = await SendAsync(service, new() { Proxy = $"http://a:%40@{proxy.Authority}", Allow = ["127.0.0.1"] });
        var lines = await serving;
        Assert.Equal((201, false), (reply.Status, service.WasCalled));
        Assert.Equal($"CONNECT {service.Authority} HTTP/1.1", lines[0]);
        Assert.InRange(lines.LastIndexOf("Proxy-Authorization: Basic YTpA"), 1, lines.IndexOf("POST / HTTP/1.1"));
    }

    [Fact]
    public async Task A_proxy_is_not_asked_for_an_address_that_is_not_public()
    {
        using var proxy = new RawServer();
        using var service = new RawServer();
        var reply = await SendAsync(service, new() { Proxy = $"http://{proxy.Authority}" });
        Assert.Contains("has no public address", reply.Text, StringComparison.Ordinal);
        Assert.False(proxy.WasCalled || service.WasCalled);
    }

    [Fact]
    public async Task The_refusal_of_a_proxy_is_no_reply_of_the_service()
    {
        using var proxy = new RawServer();
        using var service = new RawServer();
        var serving = proxy.ServeOnceAsync("HTTP/1.1 407 Who\r\n\r\n");
        var reply = await SendAsync(service, new() { Proxy = $"http://{proxy.Authority}", Allow = ["127.0.0.1"] });
        await serving;
        Assert.Equal((0, true), (reply.Status, reply.IsUnsent));
        Assert.Contains("The proxy returned 407", reply.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_can_bypass_the_proxy()
    {
        using var proxy = new RawServer();
        using var service = new RawServer();
        var serving = service.ServeOnceAsync("HTTP/1.1 200 OK\r\n\r\n");
        await SendAsync(service, new() { Proxy = $"http://{proxy.Authority}", Allow = ["127.0.0.1"], ProxyBypass = ["127.0.0.1"] });
        await serving;
        Assert.False(proxy.WasCalled);
    }

    [Fact]
    public void A_wrong_proxy_is_reported_without_its_password()
    {
        var result = new OutboundOptionsValidator().Validate(null, new OutboundOptions { Proxy = "user:canary@proxy:3128" });
        Assert.StartsWith("Actors:Outbound:Proxy is '***'.", result.FailureMessage, StringComparison.Ordinal);
    }

    private static async Task<OutboundReply> SendAsync(RawServer service, OutboundOptions options)
    {
        using var caller = new OutboundCaller(Options.Create(options), TimeProvider.System);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://{service.Authority}");
        return await caller.SendAsync(request, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
    }
}
