using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the relay which targets have messages after a commit. That is only a hint: the relay delivers what it reads from the table.
/// </summary>
internal sealed class OutboxInterceptor(OutboxWriter writer, TargetQueue queue) : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private readonly ConditionalWeakTable<DbContext, HashSet<string>> _uncommitted = [];

    internal OutboxWriter Writer => writer;

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        var context = eventData.Context!;
        var targets = writer.PrepareSave(context);
        if (targets.Count > 0) _uncommitted.GetOrCreateValue(context).UnionWith(targets);
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        => new(SavingChanges(eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        var context = eventData.Context!;
        OutboxWriter.ForgetSaved(context);
        if (context.Database.CurrentTransaction is not null || !_uncommitted.Remove(context, out var targets)) return result;

        if (Transaction.Current is { } ambient) ambient.TransactionCompleted += (_, _) => queue.Add(targets);
        else queue.Add(targets);
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
        => new(SavedChanges(eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is { } context && _uncommitted.Remove(context, out var targets)) queue.Add(targets);
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }
}
