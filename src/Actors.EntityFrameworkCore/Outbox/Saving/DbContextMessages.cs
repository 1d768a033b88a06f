using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Follows the messages of one <see cref="DbContext"/> from their addition to their commit. It alone knows how far a save has come.
/// </summary>
internal sealed class DbContextMessages(DbContext context, UntriedMessages untried)
{
    private readonly List<long> _provisional = [];
    private Guid? _transaction;
    private SavePhase _phase;
    private OutboxShard? _shard;

    /// <summary>Whether the save in progress updates or deletes rows, so that its messages need new numbers.</summary>
    private bool _changesRows;

    private enum SavePhase
    {
        /// <summary>No save is in progress, or it has sent no command yet.</summary>
        Unchecked,

        /// <summary>The save writes to a table that the relay reads.</summary>
        Writing,

        /// <summary>The save has sent what would commit it.</summary>
        Committing,
    }

    internal UntriedMessages Untried { get; } = untried;

    internal UnsavedMessages Unsaved { get; } = new(context, untried);

    internal UncommittedMessages Uncommitted { get; } = new(context);

    /// <summary>Whether the save in progress has messages, and its table has not been checked.</summary>
    internal bool NeedsCheck => _phase == SavePhase.Unchecked && Unsaved.HasAny;

    /// <summary>Names the table of the next save.</summary>
    internal void SaveTo(OutboxShard shard) => _shard = shard;

    /// <summary>Call it before the first command of a save, when its table has been checked.</summary>
    /// <param name="hasTransaction">Whether that command has a transaction. A save of one statement needs none.</param>
    internal void BeginWriting(bool hasTransaction)
    {
        var commitsAtOnce = !hasTransaction && !Uncommitted.IsInTransaction;
        _phase = commitsAtOnce ? SavePhase.Committing : SavePhase.Writing;
        _changesRows = MessageNumbering.ChangesRows(context);
    }

    internal void BeginCommit(Guid transaction)
    {
        Unsaved.RequireWritten();
        if (_phase == SavePhase.Writing) _phase = SavePhase.Committing;
        Uncommitted.BeginCommit(transaction);
    }

    internal void CompleteSave()
    {
        var saved = Unsaved.ListTracked();
        if (_phase != SavePhase.Unchecked && Uncommitted.IsInTransaction) KeepNumbers();
        EndSave();
        if (saved.Count == 0 || _shard is null) return;

        // Somebody else can commit the transaction without telling this context.
        _shard.Database.NoteActivity();
        Uncommitted.Add(saved, _shard.Handover);
    }

    internal void FailSave(Exception failure)
    {
        if (_phase == SavePhase.Committing)
        {
            _shard?.Database.NoteActivity();
            UncommittedMessages.FailCommit(Unsaved.ListTracked(), failure);
        }

        EndSave();
    }

    internal void EndSave()
    {
        _phase = SavePhase.Unchecked;
        _changesRows = false;
        Unsaved.EndSave();
    }

    /// <summary>Returns the numbers to replace before a commit. A save that is still in progress has a transaction of its own.</summary>
    internal List<long> TakeNumbersBeforeCommit() => _changesRows ? Unsaved.ReadNumbers() : TakeProvisionalNumbers();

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
