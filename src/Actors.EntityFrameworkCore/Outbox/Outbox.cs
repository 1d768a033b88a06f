using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Lists, retries and drops the messages that cannot be delivered. Get it from the application's services.</summary>
/// <typeparam name="TContext">The context that has the outbox.</typeparam>
public sealed partial class Outbox<TContext>
    where TContext : DbContext
{
    private const int ListedMax = 1000;

    private readonly IOutboxShards _shards;
    private readonly OutboxInstruments _instruments;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    internal Outbox(IOutboxShards shards, OutboxInstruments instruments, TimeProvider time, ILogger logger)
    {
        _shards = shards;
        _instruments = instruments;
        _time = time;
        _logger = logger;
    }

    /// <summary>
    /// Returns the messages whose last attempt has failed, oldest first. Each blocks the later ones to its target, unless it was refused
    /// for good. With tenants, they come database by database, and a failure in another instance can take minutes to appear. A
    /// tenant's database that cannot be read is left out. The health check and <c>actors doctor</c> report it.
    /// </summary>
    /// <param name="limit">How many to return, 1 to 1,000.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task<IReadOnlyList<OutboxMessage>> ListFailedAsync(int limit = 100, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(limit, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(limit, ListedMax);
        var failed = await _shards.ListFailedAsync(limit, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return failed.Messages;
    }

    /// <summary>
    /// Makes a failed message due now. After <c>message-too-old</c> or <c>target-purged</c>, it is then delivered as if it were new.
    /// </summary>
    /// <returns>False if no failed message has this id, such as one that was delivered meanwhile.</returns>
    public async Task<bool> RetryAsync(Guid id, CancellationToken cancellationToken = default)
    {
        if (await _shards.FindFailedAsync(id, cancellationToken).ConfigureAwait(false) is not var (shard, message)) return false;

        var now = _time.GetUtcNow();
        var isRenewed = message.ErrorCode == Failure.TooOld.Code || message.ErrorCode == Failure.TargetPurgedCode;
        var since = isRenewed ? now.ToUnixTimeMilliseconds() : message.Since;
        var change = new MessageChange { RetriedSince = since, DueAt = (now + OutboxRelay.SweepPeriod).ToUnixTimeMilliseconds() };
        await shard.Table.RetryAsync(message, change, cancellationToken).ConfigureAwait(false);
        await WakeAsync(shard, message.Target, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <summary>
    /// Deletes a failed message, so that the next one to its target is delivered. An attempt in progress can still take effect.
    /// </summary>
    /// <returns>False if no failed message has this id, such as one that was delivered meanwhile.</returns>
    public async Task<bool> DropAsync(Guid id, CancellationToken cancellationToken = default)
    {
        if (await _shards.FindFailedAsync(id, cancellationToken).ConfigureAwait(false) is not var (shard, message)) return false;

        await shard.Table.DeleteAsync(message, cancellationToken).ConfigureAwait(false);
        _instruments.Count("dropped");
        LogDropped(_logger, id, message.Description, message.ErrorCode);
        await WakeAsync(shard, message.Target, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async Task WakeAsync(OutboxShard shard, string target, CancellationToken cancellationToken)
    {
        var dueAt = _time.GetUtcNow() + OutboxRelay.SweepPeriod;
        await shard.Table.SetDueAsync(target, dueAt.ToUnixTimeMilliseconds(), cancellationToken).ConfigureAwait(false);
        shard.Database.NoteActivity();
        shard.Queue.Add([target]);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The outbox message {MessageId} to {Target} was dropped after '{Code}'.")]
    private static partial void LogDropped(ILogger logger, Guid messageId, string target, string? code);
}
