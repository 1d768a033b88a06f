using Actors.Calls;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Sessions;

/// <summary>Opens, renews and ends sessions, for callers that manage them themselves. Calls are repeated until their deadline.</summary>
/// <example>
/// <code>
/// var id = Guid.NewGuid().ToString();
/// await actors.Sessions.OpenAsync(id, new OpenSession { Owner = "me", Ttl = TimeSpan.FromSeconds(30) });
/// var request = new AcquireLock { RequestId = Guid.NewGuid().ToString(), Owner = "me", Session = id };
/// await actors.Locks.AcquireLeaseAsync("import", request, wait: TimeSpan.Zero);
///
/// var renewed = await actors.Sessions.RenewAsync(id, seenNote: 0);                      // Also returns the new notes.
/// var heard = await actors.Sessions.ListenAsync(id, seenNote: 0, wait: TimeSpan.Zero);  // Waits for notes, and does not renew.
/// var session = await actors.Sessions.DescribeAsync(id);
/// var open = await actors.Sessions.ListAsync(new ListSessions());
/// await actors.Sessions.EndAsync(id);
/// </code>
/// </example>
public sealed class SessionClient(GrainCalls calls, TimeProvider time)
{
    /// <inheritdoc cref="GrainCalls.Logger"/>
    internal ILogger Logger => calls.Logger;

    /// <summary>Opens a session, or finds it open if this is a repeat. The owner may trust it for its TTL, counted from before this call.</summary>
    /// <param name="sessionId">The id: 1 to 512 bytes of UTF-8 without control characters and '/'. Generate a new random one for each session.</param>
    /// <param name="command">The owner and the TTL of the session.</param>
    /// <param name="cancellationToken">Stops waiting for the answer. The session may still be opened.</param>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SessionEnded"/>: a session with this id has ended. Or another refusal.</exception>
    public async Task<SessionReply.Open> OpenAsync(string sessionId, OpenSession command, CancellationToken cancellationToken = default)
        => (await OpenSentAsync(sessionId, command, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>Renews a session. The owner may trust it for its TTL, counted from before this call.</summary>
    /// <param name="sessionId">The id of the session.</param>
    /// <param name="seenNote">The last note that the owner has handled. Notes up to it are deleted.</param>
    /// <param name="cancellationToken">Stops waiting for the answer. The session may still be renewed.</param>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SessionEnded"/>: stop the work that its leases protect. Or another refusal.</exception>
    public async Task<SessionReply.Open> RenewAsync(string sessionId, long seenNote = 0, CancellationToken cancellationToken = default)
        => (await RenewSentAsync(sessionId, seenNote, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>Ends a session and all its leases. Can be repeated.</summary>
    /// <exception cref="ActorsException">The id is invalid, another caller has opened the session, or the outcome is unknown.</exception>
    public async Task EndAsync(string sessionId, CancellationToken cancellationToken = default)
    {
        var grain = Grain(sessionId);
        var reply = await calls.InvokeAsync(attempt => grain.EndAsync(new EndSession(), attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        if (reply is SessionReply.Refused refused) throw new ActorsException(refused.Refusal);
    }

    /// <summary>Returns the notes after the last one that the owner has seen, as soon as there are any or the wait is over. Does not renew the session.</summary>
    /// <exception cref="ActorsException"><see cref="ActorsErrorCode.SessionEnded"/>, or another refusal.</exception>
    public async Task<SessionReply.Open> ListenAsync(string sessionId, long seenNote, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        var grain = Grain(sessionId);
        var started = time.GetTimestamp();
        while (true)
        {
            var slice = GrainCalls.NextSlice(wait - time.GetElapsedTime(started), SessionRules.WaitMax);
            var request = new ListenToSession(seenNote, slice);
            var reply = await calls.ReadAsync(attempt => grain.ListenAsync(request, attempt), cancellationToken, slice).ConfigureAwait(false);
            var open = Accept(reply);
            if (!open.Notes.IsEmpty || slice <= TimeSpan.Zero) return open;
        }
    }

    /// <summary>Describes a session; null if it has no record.</summary>
    /// <exception cref="ActorsException">The id is invalid, or the service does not answer.</exception>
    public Task<SessionDescription?> DescribeAsync(string sessionId, CancellationToken cancellationToken = default)
        => calls.ReadAsync(Grain(sessionId).DescribeAsync, cancellationToken);

    /// <summary>Returns one page of open sessions, ordered by id.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the service does not respond.</exception>
    public Task<Page<SessionDescription>> ListAsync(ListSessions request, CancellationToken cancellationToken = default)
        => calls.ListAsync(attempt => calls.Grain<ISessionIndexGrain>(GrainTypes.SessionIndex, "0").ListAsync(request, attempt), cancellationToken);

    /// <summary>Opens a session, and returns when the answered attempt was sent.</summary>
    internal Task<(SessionReply.Open Reply, long Sent)> OpenSentAsync(string sessionId, OpenSession command, CancellationToken cancellationToken)
        => SendAsync(sessionId, (grain, attempt) => grain.OpenAsync(command, attempt), cancellationToken);

    /// <summary>Renews a session, and returns when the answered attempt was sent.</summary>
    internal Task<(SessionReply.Open Reply, long Sent)> RenewSentAsync(string sessionId, long seenNote, CancellationToken cancellationToken)
        => SendAsync(sessionId, (grain, attempt) => grain.RenewAsync(new RenewSession(seenNote), attempt), cancellationToken);

    private async Task<(SessionReply.Open Reply, long Sent)> SendAsync(
        string sessionId, Func<ISessionGrain, CancellationToken, Task<SessionReply>> call, CancellationToken cancellationToken)
    {
        var grain = Grain(sessionId);
        var (reply, sent) = await calls.InvokeTimedAsync(attempt => call(grain, attempt), time, cancellationToken).ConfigureAwait(false);
        return (Accept(reply), sent);
    }

    private static SessionReply.Open Accept(SessionReply reply) => reply switch
    {
        SessionReply.Open open => open,
        SessionReply.Refused refused => throw new ActorsException(refused.Refusal),
        _ => throw new InvalidOperationException($"Unexpected reply from a session: '{reply}'."),
    };

    private ISessionGrain Grain(string sessionId) => SessionRules.ValidateName(sessionId) is { } refusal
        ? throw new ActorsException(refusal)
        : calls.Grain<ISessionGrain>(GrainTypes.Session, sessionId);
}
