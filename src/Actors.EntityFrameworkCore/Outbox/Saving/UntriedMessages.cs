using Actors.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Counts the messages of one <see cref="DbContext"/> that no save has tried, and tells <see cref="UnsavedWork"/> of them. A hosted
/// service has no result to fail, so they are also logged when the context's use ends. A pool raises no event when it takes a context back,
/// so that end is noticed at the context's next use.
/// </summary>
internal sealed partial class UntriedMessages(DbContext context, ILogger logger)
{
    private string? _first;
    private int _count;
    private DbContextId _use;
    private TaskCompletionSource? _settled;

    internal bool HasAny => _count > 0;

    internal void Add(string subject)
    {
        ReportEarlierUse();
        _use = context.ContextId;
        _first ??= subject;
        _count++;
        if (!UnsavedWork.IsRunning) return;

        _settled ??= WatchRows();
        UnsavedWork.Add(_first, _settled.Task);
    }

    /// <summary>Call it when the application learns what has become of the messages: at a save or a rollback.</summary>
    internal void Settle()
    {
        ReportEarlierUse();
        _settled?.TrySetResult();
        Clear();
    }

    internal void ReportEarlierUse()
    {
        if (_use != context.ContextId) Report();
    }

    internal void Report()
    {
        if (_first is not null) LogNeverSaved(logger, context.GetType().Name, _count, _first);
        Clear();
    }

    private static bool IsUnsavedRow(EntityEntry entry)
        => entry is { Entity: not OutboxMessage, State: EntityState.Added or EntityState.Modified or EntityState.Deleted };

    /// <summary>Work may discard its messages together with its rows, as a preview does. So only messages without rows fail it.</summary>
    private TaskCompletionSource WatchRows()
    {
        var settled = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var tracker = context.ChangeTracker;
        if (tracker.Entries().Any(IsUnsavedRow)) settled.SetResult();

        // A pool removes the handlers.
        tracker.Tracked -= NoteRow;
        tracker.Tracked += NoteRow;
        tracker.StateChanged -= NoteRow;
        tracker.StateChanged += NoteRow;
        return settled;
    }

    private void NoteRow(object? sender, EntityEntryEventArgs change)
    {
        if (IsUnsavedRow(change.Entry)) _settled?.TrySetResult();
    }

    private void Clear() => (_first, _count, _settled) = (null, 0, null);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A {Context} was disposed with outbox messages that it has never saved, so they are not delivered. There are {Count}, "
            + "and the first is for {Subject}. Call Enqueue and the like before SaveChanges. If the work has failed, this is expected.")]
    private static partial void LogNeverSaved(ILogger logger, string context, int count, string subject);
}
