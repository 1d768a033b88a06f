using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>The messages that one context has saved in its latest transaction. Their commit hands them to the relay.</summary>
internal sealed class UncommittedMessages(DbContext context)
{
    private List<OutboxMessage> _messages = [];
    private Guid? _transaction;
    private Handover? _handover;
    private CommitOutcome _outcome = new();

    internal bool IsInTransaction => context.Database.CurrentTransaction is not null || Ambient is not null;

    private Transaction? Ambient => context.Database.GetEnlistedTransaction() ?? Transaction.Current;

    /// <summary>Takes the messages of a save that has failed after it has sent its commit.</summary>
    internal static void FailCommit(List<OutboxMessage> messages, Exception failure)
    {
        if (!CommitOutcome.LeavesDoubt(failure)) return;

        var outcome = new CommitOutcome { State = CommitState.InDoubt };
        foreach (var message in messages) message.Commit = outcome;
    }

    /// <summary>Takes the messages of a successful save.</summary>
    internal void Add(List<OutboxMessage> saved, Handover handover)
    {
        if (context.Database.CurrentTransaction is { } transaction)
        {
            _handover = handover;
            AddToTransaction(transaction.TransactionId, saved);
            return;
        }

        var outcome = new CommitOutcome();
        foreach (var message in saved) message.Commit = outcome;
        if (Ambient is not { } ambient)
        {
            Complete(outcome, saved, handover);
            return;
        }

        ambient.TransactionCompleted += (_, ended) =>
        {
            var status = ended.Transaction?.TransactionInformation.Status;
            if (status == TransactionStatus.Committed) Complete(outcome, saved, handover);
            if (status == TransactionStatus.InDoubt) outcome.State = CommitState.InDoubt;
        };
    }

    internal void BeginCommit(Guid transaction)
    {
        if (transaction == _transaction) _handover!.Prepare(context, _messages);
    }

    internal void CompleteCommit(Guid transaction)
    {
        if (transaction != _transaction) return;

        Complete(_outcome, _messages, _handover!);
        _messages = [];
    }

    /// <summary>An interceptor can fail a commit that has succeeded. The application then knows as little as after a lost reply.</summary>
    internal void Fail(TransactionErrorEventData error)
    {
        var isOwnCommit = error.TransactionId == _transaction && error.Action == "Commit";
        if (isOwnCommit && CommitOutcome.LeavesDoubt(error.Exception)) _outcome.State = CommitState.InDoubt;
    }

    private static void Complete(CommitOutcome outcome, List<OutboxMessage> messages, Handover handover)
    {
        outcome.State = CommitState.Succeeded;
        handover.Complete(messages);
    }

    private void AddToTransaction(Guid transaction, List<OutboxMessage> saved)
    {
        if (transaction != _transaction)
        {
            _transaction = transaction;
            _messages = [];
            _outcome = new CommitOutcome();
        }

        foreach (var message in saved) message.Commit = _outcome;
        _messages.AddRange(saved);
    }
}
