using System.Net;
using Actors.Outbound;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Outbound;

public sealed class OutboundCallerTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("127.1")]
    [InlineData("2130706433")]
    [InlineData("0x7f.0.0.1")]
    [InlineData("0177.0.0.1")]
    [InlineData("0.0.0.0")]
    [InlineData("localhost")]
    [InlineData("LocalHost")]
    [InlineData("[::1]")]
    [InlineData("[::]")]
    [InlineData("[::ffff:127.0.0.1]")]
    [InlineData("[64:ff9b::7f00:1]")]
    [InlineData("169.254.169.254")]
    [InlineData("[fd00:ec2::254]")]
    public async Task An_address_that_is_not_public_is_neither_accepted_nor_called(string host)
    {
        await using var receiver = await Receiver.StartAsync();
        using var caller = Create();
        var address = new Uri($"https://{host}:{receiver.Address.Port}/");
        Assert.Equal(ActorsErrorCode.AddressNotAllowed, (await caller.CheckAsync(address, Cancel))?.Code);

        // Without TLS, so that nothing but the check keeps the request from arriving.
        var reply = await SendAsync(caller, new UriBuilder(address) { Scheme = "http" }.Uri);
        Assert.Equal((0, true), (reply.Status, reply.IsOutage));
        Assert.Contains("has no public address", reply.Text, StringComparison.Ordinal);
        Assert.Empty(receiver.Requests);
    }

    [Theory]
    [InlineData("8.8.8.8", true)]
    [InlineData("::ffff:8.8.8.8", true)]
    [InlineData("64:ff9b::808:808", true)]
    [InlineData("2a00:1450:4001:800::200e", true)]
    [InlineData("10.1.2.3", false)]
    [InlineData("100.64.0.1", false)]
    [InlineData("168.63.129.16", false)]
    [InlineData("172.31.255.255", false)]
    [InlineData("192.168.0.1", false)]
    [InlineData("224.0.0.1", false)]
    [InlineData("255.255.255.255", false)]
    [InlineData("2001:db8::1", false)]
    [InlineData("2002:7f00:1::", false)]
    [InlineData("fe80::1", false)]
    [InlineData("ff02::1", false)]
    public void Public_addresses_are_known(string address, bool isPublic) => Assert.Equal(isPublic, PublicAddresses.Contains(IPAddress.Parse(address)));

    [Fact]
    public async Task A_redirect_is_not_followed_and_an_endless_answer_is_cut_off()
    {
        await using var inner = await Receiver.StartAsync();
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = async (received, http) =>
        {
            if (received.Path == "/moved") http.Response.Redirect(inner.Address.ToString());
            else while (!http.RequestAborted.IsCancellationRequested) await http.Response.Body.WriteAsync(new byte[65536], http.RequestAborted);
        };
        using var caller = Create("127.0.0.1");
        Assert.Equal(302, (await SendAsync(caller, new Uri(receiver.Address, "moved"))).Status);
        Assert.Empty(inner.Requests);
        var large = await SendAsync(caller, new Uri(receiver.Address, "large"));
        Assert.Equal(200, large.Status);
        Assert.InRange(large.Text.Length, 1024 * 1024, 1100 * 1024);
    }

    [Fact]
    public void A_breaker_pauses_as_long_as_the_destination_asks_and_then_admits_one_call()
    {
        var time = new FakeTimeProvider();
        var breaker = new CircuitBreaker(time);
        Assert.Null(breaker.Enter(out var first));
        breaker.Fail(first, TimeSpan.FromSeconds(90));
        time.Advance(TimeSpan.FromSeconds(80));
        Assert.Equal(TimeSpan.FromSeconds(10), breaker.Enter(out _));

        time.Advance(TimeSpan.FromSeconds(10));
        Assert.Null(breaker.Enter(out var probe));
        Assert.NotNull(breaker.Enter(out _));
        breaker.Succeed(probe);
        Assert.Null(breaker.Enter(out _));
    }

    [Fact]
    public async Task A_timeout_is_no_outage_and_holds_back_no_other_call()
    {
        await using var receiver = await Receiver.StartAsync();
        receiver.Answer = (_, http) => Task.Delay(Timeout.Infinite, http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
        var time = new FakeTimeProvider();
        using var caller = Create(time, "127.0.0.1");
        for (var i = 0; i < 7; i++)
        {
            var sending = SendAsync(caller, receiver.Address, TimeSpan.FromSeconds(0.2));
            await Eventually.HoldsAsync(() => receiver.Requests.Count > i, "the request has arrived");
            time.Advance(TimeSpan.FromSeconds(0.2));
            var reply = await sending.WaitAsync(Eventually.DefaultTimeout, Cancel);
            Assert.Equal((0, false), (reply.Status, reply.IsOutage));
            Assert.Contains("did not answer within 0.2 s", reply.Text, StringComparison.Ordinal);
        }
    }

    private static OutboundCaller Create(params string[] allowed) => Create(TimeProvider.System, allowed);

    private static OutboundCaller Create(TimeProvider time, params string[] allowed) => new(Options.Create(new OutboundOptions { Allow = allowed }), time);

    private static async Task<OutboundReply> SendAsync(OutboundCaller caller, Uri address, TimeSpan? timeout = null)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, address);
        return await caller.SendAsync(request, timeout ?? TimeSpan.FromSeconds(60), Cancel);
    }
}
