using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The messages of one context, from their addition to their commit.</summary>
internal sealed class ContextMessages(DbContext context, Handover handover)
{
    internal UnsavedMessages Unsaved { get; } = new(context);

    internal UncommittedMessages Uncommitted { get; } = new(context, handover);

    /// <summary>The numbers of saved messages that <see cref="MessageNumbering"/> has yet to replace.</summary>
    internal List<long> ProvisionalNumbers { get; } = [];

    internal void CompleteSave()
    {
        // An interceptor of the application can save again before the messages of its first save have their numbers.
        var needsNumbers = Unsaved.ChangesRows || ProvisionalNumbers.Count > 0;
        if (needsNumbers && Uncommitted.IsInTransaction) ProvisionalNumbers.AddRange(Unsaved.ReadNumbers());

        var saved = Unsaved.ListTracked();
        Unsaved.EndSave();
        if (saved.Count > 0) Uncommitted.Add(saved);
    }
}
