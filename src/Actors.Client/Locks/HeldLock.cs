using Actors.Leases;
using Actors.Sessions;

namespace Actors.Locks;

/// <summary>
/// The state behind a <see cref="LockHandle"/>. Sessions and renewals refer to it and never to the handle, so that a forgotten handle can be
/// collected and its lock released. Handles of one scope can share it.
/// </summary>
internal sealed class HeldLock : IAsyncDisposable
{
    private readonly LockClient _locks;
    private readonly ClientSession? _session;
    private readonly LeaseSignals _signals;
    private readonly LeaseKeeper? _keeper;
    private readonly TimeSpan _ttl;
    private readonly Lock _lock = new();
    private List<ScopedCall>? _calls;
    private int _handles = 1;
    private long _fencingToken;

    /// <summary>For a lease that belongs to the process's session.</summary>
    internal HeldLock(LockClient locks, string name, LockGrant grant, ClientSession session, LeaseSignals signals)
        : this(locks, name, grant, signals) => _session = session;

    /// <summary>For a lease with a TTL of its own, which this renews.</summary>
    internal HeldLock(LockClient locks, string name, LockGrant grant, TimeSpan ttl, TimeProvider time)
        : this(locks, name, grant, new LeaseSignals(name, grant.LeaseId, locks.Logger))
    {
        _ttl = ttl;
        _keeper = new LeaseKeeper(time, ttl, grant.Deadline, RenewAsync, logger: locks.Logger);
    }

    private HeldLock(LockClient locks, string name, LockGrant grant, LeaseSignals signals)
    {
        _locks = locks;
        _signals = signals;
        Name = name;
        LeaseId = grant.LeaseId;
        _fencingToken = grant.FencingToken;
        Mode = grant.Mode;
    }

    internal string Name { get; }

    internal string LeaseId { get; }

    internal long FencingToken => Interlocked.Read(ref _fencingToken);

    internal LockMode Mode { get; private set; }

    internal CancellationToken Lost => _keeper?.Lost ?? _signals.Lost;

    internal CancellationToken RevokeRequested => _signals.Revoked;

    internal LeaseSignals Signals => _signals;

    internal string? Reason => _signals.Reason;

    /// <summary>Notes the call of the first handle, before a scope offers the lease to others.</summary>
    internal void BeginSharing(ScopedCall call)
    {
        call.AddUse();
        lock (_lock) _calls = [call];
    }

    /// <summary>Adds another handle for the same lease; false if it is released or lost, or another task has the newest handle.</summary>
    internal bool TryShare(ScopedCall call)
    {
        lock (_lock)
        {
            if (_calls is not [.., { SurroundsCaller: true }] || Lost.IsCancellationRequested) return false;
            call.AddUse();
            _calls.Add(call);
            _handles++;
            return true;
        }
    }

    /// <summary>Whether a method that has called this code holds the lease.</summary>
    internal bool IsHeldByCaller()
    {
        lock (_lock) return !Lost.IsCancellationRequested && _calls?.Exists(call => call.SurroundsCaller) is true;
    }

    /// <summary>Converts the lease. If the caller cancels, a background call finds out whether the conversion still happened.</summary>
    internal async Task ConvertAsync(LockMode mode, TimeSpan wait, CancellationToken cancellationToken)
    {
        var token = FencingToken;
        try
        {
            Update(await _locks.ConvertLeaseAsync(Name, LeaseId, token, mode, wait, cancellationToken).ConfigureAwait(false));
        }
        catch (Exception exception) when (exception is OperationCanceledException or ActorsException { IsTransient: true })
        {
            _ = CancelConversionAsync(token, mode);
            throw;
        }
    }

    public ValueTask DisposeAsync() => DisposeHandleAsync(call: null);

    /// <summary>Disposes of one handle, which this call has returned. The last one releases the lease.</summary>
    internal async ValueTask DisposeHandleAsync(ScopedCall? call)
    {
        lock (_lock)
        {
            if (call is not null && _calls?.Remove(call) is true) call.EndUse();
            if (--_handles > 0) return;
        }

        var lost = Lost.IsCancellationRequested;
        _signals.Dispose();
        _session?.Remove(_signals);
        if (_keeper is not null) await _keeper.DisposeAsync().ConfigureAwait(false);
        var releasing = _locks.ReleaseAsync(Name, LeaseId, _session);

        // A lost lock needs no release, so do not wait for it: the service may be unreachable.
        if (!lost) await releasing.ConfigureAwait(false);
    }

    private async Task CancelConversionAsync(long token, LockMode mode)
    {
        try
        {
            Update(await _locks.ConvertLeaseAsync(Name, LeaseId, token, mode, TimeSpan.Zero, CancellationToken.None).ConfigureAwait(false));
        }
        catch (ActorsException)
        {
            // The lease is as before, or lost, or unknown. In every case the old token is refused wherever it is checked.
        }
    }

    private void Update(LockGrant grant)
    {
        lock (_lock)
        {
            // A delayed answer may be older than the present grant.
            if (grant.FencingToken < _fencingToken) return;
            _fencingToken = grant.FencingToken;
            Mode = grant.Mode;
        }
    }

    private async Task<long?> RenewAsync(CancellationToken cancellationToken)
    {
        try
        {
            var grant = await _locks.RenewLeaseAsync(Name, LeaseId, _ttl, cancellationToken).ConfigureAwait(false);
            if (grant.Revocation is { } revocation) _signals.Revoke(revocation.Reason);
            return grant.Deadline;
        }
        catch (ActorsException refused) when (refused.Code == ActorsErrorCode.LeaseExpired)
        {
            return null;
        }
    }
}
