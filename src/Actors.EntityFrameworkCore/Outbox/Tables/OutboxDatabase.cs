using System.Data.Common;
using System.Diagnostics.CodeAnalysis;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>One database with an outbox, which the relay reaches each time through a new context.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no wait handle, and a query can outlast its shard.")]
internal abstract class OutboxDatabase
{
    /// <summary>The application needs the rest of its pool.</summary>
    private const int ConnectionsMax = 4;

    private readonly SemaphoreSlim _connections = new(ConnectionsMax);

    internal DatabaseReach Reach => Facts.Reach;

    /// <inheritdoc cref="DatabaseFacts.IsShared"/>
    internal bool IsShared => Facts.IsShared;

    /// <summary>Names it in the log.</summary>
    internal abstract string Name { get; }

    /// <summary>Names it for an operator, who knows the outbox.</summary>
    internal virtual string Label => "the database";

    /// <summary>The only tenant that has it, or null.</summary>
    internal virtual string? Tenant => null;

    /// <summary>Whether it should have the table. If not, a failure to read it is no fault.</summary>
    internal virtual bool IsExpected => true;

    internal abstract DatabaseFacts Facts { get; }

    /// <summary>The pause between two sweeps that find little.</summary>
    internal virtual TimeSpan SweepPeriod => OutboxRelay.SweepPeriod;

    /// <summary>Says that the application has an open connection to the database, and waits for a query of the outbox.</summary>
    internal virtual void NoteAnswer()
    {
    }

    /// <summary>Call it when the table may have got a message that only a sweep finds.</summary>
    internal virtual void NoteActivity()
    {
    }

    /// <summary>Runs the count that precedes the sweeps. Returns when there may be something to sweep.</summary>
    /// <param name="count">Returns what the table holds, or null if it cannot be read.</param>
    /// <param name="stopping">Ends the wait.</param>
    internal virtual Task WaitForWorkAsync(Func<Task<OutboxCensus?>> count, CancellationToken stopping) => count();

    /// <summary>For commands of EF Core.</summary>
    internal virtual Task<T> QueryAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
        => UseAsync(query, cancellationToken);

    /// <summary>For commands that bypass EF Core.</summary>
    internal Task<T> UseOpenAsync<T>(Func<DbContext, DbConnection, CancellationToken, Task<T>> use, CancellationToken cancellationToken)
    {
        return UseAsync(ConnectAsync, cancellationToken);

        async Task<T> ConnectAsync(DbContext context, CancellationToken token)
        {
            await context.Database.OpenConnectionAsync(token).ConfigureAwait(false);
            try
            {
                return await use(context, context.Database.GetDbConnection(), token).ConfigureAwait(false);
            }
            finally
            {
                // A pooled context would keep its connection open for the application's next request.
                await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            }
        }
    }

    protected abstract Task<T> WithContextAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken);

    private async Task<T> UseAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
    {
        await _connections.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return await WithContextAsync(UseUnpooledAsync, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _connections.Release();
        }

        async Task<T> UseUnpooledAsync(DbContext context, CancellationToken token)
        {
            using var unpooled = UnpooledSqlite.Begin(context);
            return await query(context, token).ConfigureAwait(false);
        }
    }
}

/// <summary>A command of the relay. Its token also ends it after a deadline.</summary>
internal delegate Task<T> DatabaseQuery<T>(DbContext context, CancellationToken cancellationToken);
