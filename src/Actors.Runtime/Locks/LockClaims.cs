using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Locks;

/// <summary>Makes a decision of the lock, and commits it.</summary>
internal delegate Task<LockReply> ApplyLockDecision(Func<LockDraft, Decision<LockState, LockOutcome>> decide);

/// <summary>
/// Connects a lock to the records that claim it: answers their calls, keeps their queue, and notifies them of grants. Claims.md explains
/// the order of the writes. Use it only on the lock's scheduler.
/// </summary>
internal sealed partial class LockClaims(
    ClaimRows rows, RecordCell<LockState> cell, ApplyLockDecision apply, Claimants claimants, ILogger logger)
{
    internal const int WaitingMax = 100_000;

    private readonly ClaimQueue _queue = new(rows, mayHaveRows: cell.Image.State?.Queue is not null);

    // By the id of the claim.
    private readonly Dictionary<string, Task> _notifications = [];
    private readonly Dictionary<string, Task> _breaks = [];

    private readonly HashSet<(int Asked, int Size)> _reportedSizes = [];
    private Task _upkeep = Task.CompletedTask;
    private bool _isStopped;

    internal ClaimHead Head => _queue.Head;

    internal int Waiting => cell.Image.State is { Queue: not null } state
        ? _queue.Count - Head.Claims.Count(claim => state.FindClaim(claim.Id) is not null)
        : 0;

    internal DateTimeOffset? WaitingSince => cell.Image.State is { Queue: not null } state ? Head.FindNext(state)?.Since : null;

    /// <summary>The background work that is under way. Never fails.</summary>
    internal Task Running => Task.WhenAll([_upkeep, .. _notifications.Values]);

    private bool IsMarked => cell.Image.State?.Queue is not null;

    private bool NeedsUpkeep
    {
        get
        {
            if (_isStopped) return false;
            if (!IsMarked) return false;
            return _queue.IsLow || IsClosable;
        }
    }

    private bool IsClosable => Head is { IsComplete: true, Claims.IsEmpty: true } || cell.Image.State?.Queue == ClaimQueueMark.Closing;

    internal void Stop() => _isStopped = true;

    /// <summary>Reads the head of the queue if a decision would lack it.</summary>
    internal Task LoadAsync() => IsMarked && Head is { IsComplete: false, Claims.IsEmpty: true } ? _queue.FillAsync() : Task.CompletedTask;

    internal async Task<ClaimReply> ClaimAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        var reply = await GrantOrEnqueueAsync(claim, cancellationToken);
        if (reply is ClaimReply.Refused || claim.Permits is not { } asked) return reply;
        if (cell.Image.State?.Permits is not { } size || size == asked) return reply;

        // The size stays, or two versions of a saga that run side by side would change it with each claim.
        if (_reportedSizes.Add((asked, size))) LogOtherSize(rows.Name, size, ClaimMachine.OwnerOf(claim), asked);
        return reply is ClaimReply.Granted granted ? granted with { OtherPermits = size } : reply;
    }

    internal async Task WithdrawAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        // It was refused, so it has neither a row nor a lease.
        if (rows.Validate(claim) is not null) return;
        await LoadAsync();

        // The row goes first, or the decision that ends the lease would grant it again.
        var hasNoRow = cell.Image.State?.FindClaim(claim.Id) is { IsGrantNotified: true } && !IsInHead(claim.Id);
        if (!hasNoRow) await _queue.RemoveAsync(ClaimRows.PlaceOf(claim), cancellationToken);
        await EndAsync(claim.Id);

        // An outdated activation does not know the lease.
        await cell.ConfirmAsync();
    }

    internal async Task<LockReply> BreakAsync(LockLease lease, BreakLock command, CancellationToken cancellationToken)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isFirst = _breaks.TryAdd(lease.Id, done.Task);
        try
        {
            var refusal = await claimants.LoseAsync(lease, command.Reason, cancellationToken);
            if (refusal is not null) return new LockReply.Refused(refusal);

            await RemoveRowAsync(lease);
            await LoadAsync();

            // The hold after a restore may have ended meanwhile, and changed the token.
            var token = cell.Image.State?.FindClaim(lease.Id)?.Token ?? lease.Token;
            return await apply(draft => LockMachine.Break(draft, command with { FencingToken = token }));
        }
        finally
        {
            if (isFirst) _breaks.Remove(lease.Id);
            done.SetResult();
        }
    }

    internal async Task<ImmutableArray<ClaimHolder>> FindBlockersAsync()
    {
        await LoadAsync();
        return await cell.ReadAsync((image, _) => ClaimMachine.FindBlockers(image.State, Head));
    }

    internal async Task<ClaimList> ListAsync(bool needsAll, CancellationToken cancellationToken)
    {
        await LoadAsync();
        if (!IsMarked) return ClaimList.Empty;
        var head = needsAll && !Head.IsComplete ? await rows.ListAsync(RecordQuery.LimitMax, cancellationToken) : Head;
        var count = head.IsComplete ? head.Claims.Length : await rows.CountAsync(cancellationToken);
        return new ClaimList(head.Claims, Math.Max(count, head.Claims.Length));
    }

    /// <summary>Begins the work that a decision has left. If it fails, the next decision begins it again; the row is due for one.</summary>
    internal void Continue()
    {
        if (cell.Image.State is not { HasClaims: true }) return;

        // A grant that is not durable yet may be dropped, and its claim then needs its row.
        var committed = cell.PeekCommitted();
        if (_isStopped) return;
        foreach (var lease in committed.State?.Holders ?? [])
        {
            if (!lease.IsClaim || committed.IsVoid(lease.Token) || _notifications.ContainsKey(lease.Id)) continue;

            // A repeat of the claim can have inserted the row again.
            if (!lease.IsGrantNotified || IsInHead(lease.Id)) _notifications.Add(lease.Id, NotifyAsync(lease));
        }

        if (_upkeep.IsCompleted && NeedsUpkeep) _upkeep = KeepUpAsync();
    }

    /// <summary>Background work is no part of the request that has happened to cause it.</summary>
    private static void LeaveRequest()
    {
        Traces.Leave();
        RequestContext.Clear();
    }

    private async Task<ClaimReply> GrantOrEnqueueAsync(LockClaim claim, CancellationToken cancellationToken)
    {
        if (rows.Validate(claim) is { } invalid) return new ClaimReply.Refused(invalid);
        await LoadAsync();
        var reply = await apply(draft => ClaimMachine.Claim(draft, claim));
        if (reply is LockReply.Granted) return await ReplyAsync(reply);
        if (reply is LockReply.Refused { Refusal.Code: not ActorsErrorCode.LockModeConflict }) return await ReplyAsync(reply);

        // A void lease keeps its place without a row.
        if (cell.Image.State?.FindClaim(claim.Id) is not null) return await ReplyAsync(LockReply.Done.Instance);

        // A claim that waits already keeps its place, whatever has changed since.
        if (reply is LockReply.Done && _queue.Count >= WaitingMax) reply = LockRefusals.TooManyWaiters(WaitingMax);
        if (reply is LockReply.Refused && !await rows.ExistsAsync(claim, cancellationToken)) return await ReplyAsync(reply);

        await _queue.AddAsync(claim, cancellationToken);
        return await ReplyAsync(await apply(draft => ClaimMachine.Enqueue(draft, claim)));
    }

    private async Task<ClaimReply> ReplyAsync(LockReply reply)
    {
        if (reply is LockReply.Granted granted) return new ClaimReply.Granted(granted.FencingToken);
        if (reply is LockReply.Refused refused) return new ClaimReply.Refused(refused.Refusal);

        // The claimant will not ask again, so the mark must be the stored one.
        await cell.ConfirmAsync();
        return new ClaimReply.Waiting();
    }

    private async Task EndAsync(string claimId)
    {
        // A claimant withdraws a claim that it has lost. The history must still show the break.
        if (_breaks.TryGetValue(claimId, out var breaking)) await breaking;
        await apply(draft => ClaimMachine.Withdraw(draft, claimId));
    }

    private async Task NotifyAsync(LockLease lease)
    {
        // The caller must have noted this task before it ends.
        await Task.Yield();
        LeaveRequest();
        try
        {
            var notifying = claimants.NotifyAsync(lease);
            await Task.WhenAll(notifying, RemoveRowAsync(lease));
            if (await notifying) await apply(draft => ClaimMachine.MarkNotified(draft, lease.Token));
            else await EndAsync(lease.Id);
        }
        catch (Exception exception)
        {
            if (!_isStopped) LogNotifyFailed(exception, rows.Name, lease.Owner);
        }
        finally
        {
            _notifications.Remove(lease.Id);
        }
    }

    /// <summary>Reads more of the queue, and removes the mark when it is empty.</summary>
    private async Task KeepUpAsync()
    {
        // The caller must have noted this task before its first decision comes back to it.
        await Task.Yield();
        LeaveRequest();
        try
        {
            while (NeedsUpkeep)
            {
                if (IsClosable)
                {
                    await apply(ClaimMachine.BeginClosing);
                    var isEmpty = await _queue.IsEmptyAsync();
                    await apply(draft => ClaimMachine.EndClosing(draft, isEmpty));
                }
                else
                {
                    await _queue.FillAsync();
                    await apply(LockMachine.Advance);
                }
            }
        }
        catch (Exception exception)
        {
            if (!_isStopped) LogUpkeepFailed(exception, rows.Name);
        }
    }

    private bool IsInHead(string claimId) => Head.Claims.Any(claim => claim.Id == claimId);

    private Task RemoveRowAsync(LockLease lease)
        => _queue.RemoveAsync(ClaimRows.PlaceOf(lease.ClaimedAt!.Value, lease.Id), CancellationToken.None);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Semaphore '{Name}' has {Size} permits, but '{Owner}' declares {Asked}. A request sets the size only while the "
            + "semaphore is idle. To change it now, call SetPermitsAsync.")]
    private partial void LogOtherSize(string name, int size, string owner, int asked);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lock '{Name}' could not notify '{Owner}' of its grant. It will try again.")]
    private partial void LogNotifyFailed(Exception exception, string name, string owner);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lock '{Name}' could not read or close its queue of claims. It will try again.")]
    private partial void LogUpkeepFailed(Exception exception, string name);
}
