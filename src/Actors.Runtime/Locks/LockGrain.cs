using System.Collections.Immutable;
using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Sessions;
using Actors.Storage;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Locks;

/// <summary>The grain of a lock. <see cref="LockMachine"/> decides, the record's cell commits, and the queue holds the polls of the waiters.</summary>
[Reentrant, GrainType(GrainTypes.Lock)]
internal sealed partial class LockGrain(
    TimeProvider time,
    IOptions<LockOptions> options,
    LocalSessions localSessions,
    LocalLocks localLocks,
    StoreRecords records,
    StoreListings listings,
    ILogger<LockGrain> logger)
    : WatchedGrain<LockState>(LockState.Type), ILockGrain, IClaimedLockGrain, ISessionLock
{
    private static readonly TimeSpan NotifyAgain = TimeSpan.FromSeconds(1);

    // A session that was open this short a time ago is not asked again. It could also end right after another answer.
    private static readonly TimeSpan JoinTrusted = TimeSpan.FromMilliseconds(500);

    private readonly LockOptions _options = options.Value;
    private readonly LockMemory _memory = new(time);
    private readonly Tally.Part _holders = LockInstruments.Holders.NewPart();
    private readonly Tally.Part _waiters = LockInstruments.Waiters.NewPart();
    private readonly Tally.Part _held = localLocks.Held.NewPart();
    private ContendedLock? _contended;
    private LockQueue _queue = null!;
    private LockSessions _sessions = null!;
    private LockClaims _claims = null!;
    private LockDeadlocks _deadlocks = null!;
    private EarlyReleases _released = null!;
    private TimeSpan? _retryAt;
    private bool _over;

    string ISessionLock.Name => Key.Key;

    ImmutableArray<LockLease> ISessionLock.Leases => Cell.Image.State?.Holders ?? [];

    // The base class asks before the queue exists.
    protected override bool HasWaiters => _queue is { Count: > 0 } || Cell.Image.State?.Queue is not null;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        var now = Cell.Now;
        var rules = LockQueueRules.Create(_options, Cell.Image.State is { Holders.IsEmpty: false }, now.Utc - Cell.LoadedUpdatedAt);
        _queue = new LockQueue(now.Utc.UtcTicks, rules);
        _sessions = new LockSessions(this, localSessions, GrainFactory, Time, logger);
        _deadlocks = new LockDeadlocks(Key.Key, _queue, RemoveAsync, () => _over ? null : Cell.Now.Elapsed, GrainFactory, Time, logger);
        _released = new EarlyReleases(_options.ReleaseLag, Time, AdvanceAsync);
        var claimants = new Claimants(GrainFactory, ServiceProvider.GetRequiredService<IGrainlessRecords>());
        _claims = new LockClaims(new ClaimRows(Key.Key, records, listings), Cell, ApplyAsync, claimants, logger);
        Count();
        if (Cell.Image.State is { HasClaims: true }) ArmFor(now.Elapsed);
    }

    public override async Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        _over = true;
        _claims.Stop();
        Count();
        await WriteReleasedAsync(cancellationToken);
        await base.OnDeactivateAsync(reason, cancellationToken);
    }

    public async Task<LockReply> RenewAsync(RenewLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);
        if (!LockMachine.IsKnown(Cell.Image.State, command.LeaseId) && _memory.Find(command.LeaseId) is { } past) return Refuse(past.Answer);
        return await ApplyAsync(draft => LockMachine.Renew(draft, command));
    }

    public async Task<LockReply> ConvertAsync(ConvertLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);
        var lease = Cell.Image.State?.Holders.FirstOrDefault(one => one.Id == command.LeaseId);
        if (lease is not null && !CalledBy.Current.Owns(lease.By)) return await ApplyAsync(draft => LockMachine.Convert(draft, command));
        var upgrades = lease?.Token == command.FencingToken && command.Mode == LockMode.Exclusive && lease.Mode is LockMode.Shared or LockMode.Upgradeable;
        upgrades &= !Cell.Image.IsVoid(command.FencingToken);
        if (upgrades && _queue.HasOtherUpgrade(command.LeaseId)) return Refuse(LockRefusals.UpgradeConflict());
        if (upgrades && command.Wait > TimeSpan.Zero) return await WaitAsync(_queue.Poll(LockQueueEntry.ForUpgrade(lease!, command), Cell.Now, upgrades: lease!.Token), cancellationToken);

        // Without a lease, the id may be that of somebody who waits for one.
        if (lease is not null) _queue.Answer(command.LeaseId, LockRefusals.Cancelled);
        return await ApplyAsync(draft => LockMachine.Convert(draft, command));
    }

    public async Task<LockReply> BreakAsync(BreakLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);

        // Before the lock can be granted to another caller, the session's owner must be sure to be notified.
        var lease = Cell.Image.State?.Holders.FirstOrDefault(one => one.Token == command.FencingToken);
        if (lease is { IsClaim: true }) return await _claims.BreakAsync(lease, command, cancellationToken);
        if (lease?.Session is not null && await _sessions.TellLostAsync(lease, command.Reason, cancellationToken) is { } refused) return Refuse(refused);
        return await ApplyAsync(draft => LockMachine.Break(draft, command));
    }

    public async Task<LockReply> RevokeAsync(RevokeLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);
        var reply = await ApplyAsync(draft => LockMachine.Revoke(draft, command));
        if (!await _sessions.TellRevokedAsync(() => Cell.Now, cancellationToken)) ArmFor(Cell.Now.Elapsed + NotifyAgain);
        return reply;
    }

    public Task<LockReply> SetPermitsAsync(SetLockPermits command, CancellationToken cancellationToken) => LockRules.Validate(command) is { } invalid
        ? Task.FromResult<LockReply>(Refuse(invalid))
        : ApplyAsync(draft => LockMachine.SetPermits(draft, command));

    public async Task<LockReply> CheckAsync(CheckLock query, CancellationToken cancellationToken)
    {
        var lease = Cell.Image.State?.Holders.FirstOrDefault(one => one.Token == query.FencingToken);
        if (lease?.Session is { } session && await _sessions.HasEndedAsync(session, lease.SessionToken, cancellationToken))
        {
            await ApplyAsync(draft => LockMachine.EndSession(draft, session, lease.SessionToken));
        }

        return await ReadAsync((image, now) => LockMachine.Check(image, query, now));
    }

    public async Task<LockDescription> DescribeAsync(DescribeLock query, CancellationToken cancellationToken)
    {
        var claims = await _claims.ListAsync(query.Waiters, cancellationToken);
        Count();
        var description = await ReadAsync((image, now)
            => LockDescriptions.Describe(Key.Key, image, _queue, _memory, query, now) with { BlockedSince = Cell.BlockedSince });
        return LockDescriptions.AddClaims(description, claims, query);
    }

    public Task<ClaimReply> ClaimAsync(LockClaim claim, CancellationToken cancellationToken)
        => _claims.ClaimAsync(claim, cancellationToken);

    public Task WithdrawAsync(LockClaim claim, CancellationToken cancellationToken) => _claims.WithdrawAsync(claim, cancellationToken);

    public Task<ImmutableArray<ClaimHolder>> FindBlockersAsync(CancellationToken cancellationToken) => _claims.FindBlockersAsync();

    public Task<LockTrace> TraceAsync(CancellationToken cancellationToken) => Cell.ExecuteAsync((image, now)
        => Decide.Keep<LockState, LockTrace>(LockDescriptions.Trace(image, _queue, now)));

    public Task SuspectAsync(string requestId, CancellationToken cancellationToken) => _deadlocks.SuspectAsync(requestId);

    public override async Task WakeAsync(CancellationToken cancellationToken)
    {
        await _sessions.EndEndedAsync(cancellationToken);
        await _claims.LoadAsync();
        await ApplyAsync(LockMachine.Wake);
        await _claims.Running;
    }

    Task ISessionLock.EndSessionAsync(string session, long token) => ApplyAsync(draft => LockMachine.EndSession(draft, session, token));

    Task ISessionLock.MarkLossNotifiedAsync(string leaseId) => ApplyAsync(draft => LockMachine.MarkLossNotified(draft, leaseId));

    Task ISessionLock.ConfirmAsync() => Cell.ReadAsync(static (_, _) => true);

    protected override TimeSpan? NextDue(Moment now) => LockTimes.NextCheck(Cell.Image.State, _retryAt, now);

    protected override async Task SettleAsync()
    {
        await AdvanceAsync();
        try
        {
            if (await _sessions.TellRevokedAsync(() => Cell.Now, CancellationToken.None)) return;
        }
        catch (Exception exception) when (exception is RecordFaultException or TimeoutException or OrleansException)
        {
            LogTellFailed(exception, Key.Key);
        }

        ArmFor(Cell.Now.Elapsed + NotifyAgain);
    }

    private async Task AdvanceAsync()
    {
        // It serves the waiters, and not the caller that has made room.
        ActorsContext.Empty.Enter();
        try
        {
            await ApplyAsync(LockMachine.Advance);
        }
        catch (RecordFaultException)
        {
            // ApplyAsync has notified the waiters. The next call, the timer or the sweeper tries again.
        }
    }

    /// <summary>Makes one decision and commits it. The queue is read at the moment at which the decision is applied.</summary>
    private async Task<LockReply> ApplyAsync(Func<LockDraft, Decision<LockState, LockOutcome>> decide)
    {
        var before = Cell.Now;
        var elapsed = before.Elapsed;
        foreach (var gone in _queue.RemoveAbandoned(elapsed)) Left(gone);
        var ready = _queue.FindReady(elapsed, out var retryAt);
        var turn = new LockContext(ready, _queue.Count + _claims.Waiting, _released.Leases, CalledBy.Current)
        {
            Claims = _claims.Head,
            UnreadySince = _queue.UnreadySince,
        };
        var awaitsGrants = _queue.Count > 0 || Cell.Image.State is { HasClaims: true };
        if (awaitsGrants && Recovery.NextCheck(before) is { } check) retryAt = elapsed + check;
        Decision<LockState, LockOutcome> applied = default;
        var commit = Cell.ExecuteAsync((image, now) => applied = decide(new LockDraft(image, turn, _options, now)));

        // There was no await since the queue was read, so a granted request leaves it before the next decision.
        var decided = _queue.RemoveDecided(applied.Reply);
        foreach (var (entry, _) in decided) _deadlocks.Forget(entry.Request);
        try
        {
            ArmFor(retryAt);
            var outcome = await commit;
            _released.Remove(turn.Released!);
            foreach (var (entry, answer) in decided) entry.Poll.TrySetResult(answer);
            Observe(outcome);
            Count();
            _claims.Continue();
            if (HasWaiters) _sessions.Watch(() => !_over && HasWaiters);
            if (outcome.Granted.Length >= LockQueue.ReadyMax) _ = AdvanceAsync();

            // An outdated activation must not refuse a lease that it does not know, or report an old one. So the store is asked.
            if (outcome.Reply is LockReply.Refused || (outcome.Reply is LockReply.Granted && !applied.Writes)) await Cell.ConfirmAsync();
            return outcome.Reply;
        }
        catch (RecordFaultException fault)
        {
            Fail(fault, decided);
            throw;
        }
        catch (Exception exception)
        {
            // They have left the queue, so nothing else would ever answer them.
            foreach (var (entry, _) in decided) entry.Fail(exception);
            throw;
        }
    }

    private protected override void OnEnded()
    {
        base.OnEnded();
        _claims.Stop();
        _released.Remove(_released.Leases);
        Fail(new RecordFaultException(ActorsErrorCode.Fenced, $"The activation of '{Key}' has ended. Repeat the request."), []);
    }

    /// <summary>A commit has failed, or the activation has ended.</summary>
    private void Fail(RecordFaultException fault, IReadOnlyList<(LockQueueEntry Entry, LockReply Answer)> decided)
    {
        if (fault.Code == ActorsErrorCode.Overloaded)
        {
            // The other waiters stay in the queue: if all of them asked again, the overload would get worse.
            foreach (var (entry, _) in decided) entry.Fail(fault);
            return;
        }

        // The state in memory can no longer be trusted. All waiters ask the next activation, with their tickets and request ids. So do the
        // requests that were about to be granted, and find out whether they were.
        LockQueueEntry[] waiters = [.. decided.Select(one => one.Entry), .. _queue.Clear()];
        Count();
        if (waiters.Length == 0) return;
        LogFaulted(fault, Key.Key, waiters.Length);
        foreach (var entry in waiters) entry.Poll.TrySetResult(new LockReply.Waiting(entry.Ticket, 0));
    }

    /// <summary>Removes a request from the queue, and gives this answer to its poll and to later ones. False if it is not in the queue.</summary>
    private async Task<bool> RemoveAsync(string requestId, LockReply.Refused answer)
    {
        if (_queue.Answer(requestId, answer) is not { } entry) return false;
        if (entry.Upgrades is null) _memory.Add(requestId, new EndedRequest(answer, IsReleased: true));
        Left(entry);
        await AdvanceAsync();
        return true;
    }

    /// <summary>A request has left the queue without a grant.</summary>
    private void Left(LockQueueEntry entry)
    {
        if (entry.Request.Session is { } session && entry.Upgrades is null) _sessions.Leave(session, entry.Request.RequestId);
        _deadlocks.Forget(entry.Request);
    }

    /// <summary>Also looks at the lock at this moment, by the activation's monotonic time.</summary>
    private void ArmFor(TimeSpan? retryAt)
    {
        _retryAt = retryAt;
        Arm();
    }

    private static LockReply.Refused Refuse(Refusal refusal) => Refuse(new LockReply.Refused(refusal));

    private static LockReply.Refused Refuse(LockReply.Refused refused)
    {
        LockInstruments.Refused(refused.Refusal.Code);
        return refused;
    }

    private void Count()
    {
        var holders = _over ? 0 : Cell.Image.State?.Holders.Length ?? 0;
        var waiters = _over ? 0 : _queue.Count + _claims.Waiting;
        _holders.Set(holders);
        _held.Set(holders > 0 ? 1 : 0);
        _waiters.Set(waiters);
        if (waiters == 0 && _contended is null) return;
        var since = LockDescriptions.Earlier(_queue.WaitingSince, _claims.WaitingSince) ?? _contended?.Since;
        var contended = waiters == 0 || since is null ? null : new ContendedLock(Key.Key, since.Value, waiters);
        if (contended == _contended) return;
        localLocks.Set(Key.Key, _contended, contended);
        _contended = contended;
    }

    private void Observe(LockOutcome outcome)
    {
        foreach (var granted in outcome.Granted) LockInstruments.Granted(granted.Mode, granted.Waited);
        if (outcome.Reply is LockReply.Refused refused) LockInstruments.Refused(refused.Refusal.Code);
        foreach (var ended in outcome.Ended)
        {
            _memory.Add(ended);
            LockInstruments.Ended(ended.How);
            if (ended.Session is { } session) _sessions.Leave(session, ended.LeaseId);
            if (ended.How is LockEnd.Expired or LockEnd.SessionEnded) LogLost(Key.Key, ended.Owner, ended.FencingToken, ended.How);
            if (ended.How is LockEnd.Broken or LockEnd.Revoked) LogTaken(Key.Key, ended.Owner, ended.FencingToken, ended.How, ended.Reason);
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The lease {FencingToken} of lock '{Name}', held by '{Owner}', has ended: {How}.")]
    private partial void LogLost(string name, string owner, long fencingToken, LockEnd how);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The lease {FencingToken} of lock '{Name}' was taken away from '{Owner}' ({How}): {Reason}")]
    private partial void LogTaken(string name, string owner, long fencingToken, LockEnd how, string? reason);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The activation of lock '{Name}' can no longer be used. Its {Waiters} waiters ask again and keep their places.")]
    private partial void LogFaulted(Exception exception, string name, int waiters);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lock '{Name}' could not notify a session of a revocation. It will try again.")]
    private partial void LogTellFailed(Exception exception, string name);
}
