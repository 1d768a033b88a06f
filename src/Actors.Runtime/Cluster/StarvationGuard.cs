using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Cluster;

/// <summary>
/// Adds threads while all of the pool's are blocked. .NET adds only one or two a second, so the other silos would declare this one dead
/// first. One database that hangs is enough for that: its driver blocks a thread for each command that times out. A parallel loop takes
/// every thread that is added, so one is kept from it.
/// </summary>
internal sealed partial class StarvationGuard(ISiloStatusOracle silos, ILogger<StarvationGuard> logger) : BackgroundService
{
    /// <summary>A start can stall the pool for seconds, which is worth no warning.</summary>
    private const int WarnedSamples = 30;

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(500);

    /// <summary>The silos of one process share the pool, so only one of them guards it.</summary>
    private static StarvationGuard? _active;

    protected override Task ExecuteAsync(CancellationToken stoppingToken)
        => Task.Factory.StartNew(() => Run(stoppingToken), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run(CancellationToken stopping)
    {
        var pool = new PoolGuard();
        var starved = 0;
        while (!stopping.WaitHandle.WaitOne(Period))
        {
            var threads = IsOnDuty() ? pool.Step() : null;
            starved = threads is null ? 0 : starved + 1;
            if (starved is 1 or WarnedSamples) LogStarved(logger, starved == 1 ? LogLevel.Information : LogLevel.Warning, threads!.Value);
        }

        pool.End();
        Interlocked.CompareExchange(ref _active, null, this);
    }

    /// <summary>Nobody declares a single node dead.</summary>
    private bool IsOnDuty()
    {
        if (silos.GetActiveSilos().Length > 1) Interlocked.CompareExchange(ref _active, this, null);
        return Volatile.Read(ref _active) == this;
    }

    [LoggerMessage(
        Message = "All {Threads} threads of the thread pool are taken, so this silo adds threads in order to stay in its cluster. Look "
            + "for a database or a service that hangs, for code that waits without await, and for long parallel loops.")]
    private static partial void LogStarved(ILogger logger, LogLevel level, int threads);
}
