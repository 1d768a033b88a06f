using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Tells the relay of a commit. Unless the database is in memory, that is only a hint: the relay delivers what it reads from the table.
/// </summary>
internal sealed class Handover(OutboxDatabase database, MemoryRows memory, TargetQueue queue)
{
    /// <summary>How many targets one commit names. Sweeps find the rest, so that a bulk does not delay later commits.</summary>
    private const int TargetsPerCommit = 100;

    /// <summary>Call it before a commit. Removes the messages that a rollback to a savepoint has taken back.</summary>
    internal void Prepare(DbContext context, List<OutboxMessage> messages)
    {
        if (database.Reach != DatabaseReach.InMemory) return;

        var stored = context.Set<OutboxMessage>().IgnoreQueryFilters().Select(row => row.Id).ToHashSet();
        messages.RemoveAll(message => !stored.Contains(message.Id));
    }

    internal void Complete(List<OutboxMessage> messages)
    {
        if (database.Reach == DatabaseReach.InMemory) memory.Add(messages);
        database.NoteActivity();
        queue.Add(messages.Select(message => message.Target).Distinct().Take(TargetsPerCommit));
    }
}
