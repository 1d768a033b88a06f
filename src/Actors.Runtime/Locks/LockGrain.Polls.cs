namespace Actors.Locks;

/// <content>
/// Acquires. A request that does not wait is answered by its own decision. A request that waits is answered by the decision that grants it,
/// which any other command can cause. So that answer arrives through its entry in the queue.
/// </content>
internal sealed partial class LockGrain
{
    public async Task<LockReply> AcquireAsync(AcquireLock command, CancellationToken cancellationToken)
    {
        if (LockRules.Validate(command) is { } invalid) return Refuse(invalid);
        await _claims.LoadAsync();
        if (RepeatAsync(command) is { } repeat) return await repeat;
        if (Cell.Image.State is not { Holders.IsEmpty: false } && !HasWaiters && command.Ticket is null) RequireRoom();
        if (_queue.Validate(command) is { } refused) return Refuse(refused);
        if (await RefuseModeAsync(command) is { } conflict) return conflict;
        LockSessionRef session = default;
        if (command.Session is { } id)
        {
            (session, var ended) = await _sessions.JoinAsync(id, command.RequestId, cancellationToken);
            if (ended is not null) return Refuse(ended);

            // Meanwhile another attempt of the same request may have been granted, or the request may have been cancelled.
            if (RepeatAsync(command) is { } late) return await late;
        }

        if (command.Wait <= TimeSpan.Zero) return await TryAsync(command, session, cancellationToken);
        var joinedAt = Time.GetTimestamp();
        var reply = await WaitAsync(_queue.Poll(command, Cell.Now, session), cancellationToken);
        if (reply is not LockReply.Granted || command.Session is null || Time.GetElapsedTime(joinedAt) <= JoinTrusted) return reply;
        if (!await _sessions.HasEndedAsync(command.Session, session.Token, cancellationToken)) return reply;

        // The session has ended while the request was in the queue. So its new lease is ended too, and the grant is not reported.
        await ApplyAsync(draft => LockMachine.EndSession(draft, command.Session, session.Token));
        return await DecideAsync(command);
    }

    private Task<LockReply> DecideAsync(AcquireLock command) => ApplyAsync(draft => LockMachine.Acquire(draft, command));

    /// <summary>Answers a request that was granted before or has ended; null if it is new or waits.</summary>
    private Task<LockReply>? RepeatAsync(AcquireLock command) => LockMachine.IsKnown(Cell.Image.State, command.RequestId) ? DecideAsync(command)
        : _memory.FindAnswer(command) is { } past ? Task.FromResult<LockReply>(Refuse(past))
        : null;

    /// <summary>Refuses a request whose mode does not fit the present use of the lock; null if it fits.</summary>
    private async Task<LockReply?> RefuseModeAsync(AcquireLock command)
    {
        if (_queue.ValidateMode(command, Cell.Image.State) is not { } conflict) return null;
        if (Cell.Image.State is not { Holders.IsEmpty: false }) return Refuse(conflict);

        // The lease may have expired, or this activation may be outdated. So the machine decides, and the store confirms it.
        var reply = await DecideAsync(command);
        return reply is LockReply.Refused { Refusal.Code: ActorsErrorCode.LockHeld or ActorsErrorCode.Recovering } ? null : reply;
    }

    /// <summary>Acquires the lock without waiting.</summary>
    private async Task<LockReply> TryAsync(AcquireLock command, LockSessionRef session, CancellationToken cancellationToken)
    {
        // Before the decision, which starts a watch that can end a lease at once.
        var holders = Cell.Image.State?.Holders;
        var reply = await DecideInQueueAsync(command, session);
        if (reply is LockReply.Refused { Refusal.Code: ActorsErrorCode.LockHeld or ActorsErrorCode.Recovering })
        {
            // A running watch may have ended the leases already. So compare the holders, not the result of this call.
            await _sessions.EndEndedAsync(cancellationToken);
            await _sessions.AskAsync(cancellationToken);
            if (Cell.Image.State?.Holders != holders) reply = await DecideInQueueAsync(command, session);
        }

        if (reply is not LockReply.Granted && command.Session is { } id) _sessions.Leave(id, command.RequestId);
        return reply;
    }

    /// <summary>Makes one decision with the request in the queue, so that earlier waiters go first.</summary>
    private Task<LockReply> DecideInQueueAsync(AcquireLock command, LockSessionRef session)
    {
        var now = Cell.Now;
        var entry = _queue.Poll(command, now, session);
        var reply = DecideAsync(command);
        _queue.Leave(entry, now);
        return reply;
    }

    private async Task<LockReply> WaitAsync(LockQueueEntry entry, CancellationToken cancellationToken)
    {
        var poll = entry.Poll;
        var slice = entry.Request.Wait < _options.PollSlice ? entry.Request.Wait : _options.PollSlice;
        _ = AdvanceAsync();
        Count();

        // The request was granted at once and waits only for the commit.
        if (_queue.Find(entry.Request.RequestId) != entry) return await poll.Task;
        if (entry.Request.Scope is not null) _deadlocks.Watch();
        await WaitUpToAsync(poll.Task, slice, cancellationToken);

        // A poll that cannot be closed has its answer, or gets it after the commit of its grant.
        if (poll.Task.IsCompleted || !_queue.Close(entry, poll, Cell.Now.Elapsed)) return await poll.Task;
        cancellationToken.ThrowIfCancellationRequested();
        return new LockReply.Waiting(entry.Ticket, _queue.PositionOf(entry, Cell.Now.Elapsed));
    }
}
