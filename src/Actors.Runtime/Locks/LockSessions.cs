using System.Collections.Immutable;
using Actors.Records;
using Actors.Sessions;
using Actors.Telemetry;
using Microsoft.Extensions.Logging;

namespace Actors.Locks;

/// <summary>
/// Connects a lock to the sessions that its leases belong to. It never guesses that a session has ended: the session reports that, and only when
/// its end is durable.
/// </summary>
/// <param name="owner">The lock.</param>
/// <param name="local">The sessions on this silo.</param>
/// <param name="grains">Finds sessions.</param>
/// <param name="time">The clock for pauses.</param>
/// <param name="logger">Logs failed calls, which are repeated.</param>
internal sealed partial class LockSessions(ISessionLock owner, LocalSessions local, IGrainFactory grains, TimeProvider time, ILogger logger)
{
    private const string ConfirmReason = "Another caller wants the lock. Release the lease if it is no longer held.";

    private static readonly TimeSpan Slice = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PauseAfterFault = TimeSpan.FromMilliseconds(500);

    private readonly HashSet<(string Session, long Token)> _watched = [];
    private readonly HashSet<string> _told = [];

    // Leases that were read from the record. Another activation may have answered their release early, and lost it.
    private readonly HashSet<string> _unsure = [.. owner.Leases.Where(lease => lease.Session is not null).Select(lease => lease.Id)];

    /// <summary>Joins a session: returns the session, or why the lease cannot belong to it.</summary>
    internal async Task<(LockSessionRef Session, LockReply.Refused? Refused)> JoinAsync(string session, string leaseId, CancellationToken cancellationToken)
    {
        var join = new JoinSession(owner.Name, leaseId);
        var joined = local.TryJoin(session, join) as SessionReply ?? await Grain(session).JoinAsync(join, cancellationToken);
        return joined switch
        {
            SessionReply.Open open => (new LockSessionRef(open.Token, open.Ttl), null),
            SessionReply.Refused refused => (default, new LockReply.Refused(refused.Refusal)),
            _ => throw new InvalidOperationException($"Unexpected reply from a session: '{joined}'."),
        };
    }

    /// <summary>Leaves a session without waiting. If the call is lost, the session counts one lease too many.</summary>
    internal void Leave(string session, string leaseId)
    {
        var leave = new LeaveSession(owner.Name, leaseId);
        if (!local.TryLeave(session, leave)) _ = Grain(session).LeaveAsync(leave, CancellationToken.None);
    }

    /// <summary>
    /// Notifies a lease's owner that the lease is lost. Returns null when that is durable or the session has ended, otherwise why the session takes no
    /// notes now.
    /// </summary>
    internal Task<LockReply.Refused?> TellLostAsync(LockLease lease, string reason, CancellationToken cancellationToken)
        => NoteAsync(lease, SessionNoteKind.Lost, reason, cancellationToken);

    /// <summary>Asks a session whether it has ended.</summary>
    internal Task<bool> HasEndedAsync(string session, long token, CancellationToken cancellationToken)
        => HasEndedAsync(session, token, TimeSpan.Zero, cancellationToken);

    /// <summary>Asks every session once, and ends the leases of those that have ended.</summary>
    internal async Task EndEndedAsync(CancellationToken cancellationToken)
    {
        foreach (var lease in owner.Leases.Where(lease => lease.Session is not null).DistinctBy(lease => (lease.Session, lease.SessionToken)))
        {
            if (await HasEndedAsync(lease.Session!, lease.SessionToken, cancellationToken)) await owner.EndSessionAsync(lease.Session!, lease.SessionToken);
        }
    }

    /// <summary>
    /// Another caller wants the lock: asks the owners to release the leases that they no longer hold. Once per activation is enough, because a release
    /// that this activation answers is either written by it or lost with it.
    /// </summary>
    internal async Task AskAsync(CancellationToken cancellationToken)
    {
        if (_unsure.Count == 0) return;
        foreach (var lease in owner.Leases.Where(lease => _unsure.Contains(lease.Id)))
        {
            // Removed first, because the watch of each session comes here, and each lease needs only one question.
            if (!_unsure.Remove(lease.Id)) continue;
            var asked = false;
            try
            {
                asked = await NoteAsync(lease, SessionNoteKind.Confirm, ConfirmReason, cancellationToken) is null;
            }
            finally
            {
                if (!asked) _unsure.Add(lease.Id);
            }
        }
    }

    /// <summary>Watches the sessions of the present leases while <paramref name="wanted"/> is true, so that their end is known at once.</summary>
    internal void Watch(Func<bool> wanted)
    {
        foreach (var lease in owner.Leases)
        {
            if (lease.Session is not null && _watched.Add((lease.Session, lease.SessionToken))) _ = WatchAsync(lease, wanted);
        }
    }

    /// <summary>
    /// Notifies sessions of revoked leases, and after the grace period that the lease is lost; it ends a TTL after that. False if a session takes no
    /// notes now.
    /// </summary>
    internal async Task<bool> TellRevokedAsync(Func<Moment> now, CancellationToken cancellationToken)
    {
        var all = true;
        foreach (var lease in owner.Leases.Where(lease => lease is { Session: not null, Revocation: not null, IsLossNotified: false }))
        {
            var lost = LockTimes.IsGraceOver(lease, now());
            if (!lost && _told.Contains(lease.Id)) continue;
            if (await NoteAsync(lease, lost ? SessionNoteKind.Lost : SessionNoteKind.Revoked, lease.Revocation!.Reason, cancellationToken) is not null) all = false;
            else if (lost) await owner.MarkLossNotifiedAsync(lease.Id);
            else _told.Add(lease.Id);
        }

        return all;
    }

    private async Task WatchAsync(LockLease lease, Func<bool> wanted)
    {
        Traces.Leave();
        try
        {
            while (wanted() && owner.Leases.Any(other => other.Session == lease.Session && other.SessionToken == lease.SessionToken))
            {
                try
                {
                    await AskAsync(CancellationToken.None);
                    if (await HasEndedAsync(lease.Session!, lease.SessionToken, Slice, CancellationToken.None))
                    {
                        await owner.EndSessionAsync(lease.Session!, lease.SessionToken);
                        return;
                    }

                    await owner.ConfirmAsync();
                }
                catch (Exception exception) when (exception is RecordFaultException or TimeoutException or OrleansException)
                {
                    LogWatchFailed(exception, owner.Name, lease.Session!);
                    await Task.Delay(PauseAfterFault, time);
                }
            }
        }
        finally
        {
            _watched.Remove((lease.Session!, lease.SessionToken));
        }
    }

    private async Task<bool> HasEndedAsync(string session, long token, TimeSpan wait, CancellationToken cancellationToken)
        => await Grain(session).WatchAsync(new WatchSession(token, wait), cancellationToken)
            is SessionReply.Refused { Refusal.Code: ActorsErrorCode.SessionEnded };

    private async Task<LockReply.Refused?> NoteAsync(LockLease lease, SessionNoteKind kind, string reason, CancellationToken cancellationToken)
    {
        var reply = await Grain(lease.Session!).NoteAsync(new NoteForSession(lease.SessionToken, owner.Name, lease.Id, kind, reason), cancellationToken);
        return reply is SessionReply.Refused { Refusal: { Code: not ActorsErrorCode.SessionEnded } refusal } ? new LockReply.Refused(refusal) : null;
    }

    private ISessionGrain Grain(string session) => grains.GetRecordGrain<ISessionGrain>(GrainTypes.Session, session);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Lock '{Name}' could not ask the session '{Session}' whether it has ended. It will try again.")]
    private partial void LogWatchFailed(Exception exception, string name, string session);
}

/// <summary>A lock as its sessions need it.</summary>
internal interface ISessionLock
{
    string Name { get; }

    ImmutableArray<LockLease> Leases { get; }

    /// <summary>Ends the leases of a session that has ended.</summary>
    Task EndSessionAsync(string session, long token);

    /// <summary>Records that a lease's session was notified of the loss.</summary>
    Task MarkLossNotifiedAsync(string leaseId);

    /// <summary>Makes sure that no other activation has written, so that the leases are current.</summary>
    Task ConfirmAsync();
}
