using Actors.Commands;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Locks;
using Actors.Testing;
using Actors.Tests.Support;

namespace Actors.Manual.Tests.Locks;

/// <summary>The examples of docs/locks.md and docs/lock-options.md.</summary>
[SecondTier]
public sealed class LockTests
{
    private readonly List<long> _reports = [];

    [Fact]
    public async Task Each_holder_gets_a_higher_token()
    {
        await using var host = await ActorsTestHost.StartAsync();

        await WriteAsync(host.Client);
        await WriteAsync(host.Client);

        Assert.True(_reports is [var first, var second] && second > first);
    }

    [Fact]
    public async Task Work_is_skipped_while_another_caller_holds_the_lock()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var other = await host.Client.Locks.AcquireAsync("report");

        await WriteUnlessHeldAsync(host.Client);

        Assert.Empty(_reports);
    }

    [Fact]
    public async Task Without_a_wait_a_held_lock_throws_at_once()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await using var other = await host.Client.Locks.AcquireAsync("report");

        await Assert.ThrowsAsync<TimeoutException>(() => host.Client.Locks.AcquireAsync("report"));
    }

    [Fact]
    public async Task A_reader_becomes_a_writer_with_a_new_token()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        var earlier = await actors.Locks.AcquireAsync("prices");
        await earlier.DisposeAsync();

        await using var prices = await actors.Locks.AcquireAsync("prices", new LockRequest { Mode = LockMode.Upgradeable });
        await prices.UpgradeAsync(wait: TimeSpan.FromSeconds(10));  // Waits for the other readers, and gets a new fencing token.
        await prices.DowngradeAsync(LockMode.Upgradeable);          // Keeps the token, and never waits.
        bool upgraded = await prices.TryUpgradeAsync();             // False if there are other readers.

        Assert.Equal((true, LockMode.Exclusive, earlier.FencingToken + 3), (upgraded, prices.Mode, prices.FencingToken));
    }

    [Fact]
    public async Task The_permits_of_a_semaphore_change_while_it_is_held()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        await using var permit = await actors.Locks.AcquireAsync("exports", new LockRequest { Mode = LockMode.Semaphore, Permits = 3 });
        await actors.Locks.SetPermitsAsync("exports", 5);

        Assert.Equal(5, (await actors.Locks.DescribeAsync("exports")).Permits);
    }

    [Fact]
    public async Task Several_locks_are_acquired_together_or_not_at_all()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        await using var both = await actors.Locks.AcquireAllAsync(["alice", "bob"], wait: TimeSpan.FromSeconds(10));
        long token = both.Tokens["alice"];
        await using var others = await actors.Locks.TryAcquireAllAsync(["bob", "carol"]);  // Null, because "bob" is held.

        Assert.Equal(((await actors.Locks.DescribeAsync("alice")).LastToken, null), (token, others));
    }

    [Fact]
    public async Task An_exclusive_lock_is_reentrant_in_a_scope()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;

        using var scope = LockScope.Begin();
        await using var outer = await actors.Locks.AcquireAsync("orders");
        await using var inner = await actors.Locks.AcquireAsync("orders");  // The same lease. The last handle releases it.

        Assert.Equal(outer.LeaseId, inner.LeaseId);
    }

    [Fact]
    public async Task An_entity_refuses_an_earlier_holder()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var earlier = await CountAsync(host.Client);
        await CountAsync(host.Client);

        var refused = await Assert.ThrowsAnyAsync<ActorsException>(
            () => host.Client.Entities.Get<Counter>("reports").ExecuteAsync(new Counter.Add(1), earlier));

        Assert.Equal(ActorsErrorCode.StaleFencingToken, refused.Code);
    }

    [Fact]
    public async Task A_holder_learns_that_its_lock_was_broken()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        await using var report = await actors.Locks.AcquireAsync("report");

        var held = await actors.Locks.ListAsync(new ListLocks { Prefix = "rep", State = LockFilter.Held });
        var found = await actors.Locks.DescribeAsync("report", new DescribeLock(Waiters: true, History: true));
        long token = found.Holders[0].FencingToken;

        await actors.Locks.RevokeAsync("report", token, "Maintenance", grace: TimeSpan.FromSeconds(30));
        await actors.Locks.BreakAsync("report", token, "The machine has crashed");

        Assert.Equal("report", Assert.Single(held.Items).Name);
        await Eventually.HoldsAsync(() => report.Lost.IsCancellationRequested);
    }

    private async Task WriteAsync(ActorsClient actors)
    {
        await using var report = await actors.Locks.AcquireAsync("report", wait: TimeSpan.FromSeconds(20));
        await WriteReportAsync(report.FencingToken, report.Lost);
    }

    private async Task WriteUnlessHeldAsync(ActorsClient actors)
    {
        await using var report = await actors.Locks.TryAcquireAsync("report", new LockRequest { Owner = "nightly-job" });
        if (report is null) return;
        await WriteReportAsync(report.FencingToken, report.Lost);
    }

    private static async Task<ExecuteOptions> CountAsync(ActorsClient actors)
    {
        await using var report = await actors.Locks.AcquireAsync("report");
        var fenced = new ExecuteOptions { Fence = new Fence(report.Name, report.FencingToken) };
        await actors.Entities.Get<Counter>("reports").ExecuteAsync(new Counter.Add(1), fenced);
        return fenced;
    }

    private Task WriteReportAsync(long token, CancellationToken lost)
    {
        lost.ThrowIfCancellationRequested();
        _reports.Add(token);
        return Task.CompletedTask;
    }
}
