using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Transactions;
using Actors.EntityFrameworkCore;

namespace Microsoft.EntityFrameworkCore;

/// <summary>Saves new rows together with messages that need the ids which the database generates for them.</summary>
public static class ActorsSaveDbContextExtensions
{
    /// <summary>
    /// Saves the context, lets a lambda add messages, and saves those in the same transaction. The rows have their ids when the lambda
    /// runs. If the context is in a transaction already, its owner commits.
    /// </summary>
    /// <remarks>
    /// A failure of the first save leaves the context as <c>SaveChanges</c> does, and an execution strategy retries it. A later failure
    /// is not retried. Without a transaction of yours, it rolls the rows back and clears the context, whose rows look saved by then.
    /// </remarks>
    /// <param name="context">The context.</param>
    /// <param name="addMessages">Calls <c>Enqueue</c>, <c>StartSaga</c> or the like.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <example>
    /// <code>
    /// db.Invoices.Add(invoice);
    /// await db.SaveWithMessagesAsync(() => db.Enqueue(new SendInvoice(invoice.Id)));
    /// </code>
    /// </example>
    public static Task SaveWithMessagesAsync(this DbContext context, Action addMessages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(addMessages);
        return context.SaveWithMessagesAsync(AddAsync, cancellationToken);

        Task AddAsync()
        {
            addMessages();
            return Task.CompletedTask;
        }
    }

    /// <inheritdoc cref="SaveWithMessagesAsync(DbContext, Action, CancellationToken)"/>
    public static Task SaveWithMessagesAsync(
        this DbContext context, Func<ValueTask> addMessages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(addMessages);
        return context.SaveWithMessagesAsync(() => addMessages().AsTask(), cancellationToken);
    }

    /// <inheritdoc cref="SaveWithMessagesAsync(DbContext, Action, CancellationToken)"/>
    public static Task SaveWithMessagesAsync<TResult>(
        this DbContext context, Func<ValueTask<TResult>> addMessages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(addMessages);
        return context.SaveWithMessagesAsync(() => addMessages().AsTask(), cancellationToken);
    }

    /// <inheritdoc cref="SaveWithMessagesAsync(DbContext, Action, CancellationToken)"/>
    [OverloadResolutionPriority(1)] // An async lambda could return a ValueTask as well.
    public static async Task SaveWithMessagesAsync(
        this DbContext context, Func<Task> addMessages, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(addMessages);
        if (NeedsTransaction(context))
        {
            var strategy = context.Database.CreateExecutionStrategy();
            var lateFailure = await strategy.ExecuteAsync(token => CommitAsync(context, addMessages, token), cancellationToken)
                .ConfigureAwait(false);
            lateFailure?.Throw();
            return;
        }

        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
        await addMessages().ConfigureAwait(false);
        await context.SaveChangesAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>EF Core's in-memory provider has no transactions.</summary>
    private static bool NeedsTransaction(DbContext context)
    {
        var database = context.Database;
        if (!database.IsRelational()) return false;
        return database.CurrentTransaction is null && database.GetEnlistedTransaction() is null && Transaction.Current is null;
    }

    /// <summary>Returns a failure after the first save, and hides it from the strategy: a second run would not insert the rows.</summary>
    private static async Task<ExceptionDispatchInfo?> CommitAsync(DbContext context, Func<Task> addMessages, CancellationToken token)
    {
        await using var transaction = await context.Database.BeginTransactionAsync(token).ConfigureAwait(false);
        await context.SaveChangesAsync(token).ConfigureAwait(false);
        try
        {
            await addMessages().ConfigureAwait(false);
            await context.SaveChangesAsync(token).ConfigureAwait(false);
            await transaction.CommitAsync(token).ConfigureAwait(false);
            return null;
        }
        catch (Exception exception)
        {
            // A later save would store the messages without their rows.
            context.ChangeTracker.Clear();
            DbContextEvents.Find(context)?.Untried.Settle();
            return ExceptionDispatchInfo.Capture(exception);
        }
    }
}
