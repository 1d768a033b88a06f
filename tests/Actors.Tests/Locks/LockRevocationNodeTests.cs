using Actors.Feed;
using Actors.Locks;
using Actors.Records;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Grants that are asked back and not given, on a whole node: what their holder, the next one and the feed are told.</summary>
public sealed class LockRevocationNodeTests : IAsyncLifetime
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(60);

    private readonly RunningTime _time = new();
    private ActorsTestHost? _host;

    private ActorsClient Actors => _host!.Client;

    public async ValueTask InitializeAsync() => _host = await ActorsTestHost.StartAsync(silo: silo =>
    {
        _time.Drive(silo);
        silo.Configuration["Actors:Client:SessionTtl"] = "00:00:03";
        silo.Configuration["Actors:Locks:RevokeGrace"] = "00:00:03";
    });

    public async ValueTask DisposeAsync()
    {
        await _host!.DisposeAsync();
        await _time.DisposeAsync();
    }

    [Theory]
    [SecondTier]
    [InlineData(LockLeaseKind.Session)]
    [InlineData(LockLeaseKind.Private)]
    public async Task A_grant_beyond_its_maximum_is_asked_back_and_then_lost_though_it_is_renewed(LockLeaseKind kind)
    {
        var request = new LockRequest { Lease = kind, Ttl = TimeSpan.FromSeconds(3), MaxHold = TimeSpan.FromSeconds(5) };
        await using var held = await Actors.Locks.AcquireAsync("a", request, cancellationToken: Cancel);
        var next = Actors.Locks.AcquireAsync("a", wait: Long, cancellationToken: Cancel);
        await CancelledAsync(held.RevokeRequested);
        Assert.Contains("maximum time of 5 s", held.Reason, StringComparison.Ordinal);
        await using var other = await next;
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.True(other.FencingToken > held.FencingToken);
        Assert.Equal(LockEnd.Revoked, (await Actors.Locks.DescribeAsync("a", new DescribeLock(History: true), Cancel)).History[0].How);
        Assert.Equal(["lock-overheld", "lock-revoked"], await EventsAsync("lock-revoked"));
    }

    [Theory]
    [SecondTier]
    [InlineData(LockLeaseKind.Session)]
    [InlineData(LockLeaseKind.Private)]
    public async Task A_grant_that_is_asked_back_is_lost_only_after_the_grace(LockLeaseKind kind)
    {
        var request = new LockRequest { Lease = kind, Ttl = TimeSpan.FromSeconds(3) };
        await using var held = await Actors.Locks.AcquireAsync("a", request, cancellationToken: Cancel);
        var next = Actors.Locks.AcquireAsync("a", wait: Long, cancellationToken: Cancel);
        var asked = _time.Clock.GetTimestamp();
        await Actors.Locks.RevokeAsync("a", held.FencingToken, "the night run is due", TimeSpan.FromSeconds(2), Cancel);
        await CancelledAsync(held.RevokeRequested);
        Assert.Equal("the night run is due", held.Reason);
        await using var other = await next;
        Assert.True(held.Lost.IsCancellationRequested);
        Assert.True(_time.Clock.GetElapsedTime(asked) >= TimeSpan.FromSeconds(2));
        Assert.Equal(["lock-revoke-requested", "lock-revoked"], await EventsAsync("lock-revoked"));
    }

    [Fact]
    public async Task A_grant_that_is_asked_back_and_given_back_is_a_release_like_any_other()
    {
        var held = await Actors.Locks.AcquireAsync("a", cancellationToken: Cancel);
        await Actors.Locks.RevokeAsync("a", held.FencingToken, "please", Long, Cancel);
        await CancelledAsync(held.RevokeRequested);
        await held.DisposeAsync();
        Assert.False(held.Lost.IsCancellationRequested);
        await using var other = await Actors.Locks.AcquireAsync("a", cancellationToken: Cancel);
        Assert.Equal(LockEnd.Released, (await Actors.Locks.DescribeAsync("a", new DescribeLock(History: true), Cancel)).History[0].How);
    }

    private static async Task CancelledAsync(CancellationToken token)
    {
        var cancelled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = token.Register(cancelled.SetResult);
        await cancelled.Task.WaitAsync(Long, Cancel);
    }

    /// <summary>The events of the lock, up to the last that is waited for.</summary>
    private async Task<List<string>> EventsAsync(string last)
    {
        var feed = "";
        var types = new List<string>();
        await Eventually.StepAsync(() => types.Contains(last), async () =>
        {
            var batch = await Actors.Events.ReadAsync(
                new ReadFeed { After = feed, Kind = GrainTypes.Lock, Prefix = "a", Wait = TimeSpan.FromSeconds(5) }, Cancel);
            types.AddRange(batch.Events.Select(read => read.Type));
            feed = batch.Next;
        });

        return types;
    }
}
