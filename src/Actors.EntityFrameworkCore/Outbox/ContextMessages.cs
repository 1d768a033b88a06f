using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The messages of one context, from their addition to their commit.</summary>
internal sealed class ContextMessages(DbContext context, Handover handover)
{
    private readonly List<long> _provisional = [];
    private Guid? _transaction;

    internal UnsavedMessages Unsaved { get; } = new(context);

    internal UncommittedMessages Uncommitted { get; } = new(context, handover);

    internal void CompleteSave()
    {
        var saved = Unsaved.ListTracked();
        if (Unsaved.IsDatabaseChecked && Uncommitted.IsInTransaction) KeepNumbers();
        Unsaved.EndSave();
        if (saved.Count > 0) Uncommitted.Add(saved);
    }

    internal void FailSave(Exception failure)
    {
        if (Unsaved.MayCommit && CommitOutcome.LeavesDoubt(failure))
        {
            var outcome = new CommitOutcome { State = CommitState.InDoubt };
            foreach (var message in Unsaved.ListTracked()) message.Commit = outcome;
        }

        Unsaved.EndSave();
    }

    internal void BeginCommit(Guid transaction)
    {
        if (Unsaved.IsDatabaseChecked) Unsaved.MayCommit = true;
        Uncommitted.BeginCommit(transaction);
    }

    /// <summary>Returns the numbers that <see cref="MessageNumbering"/> has yet to replace in the current transaction, in order.</summary>
    internal List<long> TakeProvisionalNumbers()
    {
        List<long> numbers = _transaction == context.Database.CurrentTransaction?.TransactionId ? [.. _provisional] : [];
        _provisional.Clear();
        return numbers;
    }

    private void KeepNumbers()
    {
        var transaction = context.Database.CurrentTransaction?.TransactionId;
        if (transaction != _transaction) _provisional.Clear();
        _transaction = transaction;
        _provisional.AddRange(Unsaved.ReadNumbers());
    }
}
