using System.Data;
using System.Data.Common;
using Actors.Participant;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>A transaction of a context that has locked the receipt of a request.</summary>
internal sealed partial class ReceiptTransaction(
    IDbContextTransaction transaction, ReceiptTable receipts, string id, bool isNew, CancellationToken cancellationToken) : ILockedReceipts
{
    private const string LogCategory = "Actors.EntityFrameworkCore.Receipts";
    private const string BeforeWork = "actors_before_work";

    public bool IsNew => isNew;

    public async Task<StepOutcome> LockStepAsync(string stepId)
    {
        await receipts.LockOrAddAsync(stepId).ConfigureAwait(false);
        return await receipts.ReadOutcomeAsync(stepId).ConfigureAwait(false);
    }

    public Task<RecordedResponse> ReadResponseAsync() => receipts.ReadResponseAsync(id);

    public Task MarkUndoneAsync(string stepId) => receipts.MarkUndoneAsync(stepId);

    public Task BeginWorkAsync() => transaction.CreateSavepointAsync(BeforeWork, cancellationToken);

    public Task DropWorkAsync() => transaction.RollbackToSavepointAsync(BeforeWork, cancellationToken);

    public async Task CommitAsync(RecordedResponse response)
    {
        await receipts.StoreAsync(id, response).ConfigureAwait(false);
        await transaction.CommitAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Identifies the table of a context's receipts.</summary>
    internal static string AddressOf(DbContext context) => $"{DatabaseAddress.Of(context)} {ReceiptModel.TableOf(context)}";

    internal static Task<T> RunAsync<T>(
        DbContext context, string id, Func<ILockedReceipts, Task<T>> use, CancellationToken cancellationToken)
        => new SingleAttempt(context).ExecuteAsync(() => InTransactionAsync(context, id, use, cancellationToken));

    private static async Task<T> InTransactionAsync<T>(
        DbContext context, string id, Func<ILockedReceipts, Task<T>> use, CancellationToken cancellationToken)
    {
        var table = ReceiptModel.TableOf(context);
        var connection = context.Database.GetDbConnection();
        await ExplainAsync(() => OpenAsync(context, cancellationToken)).ConfigureAwait(false);
        try
        {
            await SweepAsync(context, new ReceiptTable(connection, transaction: null, cancellationToken, table), id).ConfigureAwait(false);
            await using var transaction = await ExplainAsync(() => BeginAsync(context, cancellationToken)).ConfigureAwait(false);
            var receipts = new ReceiptTable(connection, transaction.GetDbTransaction(), cancellationToken, table)
            {
                FixedColumns = ReceiptModel.FixedColumnsOf(context),
            };

            // If the same request is in progress elsewhere, this waits until that transaction has ended.
            var isNew = await ExplainAsync(() => receipts.LockOrAddAsync(id)).ConfigureAwait(false);
            return await use(new ReceiptTransaction(transaction, receipts, id, isNew, cancellationToken)).ConfigureAwait(false);
        }
        finally
        {
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
        }
    }

    private static async Task<bool> OpenAsync(DbContext context, CancellationToken cancellationToken)
    {
        await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
        return true;
    }

    private static async Task<IDbContextTransaction> BeginAsync(DbContext context, CancellationToken cancellationToken)
    {
        var connection = context.Database.GetDbConnection();
        var wasOpen = connection.State == ConnectionState.Open;
        try
        {
            return await context.Database.BeginTransactionAsync(IsolationLevel.ReadCommitted, cancellationToken).ConfigureAwait(false);
        }
        catch when (wasOpen || connection.State == ConnectionState.Open)
        {
            // Unless opening has failed, EF Core still counts one more user of the connection. A pooled context would never close it again.
            await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static async Task<T> ExplainAsync<T>(Func<Task<T>> statement)
    {
        try
        {
            return await statement().ConfigureAwait(false);
        }
        catch (DbException exception)
        {
            throw new ReceiptException(exception);
        }
    }

    private static async Task SweepAsync(DbContext context, ReceiptTable receipts, string id)
    {
        try
        {
            await receipts.SweepAsync(id).ConfigureAwait(false);
        }
        catch (DbException exception)
        {
            LogSweepFailed(context.GetService<ILoggerFactory>().CreateLogger(LogCategory), exception);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Expired rows of actors_receipts were not deleted. The request continues.")]
    private static partial void LogSweepFailed(ILogger logger, Exception exception);

    /// <summary>
    /// Suspends the context's own strategy, which would refuse the transaction. A retry here would find the rows that the work has changed
    /// in memory. The saga or the subscription retries with a new context.
    /// </summary>
    private sealed class SingleAttempt(DbContext context) : ExecutionStrategy(context, maxRetryCount: 0, TimeSpan.Zero)
    {
        protected override bool ShouldRetryOn(Exception exception) => false;
    }
}

/// <summary>The database has failed before any work was done.</summary>
internal sealed class ReceiptException(DbException cause) : InvalidOperationException(
    $"The receipt could not be written, so nothing was done: {cause.Message} "
    + "If the table actors_receipts does not exist, call modelBuilder.AddActors(), add a migration and apply it.",
    cause);
