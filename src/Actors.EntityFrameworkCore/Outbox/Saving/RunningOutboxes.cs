using System.Collections.Immutable;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The outboxes of this process, for contexts whose options were built by hand, and so lead to no application.</summary>
internal static class RunningOutboxes
{
    private static ImmutableList<DbContextOutbox> s_all = [];

    internal static void Add(DbContextOutbox outbox) => ImmutableInterlocked.Update(ref s_all, all => all.Add(outbox));

    internal static void Remove(DbContextOutbox outbox) => ImmutableInterlocked.Update(ref s_all, all => all.Remove(outbox));

    /// <summary>Returns the newest outbox that delivers from the database of a context, or null.</summary>
    internal static DbContextOutbox? Find(DbContext context)
        => s_all.FindLast(outbox => outbox.ContextType.IsInstanceOfType(context) && Serves(outbox, context));

    private static bool Serves(DbContextOutbox outbox, DbContext context)
    {
        try
        {
            return outbox.Shards.Serves(context, isOwn: false);
        }
        catch (ObjectDisposedException)
        {
            // The host of another test has just ended, so it delivers nothing.
            return false;
        }
    }
}
