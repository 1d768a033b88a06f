using System.Net;
using System.Net.Sockets;
using Actors.Clustering;
using Actors.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using Orleans.Configuration;

namespace Actors.Tests.Clustering;

public sealed class SlowSiloGraceTests : ILocalSiloDetails, IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly TcpListener _suspect = new(IPAddress.Loopback, 0);
    private readonly SlowSiloGrace _grace;
    private readonly IPEndPoint _endpoint;
    private DateTime _heartbeat = DateTime.UnixEpoch;

    public SlowSiloGraceTests()
    {
        // It never accepts a connection, as a frozen process does not.
        _suspect.Start();
        _endpoint = (IPEndPoint)_suspect.LocalEndpoint;
        var membership = Options.Create(new ClusterMembershipOptions { MaxProbeTimeout = TimeSpan.FromSeconds(1) });
        _grace = new SlowSiloGrace(Options.Create(new FailoverOptions()), membership, this, _time, NullLogger<SlowSiloGrace>.Instance);
    }

    public SiloAddress SiloAddress { get; private set; } = SiloAddress.New(IPAddress.Loopback, 1, 2);

    SiloAddress ILocalSiloDetails.GatewayAddress => SiloAddress;

    string ILocalSiloDetails.Name => "voter";

    string ILocalSiloDetails.ClusterId => "test";

    string ILocalSiloDetails.DnsHostName => "localhost";

    public void Dispose() => _suspect.Dispose();

    [Fact]
    public async Task A_silo_whose_process_has_ended_is_not_spared()
    {
        _suspect.Stop();
        Assert.False(await VoteAsync());
    }

    [Fact]
    public async Task A_frozen_silo_is_spared_until_the_timeout_also_if_votes_are_rare()
    {
        Assert.True(await VoteAsync());
        Assert.True(await VoteAsync(afterSeconds: 5));
        Assert.False(await VoteAsync(afterSeconds: 3));
    }

    [Fact]
    public async Task A_silo_that_answers_between_its_stalls_is_always_spared()
    {
        for (var stall = 0; stall < 4; stall++) Assert.True(await VoteAsync(afterSeconds: 3, beats: true));
    }

    [Fact]
    public async Task A_silo_that_writes_heartbeats_and_never_answers_is_spared_until_the_timeout()
    {
        for (var second = 0; second < 6; second++) Assert.True(await VoteAsync(afterSeconds: 1, beats: true));
        Assert.False(await VoteAsync(afterSeconds: 1, beats: true));
    }

    [Fact]
    public async Task A_restarted_silo_does_not_spare_its_predecessor()
    {
        SiloAddress = SiloAddress.New(_endpoint, 2);
        Assert.False(await VoteAsync());
    }

    [Fact]
    public async Task A_proxy_without_a_process_behind_it_does_not_count_as_one()
    {
        var isOpen = PortProbe.IsOpenAsync(_endpoint, closeTimeout: Eventually.DefaultTimeout);

        using var accepted = await _suspect.AcceptSocketAsync(Cancel).AsTask().WaitAsync(Eventually.DefaultTimeout, Cancel);
        accepted.Close();

        Assert.False(await isOpen);
    }

    private Task<bool> VoteAsync(int afterSeconds = 0, bool beats = false)
    {
        _time.Advance(TimeSpan.FromSeconds(afterSeconds));
        if (beats) _heartbeat += TimeSpan.FromSeconds(1);
        var entry = new MembershipEntry { SiloAddress = SiloAddress.New(_endpoint, 1), IAmAliveTime = _heartbeat };
        entry.AddSuspector(SiloAddress, DateTime.UnixEpoch);
        return _grace.SparesAsync(entry);
    }
}
