using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Looks for failed messages in the databases of tenants, one by one. A slow one is passed, and can answer later.</summary>
internal sealed partial class TenantFailures(TenantMap map, ILogger logger)
{
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(250);

    private delegate Task<List<OutboxMessage>> Query(OutboxTable table, CancellationToken cancellationToken);

    /// <inheritdoc cref="IOutboxShards.ListFailedAsync"/>
    internal async Task<FailureList> ListAsync(int limit, CancellationToken giveUp)
    {
        var readings = await ReadAsync((table, token) => table.ListFailedAsync(limit, token), enough: limit, giveUp).ConfigureAwait(false);
        var messages = readings.SelectMany(reading => reading.Messages).Take(limit).ToList();
        var unreadable = readings.Where(reading => reading.IsSilent).Select(reading => reading.Shard.Database.Label).ToList();
        return new FailureList(messages, unreadable, IsCut: messages.Count == limit || giveUp.IsCancellationRequested);
    }

    /// <inheritdoc cref="IOutboxShards.FindFailedAsync"/>
    internal async Task<LocatedMessage?> FindAsync(Guid id, CancellationToken cancellationToken)
    {
        var readings = await ReadAsync(FindInAsync, enough: 1, cancellationToken).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        if (readings.Find(reading => reading.Messages.Count > 0) is { } found) return new LocatedMessage(found.Shard, found.Messages[0]);

        var silent = readings.Find(reading => reading.IsSilent)?.Shard
            ?? map.Shards.FirstOrDefault(shard => shard.HasFailures && shard.IsUnreachable);
        if (silent is null) return null;
        throw new IOException($"The message {id} may be in {silent.Database.Label}, which cannot be read. Try again when it can.");

        async Task<List<OutboxMessage>> FindInAsync(OutboxTable table, CancellationToken token)
            => await table.FindFailedAsync(id, token).ConfigureAwait(false) is { } message ? [message] : [];
    }

    private async Task<List<Reading>> ReadAsync(Query query, int enough, CancellationToken giveUp)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(giveUp);
        var token = over.Token;
        var shards = map.Shards.Where(shard => shard.HasFailures && !shard.IsUnreachable);
        List<(OutboxShard Shard, Task<List<OutboxMessage>?> Answer)> asked = [];
        HashSet<OutboxShard> passed = [];
        foreach (var shard in shards.OrderBy(shard => shard.Census?.OldestSince ?? long.MaxValue).TakeWhile(_ => NeedsMore()))
        {
            // On another thread, because the application's code can block.
            var answer = Task.Run(() => TryReadAsync(shard, query, token), CancellationToken.None);
            asked.Add((shard, answer));
            await ((Task)answer).WaitAsync(Patience, TimeProvider.System, giveUp).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!answer.IsCompleted && !giveUp.IsCancellationRequested) passed.Add(shard);
        }

        while (NeedsMore() && asked.Select(one => one.Answer).Where(answer => !answer.IsCompleted).ToList() is [_, ..] open)
        {
            await ((Task)Task.WhenAny(open)).WaitAsync(giveUp).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var readings = asked.Select(one => ReadingOf(one.Shard, one.Answer)).ToList();
        await over.CancelAsync().ConfigureAwait(false);
        return readings;

        bool NeedsMore() => !giveUp.IsCancellationRequested && asked.Sum(one => ReadingOf(one.Shard, one.Answer).Messages.Count) < enough;

        Reading ReadingOf(OutboxShard shard, Task<List<OutboxMessage>?> answer)
        {
            if (answer.IsCompletedSuccessfully) return new Reading(shard, answer.Result ?? [], IsSilent: answer.Result is null);
            return new Reading(shard, [], IsSilent: giveUp.IsCancellationRequested && passed.Contains(shard));
        }
    }

    /// <summary>Returns null if the database cannot be read.</summary>
    private async Task<List<OutboxMessage>?> TryReadAsync(OutboxShard shard, Query query, CancellationToken cancellationToken)
    {
        try
        {
            return await query(shard.Table, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            // Some drivers throw an exception of their own for a cancellation.
            cancellationToken.ThrowIfCancellationRequested();
            LogUnread(logger, exception, shard.Database.Name);
            return null;
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Database} cannot be read, so its failed messages are not listed.")]
    private static partial void LogUnread(ILogger logger, Exception exception, string database);

    /// <param name="Shard">The shard that was asked.</param>
    /// <param name="Messages">What it has returned so far.</param>
    /// <param name="IsSilent">Whether it has failed, or has used up the time.</param>
    private sealed record Reading(OutboxShard Shard, List<OutboxMessage> Messages, bool IsSilent);
}
