using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>Remembers the types of the rows that a context has inserted, also before its first message.</summary>
internal sealed class SavedRows : SaveChangesInterceptor
{
    private static readonly ConditionalWeakTable<DbContext, Inserted> OfContexts = [];

    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        // Listing the tracked rows here would detect their changes a second time. A pool removes the handler.
        var tracker = eventData.Context!.ChangeTracker;
        tracker.StateChanged -= NoteInsert;
        tracker.StateChanged += NoteInsert;
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        => new(SavingChanges(eventData, result));

    /// <summary>Whether the context has inserted such a row since it was created, or taken from its pool.</summary>
    internal static bool Contains(DbContext context, IEntityType row) => Find(context)?.Rows.Contains(row) is true;

    private static Inserted? Find(DbContext context)
        => OfContexts.TryGetValue(context, out var inserted) && inserted.Use == context.ContextId ? inserted : null;

    private static void NoteInsert(object? sender, EntityStateChangedEventArgs change)
    {
        if (change is not { OldState: EntityState.Added, NewState: EntityState.Unchanged }) return;

        var context = change.Entry.Context;
        if (Find(context) is not { } inserted) OfContexts.AddOrUpdate(context, inserted = new Inserted(context.ContextId));
        inserted.Rows.Add(change.Entry.Metadata);
    }

    private sealed record Inserted(DbContextId Use)
    {
        internal HashSet<IEntityType> Rows { get; } = [];
    }
}
