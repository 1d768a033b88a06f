using Actors.Calls;
using Actors.Leases;
using Actors.Records;

namespace Actors.Locks;

/// <summary>The calls to locks. Each is repeated until its deadline, which is safe because all lock commands can be repeated.</summary>
internal sealed class LockCalls(GrainCalls calls, TimeProvider time)
{
    /// <summary>The part of its wait that a holder may add to the TTL: the server's clock may run 5 % faster than this one.</summary>
    private const double WaitedShare = 0.95;

    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);

    /// <summary>Polls until the request is granted, refused or out of time. The last poll does not wait and leaves the queue.</summary>
    internal async Task<LockGrant> AcquireAsync(string name, AcquireLock command, TimeSpan wait, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        var unanswered = false;
        while (true)
        {
            command = command with { Wait = Left(wait, started) };
            var (reply, sent, attempts) = await PollAsync(name, command, cancellationToken).ConfigureAwait(false);
            unanswered |= attempts > 1;
            switch (reply)
            {
                case LockReply.Granted granted:
                    return ToGrant(granted, sent);
                case LockReply.Waiting waiting:
                    command = command with { Ticket = waiting.Ticket };

                    // The activation ended during the poll, perhaps with a grant on its way to the store.
                    unanswered |= waiting.Position == 0;
                    break;
                case LockReply.Refused refused:
                    throw new ActorsException(refused.Refusal) { AttemptUnanswered = unanswered };
            }
        }
    }

    internal async Task<LockGrant> RenewAsync(string name, RenewLock command, CancellationToken cancellationToken)
    {
        var (reply, sent, _) = await SendAsync(name, (grain, attempt) => grain.RenewAsync(command, attempt), TimeSpan.Zero, cancellationToken)
            .ConfigureAwait(false);
        return ToGrant((LockReply.Granted)Accept(reply), sent);
    }

    /// <summary>Polls until the lease is converted, refused or out of time. The last poll does not wait and cancels the conversion.</summary>
    internal async Task<LockGrant> ConvertAsync(string name, ConvertLock command, TimeSpan wait, CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            command = command with { Wait = Left(wait, started) };
            var (reply, sent, _) = await SendAsync(name, (grain, attempt) => grain.ConvertAsync(command, attempt), command.Wait, cancellationToken)
                .ConfigureAwait(false);
            if (Accept(reply) is LockReply.Granted granted) return ToGrant(granted, sent);
        }
    }

    internal Task RevokeAsync(string name, RevokeLock command, CancellationToken cancellationToken)
        => ExecuteAsync(name, (grain, attempt) => grain.RevokeAsync(command, attempt), cancellationToken);

    internal Task SetPermitsAsync(string name, SetLockPermits command, CancellationToken cancellationToken)
        => ExecuteAsync(name, (grain, attempt) => grain.SetPermitsAsync(command, attempt), cancellationToken);

    internal Task ReleaseAsync(string name, ReleaseLock command, CancellationToken cancellationToken)
        => ExecuteAsync(name, (grain, attempt) => grain.ReleaseAsync(command, attempt), cancellationToken);

    internal Task BreakAsync(string name, BreakLock command, CancellationToken cancellationToken)
        => ExecuteAsync(name, (grain, attempt) => grain.BreakAsync(command, attempt), cancellationToken);

    internal async Task<Refusal?> CheckAsync(string name, CheckLock query, CancellationToken cancellationToken)
    {
        var reply = await calls.ReadAsync(attempt => Grain(name).CheckAsync(query, attempt), cancellationToken).ConfigureAwait(false);
        return (reply as LockReply.Refused)?.Refusal;
    }

    internal Task<LockDescription> DescribeAsync(string name, DescribeLock query, CancellationToken cancellationToken)
        => calls.ReadAsync(attempt => Grain(name).DescribeAsync(query, attempt), cancellationToken);

    internal Task<Page<LockDescription>> ListAsync(ListLocks request, CancellationToken cancellationToken)
        => calls.ListAsync(attempt => calls.Grain<ILockIndexGrain>(GrainTypes.LockIndex, "0").ListAsync(request, attempt), cancellationToken);

    private async Task<(LockReply Reply, long Sent, int Attempts)> PollAsync(string name, AcquireLock command, CancellationToken cancellationToken)
    {
        try
        {
            return await SendAsync(name, (grain, attempt) => grain.AcquireAsync(command, attempt), command.Wait, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (ActorsException fault) when (
            fault.Code is ActorsErrorCode.Unavailable or ActorsErrorCode.OutcomeUnknown && command is { Wait.Ticks: > 0, Ticket: { } ticket })
        {
            // There is time left, and the next poll has the same request id. So it is the same request.
            return (new LockReply.Waiting(ticket, 0), 0, int.MaxValue);
        }
    }

    private async Task ExecuteAsync(
        string name, Func<ILockGrain, CancellationToken, Task<LockReply>> call, CancellationToken cancellationToken)
        => Accept((await SendAsync(name, call, TimeSpan.Zero, cancellationToken).ConfigureAwait(false)).Reply);

    private Task<(LockReply Reply, long Sent, int Attempts)> SendAsync(
        string name, Func<ILockGrain, CancellationToken, Task<LockReply>> call, TimeSpan wait, CancellationToken cancellationToken)
    {
        var attempts = 0;
        return calls.InvokeAsync(
            async attempt =>
            {
                var number = ++attempts;

                // Each attempt has its own start: a holder counts from the attempt that was answered.
                var sent = time.GetTimestamp();
                return (await call(Grain(name), attempt).ConfigureAwait(false), sent, number);
            },
            repeatable: true,
            cancellationToken,
            wait);
    }

    /// <summary>How long the next poll may wait.</summary>
    private TimeSpan Left(TimeSpan wait, long started)
    {
        if (wait == Timeout.InfiniteTimeSpan) return Slice;
        return GrainCalls.NextSlice(wait - time.GetElapsedTime(started), Slice);
    }

    private static LockReply Accept(LockReply reply)
        => reply is LockReply.Refused refused ? throw new ActorsException(refused.Refusal) : reply;

    private ILockGrain Grain(string name) => LockRules.ValidateName(name) is { } refusal
        ? throw new ActorsException(refusal)
        : calls.Grain<ILockGrain>(GrainTypes.Lock, name);

    private LockGrant ToGrant(LockReply.Granted granted, long sent)
    {
        var trusted = (granted.Waited * WaitedShare) + granted.Ttl;
        return new LockGrant
        {
            LeaseId = granted.LeaseId,
            FencingToken = granted.FencingToken,
            Ttl = granted.Ttl,
            ExpiresAt = granted.ExpiresAt,
            Deadline = HolderDeadline.After(time, sent, trusted),
            Mode = granted.Mode,
            Revocation = granted.Revocation,
            Replayed = granted.Replayed,
        };
    }
}
