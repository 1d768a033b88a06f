using System.Runtime.CompilerServices;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>Checks a call of <c>ExecuteOnceAsync</c>, and runs it with the receipts of the context's provider.</summary>
internal static class ReceiptAttempt
{
    private static readonly ConditionalWeakTable<object, HashSet<string>> DatabasesOfAttempts = [];

    /// <param name="context">The context.</param>
    /// <param name="attempt">An object that is new in each attempt of the request.</param>
    /// <param name="id">The request's key.</param>
    /// <param name="use">Does the work, and commits.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    internal static async Task<T> RunAsync<T>(
        DbContext context, object attempt, string id, Func<ILockedReceipts, Task<T>> use, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(context);
        RequireProvider(context);
        RequireIdle(context);
        var isInMemory = Providers.Of(context) == Provider.InMemory;
        var address = isInMemory ? $"{context.GetType()}" : ReceiptTransaction.AddressOf(context);
        var databases = DatabasesOfAttempts.GetOrCreateValue(attempt);
        RequireFirst(databases, address);
        try
        {
            var running = isInMemory
                ? new InMemoryReceipts(context, id, cancellationToken).RunAsync(use)
                : ReceiptTransaction.RunAsync(context, id, use, cancellationToken);
            return await running.ConfigureAwait(false);
        }
        catch
        {
            // A later save would write the changes without their receipt.
            context.ChangeTracker.Clear();
            DbContextEvents.Find(context)?.Untried.Settle();
            lock (databases) databases.Remove(address);
            throw;
        }
    }

    private static void RequireProvider(DbContext context)
    {
        var provider = Providers.Of(context);
        if (provider == Provider.InMemory) return;
        if (context.Database.IsRelational() && !provider.LacksReceipts()) return;

        throw new ActorsSetupException(
            $"ExecuteOnceAsync needs PostgreSQL or SQLite, but {context.GetType().Name} uses {context.Database.ProviderName}. "
            + "Nothing was done. Remove the call, and make the work safe to repeat, for example by saving the step's IdempotencyKey "
            + "or the event's Id in a unique column.");
    }

    private static void RequireIdle(DbContext context)
    {
        if (context.Database.CurrentTransaction is not null || System.Transactions.Transaction.Current is not null)
        {
            throw new InvalidOperationException("ExecuteOnceAsync begins its own transaction. Call it outside of any other.");
        }

        if (context.ChangeTracker.HasChanges())
        {
            throw new InvalidOperationException("The context has unsaved changes. Make them inside the work of ExecuteOnceAsync.");
        }
    }

    private static void RequireFirst(HashSet<string> databases, string address)
    {
        lock (databases)
        {
            if (databases.Add(address)) return;
        }

        throw new InvalidOperationException(
            "ExecuteOnceAsync was already called for this request and database. The second call would be taken for a repeat. "
            + "Make all changes in one call.");
    }
}
