using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Handles under a session, on a whole node.</summary>
public sealed class LockHandleNodeTests(LockHandleNodeTests.Node node) : IClassFixture<LockHandleNodeTests.Node>
{
    private readonly string _a = LockNode.Name();
    private readonly string _b = LockNode.Name();

    private ActorsClient Actors => node.Host.Client;

    [Fact]
    [SecondTier]
    public async Task A_session_keeps_its_locks_past_the_TTL_and_a_release_hands_over()
    {
        // Only this test has a short session: a busy machine can lose one between a request and its grant.
        await using var time = new RunningTime();
        await using var host = await ActorsTestHost.StartAsync(silo: silo =>
        {
            time.Drive(silo);
            silo.Configuration["Actors:Client:SessionTtl"] = "00:00:05";
        });
        var locks = host.Client.Locks;
        await using var handle = await locks.AcquireAsync(_a, cancellationToken: Cancel);
        await Task.Delay(TimeSpan.FromSeconds(11), time.Clock, Cancel);
        Assert.False(handle.Lost.IsCancellationRequested);
        Assert.Null(await locks.CheckAsync(_a, handle.FencingToken, Cancel));
        Assert.Null(await locks.TryAcquireAsync(_a, cancellationToken: Cancel));
        var waiting = locks.AcquireAsync(_a, wait: Timeout.InfiniteTimeSpan, cancellationToken: Cancel);
        await handle.DisposeAsync();
        await using var next = await waiting;
        Assert.True(next.FencingToken > handle.FencingToken);
    }

    [Fact]
    public async Task A_lock_that_is_broken_or_asked_back_tells_its_holder()
    {
        await using var broken = await Actors.Locks.AcquireAsync(_a, cancellationToken: Cancel);
        await using var asked = await Actors.Locks.AcquireAsync(_b, cancellationToken: Cancel);
        await Actors.Locks.RevokeAsync(_b, asked.FencingToken, "tidy up", TimeSpan.FromMinutes(1), Cancel);
        await Actors.Locks.BreakAsync(_a, broken.FencingToken, "stuck", Cancel);
        await Eventually.HoldsAsync(() => broken.Lost.IsCancellationRequested && asked.RevokeRequested.IsCancellationRequested);
        Assert.Equal(("stuck", "tidy up"), (broken.Reason, asked.Reason));
        Assert.False(asked.Lost.IsCancellationRequested);
    }

    [Theory]
    [InlineData("1", "2")]
    [InlineData("2", "1")]
    public async Task The_set_is_lost_if_any_is(string broken, string kept)
    {
        (broken, kept) = (_a + broken, _a + kept);
        await using var all = await Actors.Locks.AcquireAllAsync([_a + "1", _a + "2"], cancellationToken: Cancel);
        var holder = Assert.Single((await Actors.Locks.DescribeAsync(broken, cancellationToken: Cancel)).Holders);
        await Actors.Locks.BreakAsync(broken, holder.FencingToken, "stuck", Cancel);
        await Eventually.HoldsAsync(() => all.Lost.IsCancellationRequested, "the set reports its loss");
        Assert.Single((await Actors.Locks.DescribeAsync(kept, cancellationToken: Cancel)).Holders);
    }

    /// <summary>CURATOR-620, CURATOR-696: two holders after a session was lost and another opened.</summary>
    [Fact]
    public async Task A_session_that_ends_takes_its_locks_along_and_others_get_them()
    {
        await using var lost = await Actors.Locks.AcquireAsync(_a, cancellationToken: Cancel);
        var session = (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Holders[0].Session!;
        await Actors.Sessions.EndAsync(session, Cancel);
        await using var next = await Actors.Locks.AcquireAsync(_a, wait: TimeSpan.FromSeconds(30), cancellationToken: Cancel);
        Assert.True(lost.Lost.IsCancellationRequested);
        Assert.True(next.FencingToken > lost.FencingToken);
    }

    [Fact]
    public async Task A_set_knows_that_its_session_has_ended_although_callbacks_are_late()
    {
        var member = await Actors.Locks.AcquireAsync(_a, cancellationToken: Cancel);
        await using var set = new LockSetHandle([member]);
        var session = (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Holders[0].Session!;

        // The latest callback runs first, so this one delays the others as a busy thread pool would.
        using var goOn = new ManualResetEventSlim();
        await using var delay = member.Lost.Register(() => goOn.Wait(Eventually.DefaultTimeout, Cancel));
        await Actors.Sessions.EndAsync(session, Cancel);
        await using var next = await Actors.Locks.AcquireAsync(_a, wait: TimeSpan.FromSeconds(30), cancellationToken: Cancel);
        var knew = set.Lost.IsCancellationRequested;
        goOn.Set();

        Assert.True(knew);
    }

    [Fact]
    public async Task Readers_are_upgraded_and_downgraded_without_letting_go()
    {
        var shared = new LockRequest { Mode = LockMode.Shared };
        await using var one = await Actors.Locks.AcquireAsync(_a, new LockRequest { Mode = LockMode.Upgradeable }, cancellationToken: Cancel);
        var other = await Actors.Locks.AcquireAsync(_a, shared, cancellationToken: Cancel);
        var token = one.FencingToken;
        Assert.False(await one.TryUpgradeAsync(cancellationToken: Cancel));
        await Assert.ThrowsAsync<TimeoutException>(() => one.UpgradeAsync(cancellationToken: Cancel));
        Assert.Equal(LockMode.Upgradeable, one.Mode);
        var upgrading = one.UpgradeAsync(Timeout.InfiniteTimeSpan, Cancel);
        await other.DisposeAsync();
        await upgrading;
        Assert.Equal(LockMode.Exclusive, one.Mode);
        Assert.True(one.FencingToken > token);
        Assert.Null(await Actors.Locks.CheckAsync(_a, one.FencingToken, Cancel));
        Assert.Null(await Actors.Locks.TryAcquireAsync(_a, shared, cancellationToken: Cancel));
        await one.DowngradeAsync(cancellationToken: Cancel);
        await using var reader = await Actors.Locks.AcquireAsync(_a, shared, cancellationToken: Cancel);
        Assert.Equal(LockMode.Shared, one.Mode);
    }

    [Fact]
    public async Task An_upgrade_that_is_given_up_leaves_the_line_and_the_lock_as_it_was()
    {
        var upgradeable = new LockRequest { Mode = LockMode.Upgradeable };
        await using var one = await Actors.Locks.AcquireAsync(_a, upgradeable, cancellationToken: Cancel);
        var other = await Actors.Locks.AcquireAsync(_a, new LockRequest { Mode = LockMode.Shared }, cancellationToken: Cancel);
        var token = one.FencingToken;
        using var giveUp = new CancellationTokenSource();
        var upgrading = one.UpgradeAsync(Timeout.InfiniteTimeSpan, giveUp.Token);
        await Eventually.HoldsAsync(async () => (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Waiting == 1);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => upgrading);
        await Eventually.HoldsAsync(async () => (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Waiting == 0);
        Assert.Equal((LockMode.Upgradeable, token), (one.Mode, one.FencingToken));
        await other.DisposeAsync();
        Assert.True(await one.TryUpgradeAsync(cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_semaphore_gives_as_many_as_it_has()
    {
        var request = new LockRequest { Mode = LockMode.Semaphore, Permits = 2 };
        await using var one = await Actors.Locks.AcquireAsync(_a, request, cancellationToken: Cancel);
        await using var two = await Actors.Locks.AcquireAsync(_a, request, cancellationToken: Cancel);
        Assert.NotEqual(one.FencingToken, two.FencingToken);
        Assert.Null(await Actors.Locks.TryAcquireAsync(_a, request, cancellationToken: Cancel));
    }

    [Fact]
    public async Task A_wait_that_is_cancelled_is_not_in_the_line_any_more()
    {
        await using var held = await Actors.Locks.AcquireAsync(_a, cancellationToken: Cancel);
        using var giveUp = new CancellationTokenSource();
        var waiting = Actors.Locks.AcquireAsync(_a, wait: Timeout.InfiniteTimeSpan, cancellationToken: giveUp.Token);
        await Eventually.HoldsAsync(async () => (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Waiting == 1);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Eventually.HoldsAsync(async () => (await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Waiting == 0);
        await held.DisposeAsync();
        Assert.Empty((await Actors.Locks.DescribeAsync(_a, cancellationToken: Cancel)).Holders);
    }

    [Fact]
    public async Task A_hundred_takers_of_one_lock_never_meet()
    {
        var inside = 0;
        var tokens = new List<long>();
        await Task.WhenAll(Enumerable.Range(0, 100).Select(async _ =>
        {
            await using var handle = await Actors.Locks.AcquireAsync(_a, wait: TimeSpan.FromSeconds(60), cancellationToken: Cancel);
            Assert.Equal(1, Interlocked.Increment(ref inside));
            tokens.Add(handle.FencingToken);
            await Task.Yield();
            Interlocked.Decrement(ref inside);
        }));
        Assert.Equal(tokens.Order(), tokens);
        Assert.Equal(100, tokens.Distinct().Count());
    }

    public sealed class Node : SharedHost
    {
        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors: null, silo: null);
    }
}
