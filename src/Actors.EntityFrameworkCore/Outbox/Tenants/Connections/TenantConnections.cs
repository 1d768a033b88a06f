using System.Data;
using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Runs the queries of one tenant's database on connections of the budget. The application has a pool for each database, in which
/// the queries of hundreds would leave more connections than a server allows.
/// </summary>
internal sealed partial class TenantConnections(ConnectionBudget budget, TimeProvider time, ILogger logger, Func<string> name)
{
    /// <summary>Npgsql never forgets a connection string, so a password that keeps changing would fill the memory.</summary>
    private const int LoginsMax = 16;

    /// <summary>The failure of a copy can have been the database's, so the application's pool is used only this long.</summary>
    private static readonly TimeSpan PoolTime = TimeSpan.FromMinutes(10);

    private readonly Borrower _borrower = new();
    private readonly Lock _gate = new();

    /// <summary>The hashes of the connection strings that copies have had.</summary>
    private readonly HashSet<int> _logins = [];

    private long? _copyFailedAt;
    private int _hasWarned;

    /// <summary>Says whether another query is likely to follow. If not, the connection is closed at once.</summary>
    internal Func<bool> IsInUse { get; init; } = static () => false;

    private bool NeedsPool
    {
        get
        {
            lock (_gate)
            {
                if (_logins.Count > LoginsMax) return true;
                return _copyFailedAt is { } failedAt && time.GetElapsedTime(failedAt) < PoolTime;
            }
        }
    }

    /// <inheritdoc cref="OutboxDatabase.NoteAnswer"/>
    internal void NoteAnswer() => budget.NoteAnswer(_borrower);

    /// <summary>Runs a query, which may be cancelled and run a second time.</summary>
    internal async Task<T> UseAsync<T>(DbContext context, DatabaseQuery<T> query, CallDeadline deadline)
    {
        // SQLite has no server, and the relay's connections to it bypass the pool anyway.
        if (Providers.Of(context) is Provider.Sqlite or Provider.InMemory)
        {
            deadline.BeginQuery();
            return await query(context, deadline.Token).ConfigureAwait(false);
        }

        while (true)
        {
            deadline.Suspend();
            var lease = await budget.TakeAsync(_borrower, deadline.Token).ConfigureAwait(false);
            var isReusable = false;
            try
            {
                deadline.BeginQuery();
                using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, lease.Revoked);
                var result = await RunAsync(context, query, lease, cancellation.Token).ConfigureAwait(false);
                lease.IsAnswered = true;
                var isSound = lease.Connection?.State == ConnectionState.Open && !cancellation.IsCancellationRequested;
                isReusable = isSound && IsInUse();
                return result;
            }
            catch (Exception) when (lease.Revoked.IsCancellationRequested && !deadline.Token.IsCancellationRequested)
            {
                LogRevoked(logger, name());
            }
            finally
            {
                budget.Return(lease, isReusable);
            }
        }
    }

    private static bool IsTransient(Exception? exception) => exception switch
    {
        null => false,
        DbException { IsTransient: true } or TimeoutException => true,
        _ => IsTransient(exception.InnerException),
    };

    private async Task<T> RunAsync<T>(DbContext context, DatabaseQuery<T> query, ConnectionLease lease, CancellationToken cancellationToken)
    {
        if (NeedsPool) return await RunInPoolAsync(context, query, lease, cause: null, cancellationToken).ConfigureAwait(false);

        Exception? failure;
        using (var swap = new ConnectionSwap(context))
        {
            failure = await TryConnectAsync(swap, lease, cancellationToken).ConfigureAwait(false);
            if (failure is null) return await query(context, cancellationToken).ConfigureAwait(false);
        }

        // If the database is at fault, this throws too.
        var result = await RunInPoolAsync(context, query, lease, failure, cancellationToken).ConfigureAwait(false);
        lock (_gate) _copyFailedAt = time.GetTimestamp();
        return result;
    }

    /// <summary>Gives the context an open connection of the budget. Returns the failure if only the application's own may work.</summary>
    private async Task<Exception?> TryConnectAsync(ConnectionSwap swap, ConnectionLease lease, CancellationToken cancellationToken)
    {
        try
        {
            if (lease.Connection is { } open) swap.Use(open);
            else await OpenAsync(swap, lease, cancellationToken).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception) when (!IsTransient(exception) && !cancellationToken.IsCancellationRequested)
        {
            return exception;
        }
    }

    private async Task OpenAsync(ConnectionSwap swap, ConnectionLease lease, CancellationToken cancellationToken)
    {
        var copy = lease.Connection = await swap.CopyAsync(cancellationToken).ConfigureAwait(false);
        lock (_gate) _logins.Add(StringComparer.Ordinal.GetHashCode(copy.ConnectionString));
        await swap.OpenAsync(copy, cancellationToken).ConfigureAwait(false);
    }

    private async Task<T> RunInPoolAsync<T>(
        DbContext context, DatabaseQuery<T> query, ConnectionLease lease, Exception? cause, CancellationToken cancellationToken)
    {
        if (lease.Connection is { } unused) await unused.DisposeAsync().ConfigureAwait(false);
        lease.Connection = null;
        var result = await query(context, cancellationToken).ConfigureAwait(false);
        if (Interlocked.Exchange(ref _hasWarned, 1) == 0) LogPooled(logger, cause, name());
        return result;
    }

    [LoggerMessage(Level = LogLevel.Debug, Message = "{Database} is slow, so its query has made room for others, and is repeated.")]
    private static partial void LogRevoked(ILogger logger, string database);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Database} cannot be used through a copy of its connection, or its password keeps changing. So the outbox uses the "
            + "application's pool, which keeps connections open. Give that pool a short idle lifetime.")]
    private static partial void LogPooled(ILogger logger, Exception? exception, string database);
}
