using System.Data.Common;
using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the relay which targets have messages after a commit. That is only a hint: the relay delivers what it reads from the table.
/// </summary>
internal sealed class OutboxInterceptor(OutboxWriter writer, TargetQueue queue) : SaveChangesInterceptor, IDbTransactionInterceptor
{
    /// <summary>Sweeps find the others. Otherwise a bulk would hold up the commits after it.</summary>
    private const int TargetsPerCommit = 100;

    internal OutboxWriter Writer => writer;

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        var context = eventData.Context!;
        EndSave(eventData);
        if (context.Database.CurrentTransaction is not null || TakeTargets(context) is not [_, ..] targets) return result;

        if (Transaction.Current is { } ambient) ambient.TransactionCompleted += (_, _) => queue.Add(targets);
        else queue.Add(targets);
        return result;
    }

    public override ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
        => new(SavedChanges(eventData, result));

    public override void SaveChangesFailed(DbContextErrorEventData eventData) => EndSave(eventData);

    public override Task SaveChangesFailedAsync(DbContextErrorEventData eventData, CancellationToken cancellationToken = default)
    {
        EndSave(eventData);
        return Task.CompletedTask;
    }

    public override void SaveChangesCanceled(DbContextEventData eventData) => EndSave(eventData);

    public override Task SaveChangesCanceledAsync(DbContextEventData eventData, CancellationToken cancellationToken = default)
    {
        EndSave(eventData);
        return Task.CompletedTask;
    }

    public override InterceptionResult ThrowingConcurrencyException(ConcurrencyExceptionEventData eventData, InterceptionResult result)
    {
        EndSave(eventData);
        return result;
    }

    public override ValueTask<InterceptionResult> ThrowingConcurrencyExceptionAsync(
        ConcurrencyExceptionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
        => new(ThrowingConcurrencyException(eventData, result));

    public void TransactionCommitted(DbTransaction transaction, TransactionEndEventData eventData)
    {
        if (eventData.Context is { } context) queue.Add(TakeTargets(context));
    }

    public Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
    {
        TransactionCommitted(transaction, eventData);
        return Task.CompletedTask;
    }

    private void EndSave(DbContextEventData eventData) => writer.UnsavedOf(eventData.Context!).EndSave();

    private string[] TakeTargets(DbContext context)
    {
        var unsaved = writer.UnsavedOf(context);
        string[] targets = [.. unsaved.Targets.Take(TargetsPerCommit)];
        unsaved.Targets.Clear();
        return targets;
    }
}
