using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The tables of one outbox: a single one, or one for each database of the tenants.</summary>
internal interface IOutboxShards
{
    /// <summary>What the latest counts have found.</summary>
    OutboxStatus Status { get; }

    /// <summary>Whether minutes can pass before another process finds a message that this one leaves behind.</summary>
    bool AreSweptSeldom { get; }

    /// <summary>The shards that are known now.</summary>
    IReadOnlyList<OutboxShard> All { get; }

    /// <summary>Names the tenants' databases that the latest attempts could not read. Empty without tenants.</summary>
    IReadOnlyList<string> Unreadable { get; }

    /// <summary>Returns the oldest failed messages.</summary>
    /// <param name="limit">How many at most.</param>
    /// <param name="giveUp">Makes a single database throw. With tenants, it ends the list with what has been read.</param>
    Task<FailureList> ListFailedAsync(int limit, CancellationToken giveUp);

    /// <summary>Returns null if no failed message has the id. Throws if it may be in a database that cannot be read.</summary>
    Task<LocatedMessage?> FindFailedAsync(Guid id, CancellationToken cancellationToken);

    /// <summary>Checks what needs no connection.</summary>
    void RequireUsable();

    /// <summary>Returns the shard of a context that adds a message, or null if the check of its save decides.</summary>
    /// <param name="context">The context.</param>
    /// <param name="isGuarded">Whether a <see cref="DatabaseGuard"/> will see the commands of its save.</param>
    OutboxShard? FindForMessage(DbContext context, bool isGuarded);

    /// <summary>Returns the shard of a context that saves messages.</summary>
    /// <param name="context">The context. It is not used after the first wait.</param>
    /// <param name="place">The table that its open connection writes to.</param>
    Task<OutboxShard> FindForSaveAsync(DbContext context, string place);

    /// <summary>Whether the settings of a context without interceptors name a database of this outbox.</summary>
    /// <param name="context">The context.</param>
    /// <param name="isOwn">Whether the context has this application's services.</param>
    bool Serves(DbContext context, bool isOwn);

    /// <summary>Runs <paramref name="serve"/> for each shard while it exists. Ends when all of that has.</summary>
    Task RunAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping);

    /// <summary>Looks for new shards.</summary>
    Task RefreshAsync(CancellationToken cancellationToken);

    /// <summary>Returns the status for a health check. It reads no more than one table.</summary>
    Task<OutboxStatus> CheckAsync(CancellationToken cancellationToken);
}

/// <summary>What the tables of an outbox hold.</summary>
/// <param name="Census">The messages in all of them; null if nothing is known.</param>
/// <param name="Unreachable">How many databases cannot be read.</param>
internal sealed record OutboxStatus(OutboxCensus? Census, int Unreachable);

/// <summary>The failed messages that one search has found.</summary>
/// <param name="Messages">Database by database, oldest first.</param>
/// <param name="Unreadable">The databases that were asked, and have not answered.</param>
/// <param name="IsCut">Whether the limit or the time has ended the search.</param>
internal sealed record FailureList(List<OutboxMessage> Messages, List<string> Unreadable, bool IsCut);

/// <summary>A message, and the shard that has it.</summary>
internal sealed record LocatedMessage(OutboxShard Shard, OutboxMessage Message);
