using System.Data.Common;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The connections that all outboxes of a host have open to their tenants' databases. The README above this folder has the rules.
/// </summary>
internal sealed partial class ConnectionBudget : IDisposable
{
    internal const int ConnectionsMax = 16;

    /// <summary>The rest is kept for the first connection of each database that answers.</summary>
    internal const int ExtrasMax = ConnectionsMax / 2;

    /// <summary>A database that holds a connection for longer, and then has no answer, is slow.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>Longer than the pause between two sweeps, so that a database in use keeps its connection.</summary>
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan CheckPeriod = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly List<ConnectionLease> _granted = [];
    private readonly LinkedList<ConnectionLease> _waiting = [];
    private readonly List<IdleConnection> _idle = [];
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly ITimer _checks;
    private bool _isDisposed;

    internal ConnectionBudget(TimeProvider clock, ILogger logger)
    {
        _clock = clock;
        _logger = logger;
        using var unshared = ExecutionContext.SuppressFlow();
        _checks = clock.CreateTimer(_ => Check(), state: null, CheckPeriod, CheckPeriod);
    }

    public void Dispose()
    {
        _checks.Dispose();
        lock (_gate) _isDisposed = true;
        CloseIdle(TimeSpan.Zero);
    }

    /// <summary>Waits for the right to have one connection open. Give it back with <see cref="Return"/>.</summary>
    internal async Task<ConnectionLease> TakeAsync(Borrower borrower, CancellationToken cancellationToken)
    {
        var lease = new ConnectionLease(borrower);
        lock (_gate)
        {
            _waiting.AddLast(lease);
            Grant();
        }

        try
        {
            await lease.Granted.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            if (Withdraw(lease)) throw;
        }

        Close(lease.Evicted);
        return lease;
    }

    /// <summary>Ends a lease. Its connection is kept for the next query, or closed.</summary>
    internal void Return(ConnectionLease lease, bool isReusable)
    {
        var kept = isReusable ? lease.Connection : null;
        if (!isReusable) Close(lease.Connection);
        lock (_gate)
        {
            _granted.Remove(lease);
            lease.Borrower.IsSlow = IsOverdue(lease) && !lease.IsAnswered;
            if (lease.IsFirst) lease.Borrower.HasFirst = false;
            if (kept is not null) _idle.Add(new IdleConnection(lease.Borrower, kept, _clock.GetTimestamp()));
            Grant();
            if (!_isDisposed) return;
        }

        CloseIdle(TimeSpan.Zero);
    }

    /// <summary>Lets a database have its first connection again, so that it does not wait behind those that hang.</summary>
    internal void NoteAnswer(Borrower borrower)
    {
        lock (_gate)
        {
            borrower.IsSlow = false;
            Grant();
        }
    }

    private bool IsOverdue(ConnectionLease lease) => _clock.GetElapsedTime(lease.GrantedAt) >= Patience;

    /// <summary>Returns false if the lease has been granted meanwhile.</summary>
    private bool Withdraw(ConnectionLease lease)
    {
        lock (_gate) return _waiting.Remove(lease);
    }

    /// <summary>Serves those that wait in their order, and passes those that would need one extra connection too many.</summary>
    private void Grant()
    {
        var extras = _granted.Count(lease => !lease.IsFirst);
        var next = _waiting.First;
        while (next is { } place && _granted.Count < ConnectionsMax)
        {
            next = place.Next;
            var lease = place.Value;
            var isFirst = lease.Borrower.MayHaveFirst;
            if (!isFirst && extras >= ExtrasMax) continue;

            if (isFirst) lease.Borrower.HasFirst = true;
            else extras++;
            _waiting.Remove(place);
            Begin(lease, isFirst);
        }
    }

    private void Begin(ConnectionLease lease, bool isFirst)
    {
        // The newest, so that connections that are no longer needed grow old.
        var own = _idle.FindLastIndex(idle => idle.Borrower == lease.Borrower);
        var isFull = _granted.Count + _idle.Count >= ConnectionsMax;
        if (own >= 0) lease.Connection = TakeIdle(own);
        else if (isFull) lease.Evicted = TakeIdle(0);

        lease.IsFirst = isFirst;
        lease.GrantedAt = _clock.GetTimestamp();
        _granted.Add(lease);
        lease.Granted.SetResult();
    }

    private DbConnection TakeIdle(int index)
    {
        var connection = _idle[index].Connection;
        _idle.RemoveAt(index);
        return connection;
    }

    private void Check()
    {
        RevokeOverdue();
        CloseIdle(IdleTime);
    }

    /// <summary>Makes room for the databases that answer, if slow ones keep them waiting.</summary>
    private void RevokeOverdue()
    {
        lock (_gate)
        {
            var overdue = _granted.FindAll(lease => lease.IsFirst && IsOverdue(lease));
            var slow = _granted.Count(IsOverdue);
            var isNeeded = _waiting.Any(lease => lease.Borrower.MayHaveFirst);
            if (!isNeeded || slow <= ExtrasMax) return;

            foreach (var lease in overdue) lease.Revoke();
        }
    }

    private void CloseIdle(TimeSpan age)
    {
        List<DbConnection> old = [];
        lock (_gate)
        {
            while (_idle.Count > 0 && _clock.GetElapsedTime(_idle[0].Since) >= age) old.Add(TakeIdle(0));
        }

        foreach (var connection in old) Close(connection);
    }

    private void Close(DbConnection? connection)
    {
        try
        {
            connection?.Dispose();
        }
        catch (Exception exception)
        {
            LogNotClosed(_logger, exception);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The outbox could not close a connection to a tenant's database.")]
    private static partial void LogNotClosed(ILogger logger, Exception exception);

    private sealed record IdleConnection(Borrower Borrower, DbConnection Connection, long Since);
}
