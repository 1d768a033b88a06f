using Actors.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Works through the targets that commits have named, and sweeps the table for those that nobody works on.</summary>
internal sealed partial class OutboxRelay(
    OutboxTable table,
    OutboxDatabase database,
    RelayDatabase place,
    TargetQueue queue,
    OutboxCourier courier,
    OutboxInstruments instruments,
    TimeProvider time,
    ILogger logger)
    : IHostedLifecycleService, IPendingWork, IDisposable
{
    internal static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(2);

    private const int Workers = 32;
    private const int MessagesPerTurn = 100;

    /// <summary>Few, so that the target of a new commit does not queue behind thousands that keep failing.</summary>
    private const int TargetsPerSweep = 64;

    private static readonly TimeSpan QueuePause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan ClaimTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan CensusPeriod = TimeSpan.FromSeconds(10);

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;
    private string? _lastError;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        database.RequireUsable();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>By now the silo or the client has started, and so has a hosted service that migrates the database.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        // The steps of a saga would use that connection beside the test's next request. So only DrainAsync delivers, while the test waits.
        if (database.IsShared) return Task.CompletedTask;

        var stopping = _stopping.Token;
        using (ExecutionContext.SuppressFlow())
        {
            List<Task> loops = [Task.Run(() => SweepAsync(stopping), CancellationToken.None)];
            loops.AddRange(Enumerable.Range(0, Workers).Select(_ => Task.Run(() => WorkAsync(stopping), CancellationToken.None)));
            _running = Task.WhenAll(loops);
        }

        return Task.CompletedTask;
    }

    /// <summary>What is left stays in the table, for another process or the next start.</summary>
    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// A host can be disposed without a stop, or be stopped after that. The source has no timer, so it needs no disposal.
    /// </summary>
    public void Dispose() => _stopping.Cancel();

    public async Task<bool> DrainAsync(CancellationToken cancellationToken)
    {
        var hasWorked = false;
        foreach (var target in await table.ListTargetsAsync(cancellationToken).ConfigureAwait(false))
        {
            while (await courier.DeliverNextAsync(target, cancellationToken).ConfigureAwait(false) != Delivery.NoneDue) hasWorked = true;
        }

        return hasWorked;
    }

    private async Task WorkAsync(CancellationToken stopping)
    {
        while (true)
        {
            var target = await queue.TakeAsync(stopping).ConfigureAwait(false);
            var hasMore = await TryAsync(() => DeliverAsync(target, stopping), stopping).ConfigureAwait(false);
            queue.Release(target, hasMore);
        }
    }

    /// <summary>Returns whether the target may have more.</summary>
    private async Task<bool> DeliverAsync(string target, CancellationToken stopping)
    {
        for (var sent = 0; sent < MessagesPerTurn; sent++)
        {
            if (await courier.DeliverNextAsync(target, stopping).ConfigureAwait(false) != Delivery.Ended) return false;
        }

        return true;
    }

    private async Task SweepAsync(CancellationToken stopping)
    {
        long? counted = null;
        while (true)
        {
            var hasMore = await TryAsync(() => QueueDueAsync(stopping), stopping).ConfigureAwait(false);
            if (counted is null || time.GetElapsedTime(counted.Value) >= CensusPeriod)
            {
                counted = time.GetTimestamp();
                await TryAsync(() => MeasureAsync(stopping), stopping).ConfigureAwait(false);
            }

            if (!hasMore) await Task.Delay(SweepPeriod, time, stopping).ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether more may be due.</summary>
    private async Task<bool> QueueDueAsync(CancellationToken stopping)
    {
        // A claim would keep the other processes away from these targets.
        if (courier.IsHeld) return false;

        // New commits go first, but cannot keep the sweep out.
        var began = time.GetTimestamp();
        while (queue.Count >= Workers && time.GetElapsedTime(began) < SweepPeriod)
        {
            await Task.Delay(QueuePause, time, stopping).ConfigureAwait(false);
        }

        var now = time.GetUtcNow();
        var due = DueRange.At(now);
        if (!await table.HasDueAsync(due, stopping).ConfigureAwait(false)) return false;

        var found = await table.ListDueTargetsAsync(due, TargetsPerSweep, stopping).ConfigureAwait(false);
        List<string> targets = [.. found.Distinct()];
        await table.ClaimAsync(targets, due, (now + ClaimTime).ToUnixTimeMilliseconds(), stopping).ConfigureAwait(false);
        queue.Add(targets);
        return found.Count == TargetsPerSweep;
    }

    private async Task<bool> MeasureAsync(CancellationToken stopping)
    {
        instruments.Census = null;
        await place.PlaceAsync().WaitAsync(stopping).ConfigureAwait(false);
        instruments.Census = await table.CountAsync(stopping).ConfigureAwait(false);
        _lastError = null;
        return true;
    }

    /// <summary>The messages stay in the table, so a later sweep repeats what has failed.</summary>
    private async Task<bool> TryAsync(Func<Task<bool>> work, CancellationToken stopping)
    {
        try
        {
            return await work().ConfigureAwait(false);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            if (Interlocked.Exchange(ref _lastError, exception.Message) != exception.Message) LogUnusable(logger, exception);
            return false;
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = OutboxHealthCheck.Unusable)]
    private static partial void LogUnusable(ILogger logger, Exception exception);
}
