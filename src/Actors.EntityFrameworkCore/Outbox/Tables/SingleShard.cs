using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The outbox of a context that always has the same database.</summary>
internal sealed class SingleShard : IOutboxShards
{
    private readonly SingleDatabase _database;
    private readonly OutboxShard _shard;

    internal SingleShard(DbContextSource source, ILogger logger)
    {
        _database = new SingleDatabase(source);
        _shard = new OutboxShard(_database, logger);
    }

    public OutboxStatus Status => _shard.IsUnreachable ? new(Census: null, Unreachable: 1) : new(_shard.Census, Unreachable: 0);

    public bool AreSweptSeldom => false;

    public IReadOnlyList<OutboxShard> All => [_shard];

    public IReadOnlyList<string> Unreadable => [];

    public async Task<FailureList> ListFailedAsync(int limit, CancellationToken giveUp)
    {
        var messages = await _shard.Table.ListFailedAsync(limit, giveUp).ConfigureAwait(false);
        return new FailureList(messages, Unreadable: [], IsCut: messages.Count == limit);
    }

    public async Task<LocatedMessage?> FindFailedAsync(Guid id, CancellationToken cancellationToken)
        => await _shard.Table.FindFailedAsync(id, cancellationToken).ConfigureAwait(false) is { } found ? new(_shard, found) : null;

    public void RequireUsable() => _database.RequireUsable();

    public OutboxShard FindForMessage(DbContext context, bool isGuarded) => _shard;

    public Task<OutboxShard> FindForSaveAsync(DbContext context, string place) => Task.FromResult(_shard);

    public bool Serves(DbContext context, bool isOwn)
    {
        if (isOwn && _database.Reach == DatabaseReach.InMemory) return true;
        return _database.Is(DatabaseFacts.IdentityOf(context));
    }

    public Task RunAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping) => serve(_shard, stopping);

    public Task RefreshAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task<OutboxStatus> CheckAsync(CancellationToken cancellationToken)
    {
        if (_shard.Binding.Refusal is { } refusal) throw new ActorsSetupException(refusal);
        return new(await _shard.Table.CountAsync(cancellationToken).ConfigureAwait(false), Unreachable: 0);
    }
}
