using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Works through the targets that commits to one table have named, and sweeps it for those that nobody works on.</summary>
internal sealed partial class ShardRelay(OutboxShard shard, OutboxCourier courier, OwnStore store, TimeProvider time, ILogger logger)
{
    private const int Workers = 32;
    private const int MessagesPerTurn = 100;
    private const int SweepsPerCensus = 5;

    /// <summary>Few, so that the target of a new commit does not queue behind thousands that keep failing.</summary>
    private const int TargetsPerSweep = 64;

    private static readonly TimeSpan QueuePause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(15);

    /// <summary>The backlogs of the targets that wait for another turn.</summary>
    private readonly ConcurrentDictionary<string, Backlog> _unfinished = [];

    private string? _lastError;

    internal Task RunAsync(CancellationToken stopping)
    {
        // It creates a worker only when a target needs one.
        var workers = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = stopping };
        var working = Parallel.ForEachAsync(shard.Queue.TakeAllAsync(stopping), workers, WorkAsync);
        return Task.WhenAll(working, SweepAsync(stopping));
    }

    /// <summary>Delivers what is due now. Returns whether there was anything.</summary>
    internal async Task<bool> DrainAsync(CancellationToken cancellationToken)
    {
        var hasWorked = false;
        foreach (var target in await shard.Table.ListTargetsAsync(cancellationToken).ConfigureAwait(false))
        {
            var backlog = new Backlog(target);
            while (await DeliverNextAsync(backlog, cancellationToken).ConfigureAwait(false) != Delivery.NoneDue)
            {
                hasWorked = true;
            }
        }

        return hasWorked;
    }

    private async ValueTask WorkAsync(string target, CancellationToken stopping)
    {
        var backlog = _unfinished.TryRemove(target, out var begun) ? begun : new Backlog(target);
        var hasMore = await TryAsync(() => DeliverAsync(backlog, stopping), stopping).ConfigureAwait(false);
        if (hasMore) _unfinished[target] = backlog;
        shard.Queue.Release(target, hasMore);
    }

    /// <summary>Returns whether the target may have more.</summary>
    private async Task<bool> DeliverAsync(Backlog backlog, CancellationToken stopping)
    {
        for (var sent = 0; sent < MessagesPerTurn; sent++)
        {
            var delivery = await DeliverNextAsync(backlog, stopping).ConfigureAwait(false);
            if (delivery is Delivery.NoneDue or Delivery.Failed) return false;
        }

        return true;
    }

    private async Task<Delivery> DeliverNextAsync(Backlog backlog, CancellationToken cancellationToken)
    {
        var serves = await shard.Binding.RequireAsync(store, time, cancellationToken).ConfigureAwait(false);
        return serves(backlog.Target)
            ? await courier.DeliverNextAsync(shard, backlog, cancellationToken).ConfigureAwait(false)
            : Delivery.NoneDue;
    }

    private async Task SweepAsync(CancellationToken stopping)
    {
        while (true)
        {
            await shard.Database.WaitForWorkAsync(() => TryAsync(() => CountAsync(stopping), stopping), stopping).ConfigureAwait(false);
            var counted = time.GetTimestamp();
            TimeSpan period;
            do
            {
                var hasMore = await TryAsync(() => QueueDueAsync(stopping), stopping).ConfigureAwait(false);
                period = shard.Database.SweepPeriod;
                if (!hasMore) await Task.Delay(period, time, stopping).ConfigureAwait(false);
            }
            while (time.GetElapsedTime(counted) < period * SweepsPerCensus);
        }
    }

    /// <summary>Returns whether more may be due.</summary>
    private async Task<bool> QueueDueAsync(CancellationToken stopping)
    {
        // A claim would keep the other processes away from these targets.
        if (courier.IsHeld) return false;

        // New commits go first, but cannot keep the sweep out.
        var began = time.GetTimestamp();
        while (shard.Queue.Count >= Workers && time.GetElapsedTime(began) < OutboxRelay.SweepPeriod)
        {
            await Task.Delay(QueuePause, time, stopping).ConfigureAwait(false);
        }

        var now = time.GetUtcNow();
        var due = DueRange.At(now);
        if (!await shard.Table.HasDueAsync(due, stopping).ConfigureAwait(false)) return false;

        var serves = await shard.Binding.RequireAsync(store, time, stopping).ConfigureAwait(false);
        var found = (await shard.Table.ListDueTargetsAsync(due, TargetsPerSweep, stopping).ConfigureAwait(false)).FindAll(serves);
        List<string> targets = [.. found.Distinct()];
        await shard.Table.ClaimAsync(targets, due, (now + ClaimTime).ToUnixTimeMilliseconds(), stopping).ConfigureAwait(false);
        shard.Queue.Add(targets);
        return found.Count == TargetsPerSweep;
    }

    private async Task<OutboxCensus> CountAsync(CancellationToken stopping)
    {
        var census = await shard.CountAsync(stopping).ConfigureAwait(false);

        // Also without a message, so that an idle table is not left to another store.
        if (!store.IsTest && !shard.Binding.IsAllowed) await shard.Binding.RequireAsync(store, time, stopping).ConfigureAwait(false);
        _lastError = null;
        return census;
    }

    /// <summary>Returns the default after a failure. The messages stay in the table, so a later sweep repeats what has failed.</summary>
    private async Task<T?> TryAsync<T>(Func<Task<T>> work, CancellationToken stopping)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            var level = shard.Database.IsExpected ? LogLevel.Error : LogLevel.Debug;
            var isNews = Interlocked.Exchange(ref _lastError, exception.Message) != exception.Message;
            if (isNews) LogUnusable(logger, level, exception, shard.Database.Name, TableFaults.Explain(exception));
            return default;
        }
    }

    [LoggerMessage(Message = "{Database} has a fault. {Explanation}")]
    private static partial void LogUnusable(ILogger logger, LogLevel level, Exception exception, string database, string explanation);
}
