using Actors.Hosting;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Runs a <see cref="ShardRelay"/> for each table of an outbox, while the host runs.</summary>
internal sealed class OutboxRelay(
    IOutboxShards shards, OutboxCourier courier, OwnStore store, Action requireUsable, TimeProvider time, ILogger logger)
    : IHostedLifecycleService, IPendingWork, IDisposable
{
    internal static readonly TimeSpan SweepPeriod = TimeSpan.FromSeconds(2);

    /// <summary>How long a stop waits for the messages of the last requests.</summary>
    private static readonly TimeSpan LastDeliveries = TimeSpan.FromSeconds(2);

    /// <summary>How long a start waits to learn whose table it has.</summary>
    private static readonly TimeSpan StartCheck = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan StopPause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    /// <summary>A test that moves the host's clock does not move this one.</summary>
    internal required TimeProvider Deadlines { get; init; }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        requireUsable();
        return Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>By now the silo or the client has started, and so has a hosted service that migrates the database.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        if (shards is SingleShard { All: [var only] } && !store.IsTest)
        {
            await RefuseOtherStoreAsync(only.Binding, cancellationToken).ConfigureAwait(false);
        }

        using var unshared = ExecutionContext.SuppressFlow();
        _running = Task.Run(() => shards.RunAsync(ServeAsync, _stopping.Token), CancellationToken.None);
    }

    /// <summary>What is left stays in the table, for another process or the next start.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
        => shards.AreSweptSeldom ? Task.CompletedTask : EndAsync(cancellationToken);

    /// <summary>By now the web server has answered its last requests.</summary>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (IsDelivering() && TimeProvider.System.GetElapsedTime(began) < LastDeliveries && !cancellationToken.IsCancellationRequested)
        {
            await Task.Delay(StopPause, TimeProvider.System, CancellationToken.None).ConfigureAwait(false);
        }

        await EndAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>
    /// A host can be disposed without a stop, or be stopped after that. The source has no timer, so it needs no disposal.
    /// </summary>
    public void Dispose() => _stopping.Cancel();

    public async Task<bool> DrainAsync(CancellationToken cancellationToken)
    {
        await shards.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var hasWorked = false;
        foreach (var shard in shards.All.Where(shard => shard.Database.IsExpected))
        {
            hasWorked |= await new ShardRelay(shard, courier, store, time, logger).DrainAsync(cancellationToken).ConfigureAwait(false);
        }

        return hasWorked;
    }

    /// <summary>An outage or a missing table stops no start. The relay then repeats the check, and logs its fault.</summary>
    private async Task RefuseOtherStoreAsync(StoreBinding binding, CancellationToken cancellationToken)
    {
        Task checking = binding.RequireAsync(store, time, cancellationToken);
        await checking.WaitAsync(StartCheck, Deadlines, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (binding.Refusal is { } refusal) throw new ActorsSetupException(refusal);
    }

    private bool IsDelivering() => !_running.IsCompleted && shards.All.Any(shard => !shard.Database.IsShared && !shard.Queue.IsIdle);

    private async Task EndAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private Task ServeAsync(OutboxShard shard, CancellationToken stopping)
    {
        // The steps of a saga would use that connection beside the test's next request. So only DrainAsync delivers, while the test waits.
        if (shard.Database.IsShared) return Task.CompletedTask;
        return new ShardRelay(shard, courier, store, time, logger).RunAsync(stopping);
    }
}
