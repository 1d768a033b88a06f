using System.Text.Json.Nodes;
using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Tests.Support;
using Actors.Upgrades;

namespace Actors.Tests.Locks;

/// <summary>Claims beside processes, on a lock without faults.</summary>
[Collection(nameof(ClaimNode))]
public sealed class ClaimTests(ClaimNode node)
{
    private readonly string _name = LockNode.Name();

    [Fact]
    public async Task Claims_and_processes_are_served_in_the_order_of_their_arrival()
    {
        var first = await node.AcquireAsync(_name);
        var second = await node.Claimant(_name, key: "o-2").WaitAsync();
        var third = node.AcquireAsync(_name, "third", waitSeconds: 60);
        await Eventually.HoldsAsync(async () => (await node.DescribeAsync(_name)).Waiting == 2);
        var fourth = await node.Claimant(_name, key: "o-4").WaitAsync();
        var waiters = (await node.DescribeAsync(_name)).Waiters.Select(waiter => $"{waiter.Position} {waiter.Owner}");
        Assert.Equal([$"1 {FakeClaimant.Kind}/o-2", "2 third", $"3 {FakeClaimant.Kind}/o-4"], waiters);

        await node.Locks.ReleaseLeaseAsync(_name, first.LeaseId, Cancel);
        Assert.Equal(first.FencingToken + 1, await second.WakeAsync());
        await second.WithdrawAsync();
        await fourth.WaitAsync();
        await node.Locks.ReleaseLeaseAsync(_name, (await third).LeaseId, Cancel);
        Assert.Equal(first.FencingToken + 3, await fourth.WakeAsync());
    }

    [Fact]
    [SecondTier]
    public async Task A_queue_that_is_longer_than_its_head_is_served_in_order_and_leaves_nothing()
    {
        var claimants = Enumerable.Range(0, 140).Select(_ => node.Claimant(_name)).ToList();
        claimants = [.. claimants.OrderBy(claimant => ClaimRows.PlaceOf(claimant.Claim), StringComparer.Ordinal)];
        var holder = await node.AcquireAsync(_name);
        await Task.WhenAll(Enumerable.Reverse(claimants).Select(claimant => claimant.WaitAsync()));
        var described = await node.DescribeAsync(_name);
        Assert.Equal((140, 140), (described.Waiting, described.Waiters.Length));

        await node.Locks.ReleaseLeaseAsync(_name, holder.LeaseId, Cancel);
        foreach (var claimant in claimants)
        {
            await Eventually.ReadAsync(claimant.SendAsync, reply => reply is ClaimReply.Granted);
            await claimant.WithdrawAsync();
        }

        var row = await node.UntilAsync(_name, state => !state.HasClaims);
        Assert.Equal(row.State, RowFormats.Unwrap(row));
        Assert.Equal(0, await node.RowsOf(_name).CountAsync(Cancel));
    }

    [Fact]
    public async Task A_claim_holds_for_days_and_neither_waiters_nor_repeats_write()
    {
        var holder = node.Claimant(_name);
        var token = await holder.HoldAsync();
        var waiter = await node.Claimant(_name).WaitAsync();
        await node.UntilAsync(_name, state => state.Holders[0].IsGrantNotified);
        await node.Host.AdvanceAsync(TimeSpan.FromDays(3));
        var before = await node.ReadAsync(_name);

        await node.Host.AdvanceAsync(TimeSpan.FromHours(23));
        await waiter.WaitAsync();
        await node.Claimant(_name).WaitAsync();
        Assert.Equal(token, await holder.HoldAsync());
        Assert.Null(await node.Locks.CheckAsync(_name, token, Cancel));
        Assert.Equal(before.Version, (await node.ReadAsync(_name)).Version);
        Assert.Throws<RecordFaultException>(() => RowFormats.Unwrap(before));
    }

    [Fact]
    public async Task Callers_cannot_renew_convert_release_or_revoke_the_lease_of_a_claim()
    {
        var holder = node.Claimant(_name);
        var (id, token) = (holder.Claim.Id, await holder.HoldAsync());
        Func<Task>[] calls =
        [
            () => node.Locks.RenewLeaseAsync(_name, id, cancellationToken: Cancel),
            () => node.Locks.ConvertLeaseAsync(_name, id, token, LockMode.Shared, cancellationToken: Cancel),
            () => node.Locks.ReleaseLeaseAsync(_name, id, Cancel),
            () => node.Locks.RevokeAsync(_name, token, "please", TimeSpan.Zero, Cancel),
        ];
        foreach (var call in calls)
        {
            var refused = await Assert.ThrowsAsync<ActorsException>(call);
            Assert.Contains("or break the lock", refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_break_ends_the_lease_only_after_the_claimant_knows_and_stays_a_break_if_that_withdraws()
    {
        var holder = node.Claimant(_name);
        var token = await holder.HoldAsync();
        var next = await node.Claimant(_name).WaitAsync();
        var (told, stored) = (new TaskCompletionSource<string>(), new TaskCompletionSource());
        holder.OnLose = reason =>
        {
            told.TrySetResult(reason);
            return stored.Task;
        };

        var breaking = node.Locks.BreakAsync(_name, token, "It hangs.", Cancel);
        Assert.Equal("It hangs.", await told.Task.WaitAsync(Eventually.DefaultTimeout, Cancel));
        var withdrawing = holder.WithdrawAsync();
        await next.WaitAsync();
        stored.SetResult();
        await Task.WhenAll(breaking, withdrawing);

        await next.WakeAsync();
        Assert.Equal(LockEnd.Broken, Assert.Single((await node.DescribeAsync(_name)).History).How);
        Assert.Equal(ActorsErrorCode.LeaseExpired, Assert.IsType<ClaimReply.Refused>(await holder.SendAsync()).Refusal.Code);
    }

    [Fact]
    public async Task A_claim_sizes_only_an_idle_semaphore()
    {
        var (first, second, third) = (node.Claimant(_name, permits: 1), node.Claimant(_name, permits: 4), node.Claimant(_name, permits: 4));
        await first.HoldAsync();
        await second.WaitAsync();
        await third.WaitAsync();
        await first.WithdrawAsync();
        await second.WakeAsync();
        await third.WaitAsync();

        await node.Locks.SetPermitsAsync(_name, 2, Cancel);
        await third.WakeAsync();
        await Task.WhenAll(second.WithdrawAsync(), third.WithdrawAsync());
        await node.UntilAsync(_name, state => !state.HasClaims);
        await node.Claimant(_name, permits: 4).HoldAsync();
        Assert.Equal(4, (await node.DescribeAsync(_name)).Permits);
    }

    [Fact]
    public async Task A_new_claim_of_another_mode_is_refused_and_one_that_has_a_row_keeps_its_turn()
    {
        var (holder, exclusive) = (node.Claimant(_name, permits: 2), node.Claimant(_name));
        await holder.HoldAsync();
        Assert.Equal(ActorsErrorCode.LockModeConflict, Assert.IsType<ClaimReply.Refused>(await exclusive.SendAsync()).Refusal.Code);
        Assert.Empty(await holder.Lock.FindBlockersAsync(Cancel));

        await node.RowsOf(_name).InsertAsync(exclusive.Claim, Cancel);
        await exclusive.WaitAsync();
        var blocker = Assert.Single(await holder.Lock.FindBlockersAsync(Cancel));
        Assert.Equal(new ClaimHolder(holder.Claim.Id, FakeClaimant.Kind, "o-1"), blocker);
        var request = new LockRequest { Mode = LockMode.Semaphore, Lease = LockLeaseKind.Private };
        Assert.Null(await node.Locks.TryAcquireAsync(_name, request, cancellationToken: Cancel));
        await holder.WithdrawAsync();
        await exclusive.WakeAsync();
    }

    [Fact]
    public async Task A_process_that_holds_the_lock_is_no_blocker()
    {
        await node.AcquireAsync(_name);
        var waiter = await node.Claimant(_name).WaitAsync();
        Assert.Empty(await waiter.Lock.FindBlockersAsync(Cancel));
    }

    [Fact]
    public async Task The_API_names_claimants_and_promises_no_end()
    {
        var key = new string('k', 512);
        await node.Claimant(_name, key: key).HoldAsync();
        await node.Claimant(_name).WaitAsync();

        var shown = JsonNode.Parse(await node.Host.Http.GetStringAsync($"/v1/locks/{_name}?include=waiters", Cancel))!;
        Assert.Equal($"{FakeClaimant.Kind}/{key}", (string?)shown["holders"]![0]!["claimant"]);
        Assert.Equal($"{FakeClaimant.Kind}/o-1", (string?)shown["waiters"]![0]!["claimant"]);
        Assert.Null(shown["holders"]![0]!["remainingSeconds"]);
        var listed = await node.Locks.ListAsync(new ListLocks { Prefix = _name, State = LockFilter.Contended }, Cancel);
        Assert.Equal((1, LockTimes.Never), (listed.Items[0].Waiting, listed.Items[0].Holders[0].ExpiresAt));
        var refused = await Assert.ThrowsAsync<ActorsException>(() => node.AcquireAsync(_name));
        Assert.Equal(["fencingToken", "holder", "waiting"], refused.Refusal.Facts.Keys.Order(StringComparer.Ordinal));
    }
}
