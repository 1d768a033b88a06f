using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Sessions;
using Actors.Tests.Restores;
using Actors.Tests.Support;

namespace Actors.Tests.Locks;

/// <summary>Tries to lose a claim, or to leave its lease behind.</summary>
[Collection(nameof(ClaimNode))]
public sealed class ClaimFaultTests(ClaimNode node)
{
    private readonly string _name = LockNode.Name();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_claim_that_arrives_after_its_withdrawal_ends_at_its_grant(bool waits)
    {
        var (holder, late) = (node.Claimant(_name), node.Claimant(_name));
        if (waits) await holder.HoldAsync();
        await late.WithdrawAsync();
        await late.SendAsync();
        await holder.WithdrawAsync();

        await node.UntilAsync(_name, state => !state.HasClaims && state.History.Any(ended => ended.LeaseId == late.Claim.Id));
    }

    [Fact]
    public async Task A_grant_is_notified_until_the_claimant_answers()
    {
        var claimant = node.Claimant(_name);
        claimant.IsUnreachable = true;
        await claimant.HoldAsync();
        await node.Host.AdvanceAsync(ClaimMachine.Soon);
        claimant.IsUnreachable = false;

        await node.Host.AdvanceAsync(ClaimMachine.Soon);
        await Eventually.HoldsAsync(() => claimant.Notifications > 0);
        await node.UntilAsync(_name, state => state.Holders[0].IsGrantNotified);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_claim_survives_a_crash_at_the_write_of_the_mark(bool isWritten)
    {
        var holder = await node.AcquireAsync(_name);
        var claimant = node.Claimant(_name);
        if (isWritten) node.Host.LoseReply(_name);
        else node.Host.LoseChange(_name);
        await Assert.ThrowsAsync<RecordFaultException>(claimant.SendAsync);

        Assert.IsType<ClaimReply.Waiting>(await ClaimNode.RepeatAsync(claimant));
        await node.Locks.ReleaseLeaseAsync(_name, holder.LeaseId, Cancel);
        await claimant.WakeAsync();
    }

    [Fact]
    public async Task A_grant_is_notified_although_its_activation_ends_with_the_commit()
    {
        var holder = node.Claimant(_name);
        await holder.HoldAsync();
        var next = await node.Claimant(_name).WaitAsync();
        await node.UntilAsync(_name, state => state.Holders[0].IsGrantNotified);
        await node.Host.AdvanceAsync(ClaimMachine.Soon);
        node.Host.LoseReply(_name);
        await Assert.ThrowsAsync<RecordFaultException>(holder.WithdrawAsync);

        await next.WakeAsync();
    }

    [Fact]
    public async Task Another_activation_cannot_remove_the_mark_after_a_claim_was_told_to_wait()
    {
        await node.AcquireAsync(_name);
        await node.Claimant(_name).WaitAsync();
        var other = await node.LoadAsync(_name);
        await DecideAsync(other, ClaimMachine.BeginClosing);

        Assert.IsType<ClaimReply.Waiting>(await ClaimNode.RepeatAsync(node.Claimant(_name)));
        await Assert.ThrowsAsync<RecordFaultException>(() => DecideAsync(other, draft => ClaimMachine.EndClosing(draft, isEmpty: true)));
        Assert.Equal(2, (await node.DescribeAsync(_name)).Waiting);
    }

    [Fact]
    public async Task A_row_that_another_activation_has_inserted_is_found_before_the_mark_is_removed()
    {
        var holder = await node.AcquireAsync(_name);
        var known = await node.Claimant(_name).WaitAsync();
        var unknown = node.Claimant(_name);
        await node.RowsOf(_name).InsertAsync(unknown.Claim, Cancel);

        await known.WithdrawAsync();
        await node.Locks.ReleaseLeaseAsync(_name, holder.LeaseId, Cancel);
        await unknown.WakeAsync();
    }

    [Fact]
    public async Task An_outdated_activation_does_not_confirm_a_withdrawal()
    {
        var claimant = node.Claimant(_name);
        await node.Locks.ReleaseLeaseAsync(_name, (await node.AcquireAsync(_name)).LeaseId, Cancel);
        var other = await node.LoadAsync(_name);
        await DecideAsync(other, draft =>
        {
            ClaimMachine.Claim(draft, claimant.Claim);
            return ClaimMachine.MarkNotified(draft, draft.State.LastToken);
        });

        await Assert.ThrowsAsync<RecordFaultException>(claimant.WithdrawAsync);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Claims_get_the_lock_of_a_lost_process_although_the_lock_has_no_activation(bool hasSession)
    {
        var session = hasSession ? LockNode.Name() : null;
        var open = new OpenSession { Owner = "job", Ttl = TimeSpan.FromMinutes(10) };
        if (session is not null) await node.Host.Client.Sessions.OpenAsync(session, open, Cancel);
        await node.AcquireAsync(_name, session: session);
        var claimant = node.Claimant(_name);
        await node.RowsOf(_name).InsertAsync(claimant.Claim, Cancel);
        await DecideAsync(await node.LoadAsync(_name), draft => ClaimMachine.Enqueue(draft, claimant.Claim));

        // This ends the activation, which is outdated now.
        await Assert.ThrowsAsync<RecordFaultException>(() => claimant.Lock.FindBlockersAsync(Cancel));
        Assert.InRange((await node.ReadAsync(_name)).DueAt!.Value - claimant.Claim.Since, TimeSpan.Zero, TimeSpan.FromMinutes(15));
        await Eventually.StepAsync(() => claimant.Notifications > 0, () => node.Host.AdvanceAsync(TimeSpan.FromMinutes(11)));
    }

    [Fact]
    [SecondTier]
    public async Task After_a_restore_a_claim_keeps_its_place_and_gets_a_new_token_when_the_hold_is_over()
    {
        await using var restored = await RestoredNode.StartAsync();
        FakeClaimant[] claimants = [Create(_name), Create(_name), Create(_name), Create("untouched")];
        var token = await claimants[0].HoldAsync();
        await claimants[1].HoldAsync();
        await claimants[2].WaitAsync();
        await claimants[3].HoldAsync();
        await restored.Client.Locks.SetPermitsAsync(_name, 1, Cancel);
        await restored.Host.AdvanceAsync(ClaimMachine.Soon);
        var notified = claimants.Select(claimant => claimant.Notifications).ToList();
        restored.BackUp();
        await restored.RestoreAsync();

        var listed = await restored.Client.Locks.ListAsync(new ListLocks { State = LockFilter.Contended }, Cancel);
        Assert.Equal(1, Assert.Single(listed.Items).Waiting);
        await claimants[0].WaitAsync();
        await restored.EndHoldAsync();
        Assert.True(await claimants[0].WakeAsync(notified[0] + 1) > token + 1);
        await claimants[3].WakeAsync(notified[3] + 1);
        await claimants[2].WaitAsync();
        await Task.WhenAll(claimants[0].WithdrawAsync(), claimants[1].WithdrawAsync());
        await claimants[2].WakeAsync();

        FakeClaimant Create(string name) => new(() => restored.Host, name, permits: 2);
    }

    private static Task<LockOutcome> DecideAsync(RecordCell<LockState> cell, Func<LockDraft, Decision<LockState, LockOutcome>> decide)
        => cell.ExecuteAsync((image, now) => decide(new LockDraft(image, default, new LockOptions(), now)));
}
