using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The messages that one context has made since its last successful save. It orders each when it is added, because an interceptor of the
/// application can add one after all others have seen the save.
/// </summary>
internal sealed class UnsavedMessages(DbContext context, UntriedMessages untried)
{
    private readonly List<OutboxMessage> _all = [];
    private readonly Dictionary<string, OutboxMessage> _lastOfTargets = [];
    private readonly Dictionary<(string Address, string Name), (OutboxMessage Message, Run Run)> _lastOfNames = [];
    private int _endedSaves;
    private int? _countAtSave;

    /// <summary>The application can have cleared the context.</summary>
    internal bool HasAny => _all.Exists(IsUnsaved);

    internal static InvalidOperationException LeftOver(OutboxMessage message) => new(
        $"The context still has {message.Subject} from work that has failed, so it would be sent "
        + "twice. Call ChangeTracker.Clear() before you repeat the work, or repeat only SaveChanges.");

    /// <summary>Call it before a message is added to the context. Returns false if the context has it already.</summary>
    /// <exception cref="InvalidOperationException">The message is left from failed work, or is cancelled.</exception>
    internal bool Add(OutboxMessage message)
    {
        var run = new Run(_endedSaves, context.Database.CurrentTransaction?.TransactionId);
        if (!message.IsMerged && IsLeftFromFailedWork(message, run)) return false;
        if (message is { IsJob: true, IsMerged: false }) RequireNotCancelled(message);
        if (message.Type == MessageType.CancelJob) RemoveJob(message);

        _all.Add(message);
        untried.Add(message.Title);
        _lastOfNames[(message.Address, message.Name)] = (message, run);
        Order(message);

        // This event comes before all interceptors. A pool removes its handlers.
        context.SavingChanges -= BeginSave;
        context.SavingChanges += BeginSave;
        return true;
    }

    internal List<OutboxMessage> ListUnsaved() => _all.FindAll(IsUnsaved);

    /// <summary>Returns the messages of the save in progress, or of the one that has just succeeded.</summary>
    internal List<OutboxMessage> ListTracked() => _all.FindAll(message => context.Entry(message).State != EntityState.Detached);

    /// <summary>Returns the numbers that the database has given them. Only the context has those until the save is accepted.</summary>
    internal List<long> ReadNumbers()
        => ListTracked().ConvertAll(message => context.Entry(message).Property(row => row.Sequence).CurrentValue);

    /// <summary>The relay deletes saved messages, so a context that lives on must not keep them.</summary>
    internal void EndSave()
    {
        untried.Settle();
        _endedSaves++;
        _countAtSave = null;
        if (HasAny) return;

        ForgetSaved();
        _lastOfTargets.Clear();
        _lastOfNames.Clear();
    }

    internal bool IsUnsaved(OutboxMessage message) => context.Entry(message).State == EntityState.Added;

    /// <summary>Call it before a commit. An interceptor's message is untried, but has its number once it is written.</summary>
    /// <exception cref="InvalidOperationException">The commit would lack a message.</exception>
    internal void RequireWritten()
    {
        if (!untried.HasAny || _all.Find(IsUnwritten) is not { } message) return;
        throw new InvalidOperationException(
            $"The transaction would be committed without its outbox message for {message.Title}, so it was not committed. "
            + "Call SaveChanges after you add the message, and before the commit.");
    }

    private bool IsUnwritten(OutboxMessage message)
        => IsUnsaved(message) && context.Entry(message).Property(row => row.Sequence).IsTemporary;

    /// <summary>A job that is due would run before its cancellation arrives.</summary>
    private void RemoveJob(OutboxMessage cancellation)
    {
        var jobs = _all.FindAll(message => message.IsJob && message.Target == cancellation.Target && cancellation.MayReach(message));
        foreach (var job in jobs) context.Entry(job).State = EntityState.Detached;
    }

    /// <summary>A cancelled job keeps its id, so code that means to replace a job would get no new one.</summary>
    private void RequireNotCancelled(OutboxMessage job)
    {
        if (!_lastOfTargets.TryGetValue(job.Target, out var earlier) || !IsUnsaved(earlier)) return;
        if (earlier.Type != MessageType.CancelJob || !earlier.MayReach(job)) return;
        throw new InvalidOperationException(
            $"The context cancels the job '{job.Definition}/{job.Key}', so one with this id would never run. Use another id, or a key.");
    }

    private void Order(OutboxMessage message)
    {
        // The relay takes the starts of sagas first, so they need no place in the order.
        if (message.IsStart && !message.IsJob) return;

        if (_lastOfTargets.TryGetValue(message.Target, out var previous) && IsUnsaved(previous)) message.Follows = previous.Id;
        _lastOfTargets[message.Target] = message;
    }

    /// <summary>
    /// Code that the application runs again after a failure finds the messages of its first run still in the context. A saga takes each
    /// start and signal only once, so the first one is enough. But a second command or job may be meant.
    /// </summary>
    private bool IsLeftFromFailedWork(OutboxMessage message, Run run)
    {
        if (!_lastOfNames.TryGetValue((message.Address, message.Name), out var earlier) || !IsUnsaved(earlier.Message)) return false;
        if (!earlier.Run.HasEndedBefore(run) && !RepeatsAbandonedSave(message)) return false;
        if (!message.IsCumulative) return earlier.Message.HasSameData(message);

        throw LeftOver(message);
    }

    /// <summary>
    /// Nothing reports the end of a save whose interceptor throws. An interceptor may add messages, but hardly one that the save has.
    /// </summary>
    private bool RepeatsAbandonedSave(OutboxMessage message)
        => _all.Take(_countAtSave ?? 0).Any(earlier => earlier.HasSameData(message) && IsUnsaved(earlier));

    private void BeginSave(object? sender, SavingChangesEventArgs arguments)
    {
        untried.Settle();

        // The application can have accepted the changes of an earlier save by itself.
        ForgetSaved();
        _countAtSave = _all.Count;
    }

    private void ForgetSaved()
    {
        foreach (var message in _all.Where(message => !IsUnsaved(message))) context.Entry(message).State = EntityState.Detached;
        _all.RemoveAll(message => !IsUnsaved(message));
    }

    /// <summary>The circumstances in which a message was made.</summary>
    /// <param name="Save">How many saves had ended.</param>
    /// <param name="Transaction">The context's transaction, or null.</param>
    private sealed record Run(int Save, Guid? Transaction)
    {
        internal bool HasEndedBefore(Run later)
        {
            var hasTransactionEnded = Transaction is not null && Transaction != later.Transaction;
            return Save < later.Save || hasTransactionEnded;
        }
    }
}
