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
    private int _saves;

    /// <summary>Whether a save has begun, and not ended.</summary>
    internal bool IsSaving { get; private set; }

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
        Targets.Add(message.Target);

        // The relay takes starts first, so they need no place in the order.
        if (message.Type == MessageType.Start) return;

        if (_lastOfTargets.TryGetValue(message.Target, out var previous) && IsUnsaved(previous)) message.Follows = previous.Id;
        _lastOfTargets[message.Target] = message;
    }

    internal void BeginSave()
    {
        _saves++;
        IsSaving = true;
    }

    /// <summary>The relay deletes saved messages, so a context that lives on must not keep them.</summary>
    internal void EndSave()
    {
        IsSaving = false;
        if (HasAny) return;

        foreach (var message in _all) context.Entry(message).State = EntityState.Detached;
        _all.Clear();
        _lastOfTargets.Clear();
        _lastCommands.Clear();
    }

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
        var run = new Run(IsSaving ? _saves : _saves + 1, context.Database.CurrentTransaction?.TransactionId, retries);
        var key = (command.Target, command.Name);
        if (_lastCommands.TryGetValue(key, out var earlier) && IsUnsaved(earlier.Message) && earlier.Run.HasEndedBefore(run))
        {
            throw new InvalidOperationException(
                $"The context still has the command '{command.Name}' to {command.Target} from work that has failed, so it would be sent "
                + "twice. Call ChangeTracker.Clear() before you repeat the work, or repeat only SaveChanges.");
        }

        _lastCommands[key] = (command, run);
    }

    private bool IsUnsaved(OutboxMessage message) => context.Entry(message).State == EntityState.Added;

    /// <summary>The circumstances in which a message was made.</summary>
    /// <param name="Save">The number of the save that is to store it.</param>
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
