using Actors.Leases;
using Actors.Telemetry;

namespace Actors.Sessions;

/// <summary>
/// A session that this process keeps. One renewal per third of the TTL keeps all its leases, and one poll waits for notes while it has any.
/// </summary>
internal sealed class ClientSession : IAsyncDisposable
{
    private static readonly Backoff Retries = new(TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(5));
    private static readonly TimeSpan ListenPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan EndTimeout = TimeSpan.FromSeconds(2);

    private readonly SessionClient _sessions;
    private readonly Func<ClientSession, SessionNote, Task> _release;
    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Subject, string LeaseId), LeaseSignals> _leases = [];
    private readonly CancellationTokenSource _ended = new();
    private readonly LeaseKeeper _keeper;
    private long _seenNote;
    private bool _listening;

    private ClientSession(
        SessionClient sessions, Func<ClientSession, SessionNote, Task> release, string id, TimeSpan ttl, long sent, TimeProvider time)
    {
        _sessions = sessions;
        _release = release;
        _time = time;
        Id = id;
        _keeper = new LeaseKeeper(time, ttl, HolderDeadline.After(time, sent, ttl), RenewAsync);
        _keeper.Lost.Register(LoseAll);
    }

    internal string Id { get; }

    /// <summary>Whether the session can take no more leases.</summary>
    internal bool HasEnded => _ended.IsCancellationRequested || _keeper.Lost.IsCancellationRequested;

    internal static async Task<ClientSession> OpenAsync(
        SessionClient sessions, Func<ClientSession, SessionNote, Task> release, OpenSession command, TimeProvider time)
    {
        // All callers of the process share the session.
        ActorsContext.Empty.Enter();
        var id = Guid.NewGuid().ToString("N");
        var (open, sent) = await sessions.OpenSentAsync(id, command, CancellationToken.None).ConfigureAwait(false);
        return new ClientSession(sessions, release, id, open.Ttl, sent, time);
    }

    /// <summary>Adds a lease. Must be called before the lease is requested, so that no note about it is missed.</summary>
    internal LeaseSignals Add(string subject, string leaseId)
    {
        var lease = new LeaseSignals(subject, leaseId, _sessions.Logger);
        lock (_lock)
        {
            _leases.Add(lease.Key, lease);
            if (!_listening)
            {
                _listening = true;
                _ = Task.Run(ListenAsync);
            }
        }

        // The session may have been lost before the lease was in the list.
        if (HasEnded) lease.Lose();
        return lease;
    }

    /// <summary>Removes a lease that was released or never granted.</summary>
    internal void Remove(LeaseSignals lease)
    {
        lock (_lock) _leases.Remove(lease.Key);
    }

    /// <summary>The service has reported that the session has ended.</summary>
    internal void End() => _keeper.End();

    /// <summary>
    /// Repeats a release until it succeeds or the session ends. Otherwise the session would keep the lease for as long as it lives.
    /// </summary>
    internal async Task RetryAsync(Func<Task<bool>> release)
    {
        Traces.Leave();
        for (var attempts = 1; ; attempts++)
        {
            await Task.Delay(Retries.After(attempts), _time, _ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (HasEnded || await release().ConfigureAwait(false)) return;
        }
    }

    /// <summary>Notifies the remaining holders, then ends the session. If the service does not answer, the session ends with its TTL.</summary>
    public async ValueTask DisposeAsync()
    {
        await _keeper.DisposeAsync().ConfigureAwait(false);
        LoseAll();
        using var late = new CancellationTokenSource(EndTimeout, _time);
        try
        {
            await _sessions.EndAsync(Id, late.Token).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is ActorsException or OperationCanceledException)
        {
            // The session is no longer renewed, so it expires.
        }
    }

    private async Task<long?> RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            var (open, sent) = await _sessions.RenewSentAsync(Id, Interlocked.Read(ref _seenNote), cancellationToken).ConfigureAwait(false);
            Handle(open);
            return HolderDeadline.After(_time, sent, open.Ttl);
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.SessionEnded)
        {
            return null;
        }
    }

    private async Task ListenAsync()
    {
        Traces.Leave();
        while (ShouldListen())
        {
            try
            {
                Handle(await _sessions.ListenAsync(Id, Interlocked.Read(ref _seenNote), SessionRules.WaitMax, _ended.Token).ConfigureAwait(false));
            }
            catch (ActorsException refused) when (refused.Code == ActorsErrorCode.SessionEnded)
            {
                End();
            }
            catch (Exception exception) when (exception is ActorsException or OperationCanceledException)
            {
                // Renewals also carry the notes. The poll only delivers them sooner.
                await Task.Delay(ListenPause, _time, _ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    private bool ShouldListen()
    {
        lock (_lock) return _listening = _leases.Count > 0 && !HasEnded;
    }

    private void Handle(SessionReply.Open open)
    {
        lock (_lock)
        {
            foreach (var note in open.Notes.Where(note => note.Sequence > _seenNote))
            {
                _seenNote = note.Sequence;
                var held = _leases.TryGetValue((note.Subject, note.LeaseId), out var lease);
                if (note.Kind == SessionNoteKind.Confirm && !held) _ = Task.Run(() => _release(this, note));
                if (note.Kind == SessionNoteKind.Lost) lease?.Lose(note.Reason);
                if (note.Kind == SessionNoteKind.Revoked) lease?.Revoke(note.Reason);
            }
        }
    }

    /// <summary>Notifies the holders of all leases. Their tokens are cancelled when this returns.</summary>
    internal void LoseAll()
    {
        // Under the lock, so that a second caller does not return before the first has notified them. No holder's code runs here.
        lock (_lock)
        {
            foreach (var lease in _leases.Values) lease.Lose();
            _leases.Clear();
        }

        _ = _ended.CancelAsync();
    }
}
