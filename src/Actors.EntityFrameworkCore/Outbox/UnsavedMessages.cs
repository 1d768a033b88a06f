using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The messages that one context has made since its last successful save. It orders each when it is added, because an interceptor of the
/// application can add one after all others have seen the save.
/// </summary>
internal sealed class UnsavedMessages(DbContext context)
{
    private readonly List<OutboxMessage> _all = [];
    private readonly Dictionary<string, OutboxMessage> _lastOfTargets = [];
    private readonly Dictionary<(string Target, string Name), (OutboxMessage Message, Run Run)> _lastCommands = [];
    private int _endedSaves;
    private int? _countAtSave;

    /// <summary>Whether the save in progress writes to the relay's table.</summary>
    internal bool IsDatabaseChecked { get; set; }

    /// <summary>The application can have cleared the context.</summary>
    internal bool HasAny => _all.Exists(IsUnsaved);

    /// <summary>The targets of messages whose commit the relay has not heard of.</summary>
    internal HashSet<string> Targets { get; } = [];

    /// <summary>Call it before the message is added to the context.</summary>
    /// <exception cref="InvalidOperationException">The command is already there, from a run of the same code that has failed.</exception>
    internal void Add(OutboxMessage message)
    {
        if (message.Type == MessageType.Command) RequireNoRepeat(message);
        _all.Add(message);

        // This event comes before all interceptors. A pool removes its handlers.
        context.SavingChanges -= BeginSave;
        context.SavingChanges += BeginSave;
        Targets.Add(message.Target);

        // The relay takes starts first, so they need no place in the order.
        if (message.Type == MessageType.Start) return;

        if (_lastOfTargets.TryGetValue(message.Target, out var previous) && IsUnsaved(previous)) message.Follows = previous.Id;
        _lastOfTargets[message.Target] = message;
    }

    /// <summary>The relay deletes saved messages, so a context that lives on must not keep them.</summary>
    internal void EndSave()
    {
        _endedSaves++;
        _countAtSave = null;
        IsDatabaseChecked = false;
        if (HasAny) return;

        foreach (var message in _all) context.Entry(message).State = EntityState.Detached;
        _all.Clear();
        _lastOfTargets.Clear();
        _lastCommands.Clear();
    }

    private static bool AreEqual(OutboxMessage one, OutboxMessage other)
        => (one.Target, one.Name, one.Body) == (other.Target, other.Name, other.Body);

    // A protected member. No event of a context says that its strategy runs the application's code again.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> FailuresOf(ExecutionStrategy strategy);

    /// <summary>
    /// Code that runs again after a failure finds the messages of its first run still in the context. A start or a signal does no harm
    /// twice, but a command would be executed twice.
    /// </summary>
    private void RequireNoRepeat(OutboxMessage command)
    {
        var retries = ExecutionStrategy.Current is { } strategy ? FailuresOf(strategy).Count : (int?)null;
        var run = new Run(_endedSaves, context.Database.CurrentTransaction?.TransactionId, retries);
        var key = (command.Target, command.Name);
        var hasEarlier = _lastCommands.TryGetValue(key, out var earlier) && IsUnsaved(earlier.Message);
        if (hasEarlier && (earlier.Run.HasEndedBefore(run) || RepeatsAbandonedSave(command)))
        {
            throw new InvalidOperationException(
                $"The context still has the command '{command.Name}' to {command.Target} from work that has failed, so it would be sent "
                + "twice. Call ChangeTracker.Clear() before you repeat the work, or repeat only SaveChanges.");
        }

        _lastCommands[key] = (command, run);
    }

    /// <summary>
    /// Nothing reports the end of a save whose interceptor throws. An interceptor may add commands, but hardly one that the save has.
    /// </summary>
    private bool RepeatsAbandonedSave(OutboxMessage command)
        => _all.Take(_countAtSave ?? 0).Any(earlier => AreEqual(earlier, command) && IsUnsaved(earlier));

    private void BeginSave(object? sender, SavingChangesEventArgs arguments) => _countAtSave = _all.Count;

    private bool IsUnsaved(OutboxMessage message) => context.Entry(message).State == EntityState.Added;

    /// <summary>The circumstances in which a message was made.</summary>
    /// <param name="Save">How many saves had ended.</param>
    /// <param name="Transaction">The context's transaction, or null.</param>
    /// <param name="Retries">How often the current execution strategy has run its code again; null outside of one.</param>
    private sealed record Run(int Save, Guid? Transaction, int? Retries)
    {
        internal bool HasEndedBefore(Run later)
        {
            var hasTransactionEnded = Transaction is not null && Transaction != later.Transaction;
            return Save < later.Save || hasTransactionEnded || Retries < later.Retries;
        }
    }
}
